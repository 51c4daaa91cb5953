import { inOrder } from '../parts/in-order.js';
import { includes, includesAll, joined, type VersionVector, type WriteId } from '../parts/version-vector.js';

/** A value of an object that no other one has replaced, with the identity of its write. */
export interface Sibling extends WriteId {
  /** Name of the operation that wrote it, such as `save` or `add`. It tells what kind of object it is. */
  readonly f: string;
  readonly value: unknown;
}

/**
 * All that a replica knows of an object: its siblings, which are values that did not know of each other, and every write that
 * it has seen. What one replica has and another one lacks is either new to that one, or was replaced there (dotted version
 * vector sets; Almeida and others, "Scalable and accurate causality tracking for eventually consistent stores", DAIS 2014).
 */
export interface Siblings {
  readonly seen: VersionVector;
  readonly siblings: readonly Sibling[];
}

/** An object that was never written. */
export const NO_SIBLINGS: Siblings = { seen: {}, siblings: [] };

const isSame = (one: WriteId, other: WriteId): boolean =>
  one.origin === other.origin && one.number === other.number;

const isIn = (one: Sibling, { siblings }: Siblings): boolean => siblings.some((other) => isSame(one, other));

/** Returns what two replicas know together. It is the first of the two if the second one knows nothing more. */
export function joinSiblings(one: Siblings, other: Siblings): Siblings {
  const kept = one.siblings.filter((sibling) => isIn(sibling, other) || !includes(other.seen, sibling));
  const news = other.siblings.filter((sibling) => !isIn(sibling, one) && !includes(one.seen, sibling));
  if (news.length === 0 && kept.length === one.siblings.length && includesAll(one.seen, other.seen))
    return one;
  return { seen: joined(one.seen, other.seen), siblings: [...kept, ...news] };
}

/** Returns what clients read: all versions of a page, the elements of a set, or the sum of a counter. */
export function valueOfSiblings({ siblings }: Siblings): unknown {
  const values = siblings.map(({ value }) => value);
  if (siblings[0]?.f === 'increment') return values.reduce((sum: number, part) => sum + Number(part), 0);
  return inOrder(values);
}
