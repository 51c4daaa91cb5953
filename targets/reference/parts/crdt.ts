// Building blocks of conflict-free replicated data types (CRDTs): dots, version vectors, and canonical values.

/** The unique id of a write: the node that accepted it, and that node's sequence number for it, starting at 1. */
export interface Dot {
  readonly origin: string;
  readonly number: number;
}

/**
 * A set of writes, stored as the highest sequence number of each origin. It includes all lower numbers too (Parker et
 * al., "Detection of mutual inconsistency in distributed systems", IEEE TSE 1983).
 */
export type VersionVector = Readonly<Record<string, number>>;

/** Returns a dot as a string, for use as a key. */
export const formatDot = ({ origin, number }: Dot): string => `${origin} ${number}`;

/** Returns whether a list contains the write with this dot. */
export const hasDot = (writes: readonly Dot[], { origin, number }: Dot): boolean =>
  writes.some((write) => write.origin === origin && write.number === number);

/** Returns whether a vector includes a write. */
export function includes(vector: VersionVector, { origin, number }: Dot): boolean {
  return (vector[origin] ?? 0) >= number;
}

/** Returns whether `a` includes every write that `b` includes. */
export function dominates(a: VersionVector, b: VersionVector): boolean {
  for (const origin in b) if ((a[origin] ?? 0) < (b[origin] as number)) return false;
  return true;
}

/** Returns the least upper bound of two vectors. If one dominates the other, returns that same object. */
export function mergeVectors(a: VersionVector, b: VersionVector): VersionVector {
  if (dominates(a, b)) return a;
  if (dominates(b, a)) return b;
  const merged: Record<string, number> = { ...a };
  for (const origin in b) merged[origin] = Math.max(merged[origin] ?? 0, b[origin] as number);
  return merged;
}

/** Returns a vector that also includes this write. */
export function withDot(vector: VersionVector, dot: Dot): VersionVector {
  return includes(vector, dot) ? vector : { ...vector, [dot.origin]: dot.number };
}

/** A version vector that is updated in place, which avoids an allocation for every write. */
export class MutableVector {
  readonly #numbers: Record<string, number> = {};
  #snapshot: VersionVector | undefined;

  /** An immutable copy of the current value. */
  get snapshot(): VersionVector {
    this.#snapshot ??= { ...this.#numbers };
    return this.#snapshot;
  }

  /** Returns the highest sequence number of an origin, or 0. */
  get(origin: string): number {
    return this.#numbers[origin] ?? 0;
  }

  dominates(vector: VersionVector): boolean {
    return dominates(this.#numbers, vector);
  }

  add({ origin, number }: Dot): void {
    if (this.get(origin) >= number) return;
    this.#numbers[origin] = number;
    this.#snapshot = undefined;
  }

  merge(vector: VersionVector): void {
    for (const origin in vector) this.add({ origin, number: vector[origin] as number });
  }
}

/** Returns a string unchanged, and any other value as JSON. */
export const toText = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

/** Returns the distinct elements in canonical order, so that equal sets look the same on every replica. */
export function sortedSet(elements: readonly unknown[]): readonly unknown[] {
  return [...new Set(elements)].sort((a, b) => {
    if (typeof a === 'number' && typeof b === 'number') return a - b;
    return toText(a) < toText(b) ? -1 : 1;
  });
}

/** Returns the amount of an `increment` operation, which defaults to 1. */
export const incrementOf = (value: unknown): number => (typeof value === 'number' ? value : 1);
