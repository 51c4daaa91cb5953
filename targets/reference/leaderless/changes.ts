import { includes, includesAll, joined, type VersionVector, type WriteId } from '../parts/version-vector.js';
import type { LeaderlessBug } from './bugs.js';
import type { LeaderlessOptions } from './options.js';
import type { Sibling, Siblings } from './siblings.js';

/** The writes of an object that a client knows: those that its last read included, and its own last one. */
export interface Context {
  readonly seen: VersionVector;
  readonly own?: WriteId;
}

/** A client's request to change an object. */
export interface Change {
  /** `save` (a page), `add` or `remove` (an element of a set), or `increment` (a counter). */
  readonly f: string;
  readonly value: unknown;
  readonly context?: Context;
  /** With `versions=client-ids`: the identity that the client gives to its write. */
  readonly id?: WriteId;
}

/** Names of the operations that change objects of siblings. */
export const changeNames: readonly string[] = ['save', 'add', 'remove', 'increment'];

/** The rules of a replica for changes. */
export interface Rules {
  readonly node: string;
  readonly versions: LeaderlessOptions['versions'];
  readonly bugs: ReadonlySet<LeaderlessBug>;
}

/** An object after a change, with the identity of the write. */
export interface Changed {
  readonly object: Siblings;
  readonly id: WriteId;
}

/**
 * Changes what a replica holds of an object. Returns undefined if what is to be removed is not there.
 *
 * A save replaces the versions that its client has seen, an element its older copies, and a replica's part of a counter the
 * one before. All others stay as siblings.
 */
export function changed(object: Siblings, change: Change, rules: Rules): Changed | undefined {
  const { node, versions, bugs } = rules;
  const { f, value } = change;
  const origin = versions === 'counter' ? '' : node;
  const last = bugs.has('reuse-dot') ? object.siblings.length : (object.seen[origin] ?? 0);
  const id = change.id ?? { origin, number: last + 1 };
  // Numbers of clients that count from 1 again are taken for writes that came twice.
  if (change.id && includes(object.seen, id)) return { object, id };
  const isReplaced = replacedBy(change, object, rules);
  const replaced = object.siblings.filter(isReplaced);
  if (f === 'remove' && replaced.length === 0) return undefined;
  const kept = bugs.has('drop-sibling') ? [] : object.siblings.filter((sibling) => !isReplaced(sibling));
  const total = replaced.reduce((sum, one) => sum + Number(one.value), 0);
  const sibling: Sibling = { ...id, f, value: f === 'increment' ? total + amountOf(value) : value };
  const seen = joined(object.seen, { [id.origin]: id.number });
  return { object: { seen, siblings: f === 'remove' ? kept : [...kept, sibling] }, id };
}

const amountOf = (value: unknown): number => (typeof value === 'number' ? value : 1);

function replacedBy(
  { f, value, context }: Change,
  { seen }: Siblings,
  { node, versions, bugs }: Rules,
): (sibling: Sibling) => boolean {
  if (f === 'increment') return ({ origin }) => bugs.has('double-count') || origin === node;
  if (f !== 'save') return (sibling) => sibling.value === value;
  if (!context) return () => false;
  const { own } = context;
  // One vector for all versions cannot say that the client has seen its own last write, but not those before it.
  if (versions === 'single-vector') return () => includesAll(context.seen, seen);
  return (sibling) =>
    includes(context.seen, sibling) || (sibling.origin === own?.origin && sibling.number === own.number);
}
