// The state of one key on one replica, and the merge function that makes replicas converge. A register keeps only its
// newest version. Pages, sets and counters keep concurrent values as siblings.

import {
  dominates,
  type Dot,
  hasDot,
  includes,
  incrementOf,
  mergeVectors,
  sortedSet,
  type VersionVector,
} from '../parts/crdt.js';
import type { Context } from './options.js';

/** The version of a register: a counter (wall-clock microseconds under last-write-wins) and a unique tie-breaker. */
export type Version = readonly [counter: number, tag: string];

/** The value of a register and its version. */
export interface Register {
  readonly value: unknown;
  readonly version: Version;
}

/** A value that no other write has superseded. */
interface Sibling extends Dot {
  /** The operation that wrote it, which determines the data type. */
  readonly f: string;
  readonly value: unknown;
}

/**
 * A dotted version vector set (Almeida et al., "Scalable and accurate causality tracking for eventually consistent
 * stores", DAIS 2014). A write that is in `seen` but not among the siblings has been superseded.
 */
export interface Siblings {
  readonly seen: VersionVector;
  readonly siblings: readonly Sibling[];
}

/** The state of a key. */
export type Cell = Register | Siblings;

/** A register that has never been written. */
export const EMPTY_REGISTER: Register = { value: null, version: [0, ''] };

/** A page, set or counter that has never been written. */
export const NO_SIBLINGS: Siblings = { seen: {}, siblings: [] };

/** Returns whether a cell is a register. */
export const isRegister = (cell: Cell): cell is Register => 'version' in cell;

/** Returns the siblings of a cell. A register has none. */
export const siblingsOf = (cell: Cell): Siblings => (isRegister(cell) ? NO_SIBLINGS : cell);

/** Returns a positive number if `a` is newer than `b`, and 0 if both belong to the same write. */
export function compareVersions(a: Version, b: Version): number {
  if (a[0] !== b[0]) return a[0] - b[0];
  if (a[1] === b[1]) return 0;
  return a[1] > b[1] ? 1 : -1;
}

/** Merges two cells. Returns `local` itself if `remote` adds nothing. */
export function merge(local: Cell, remote: Cell): Cell {
  if (isRegister(local) && isRegister(remote)) {
    return compareVersions(remote.version, local.version) > 0 ? remote : local;
  }
  return mergeSiblings(siblingsOf(local), siblingsOf(remote));
}

/** Merges two sets of siblings. Returns `local` itself if `remote` adds nothing. */
export function mergeSiblings(local: Siblings, remote: Siblings): Siblings {
  const kept = local.siblings.filter((dot) => hasDot(remote.siblings, dot) || !includes(remote.seen, dot));
  const added = remote.siblings.filter((dot) => !hasDot(local.siblings, dot) && !includes(local.seen, dot));
  if (added.length === 0 && kept.length === local.siblings.length && dominates(local.seen, remote.seen)) {
    return local;
  }
  return { seen: mergeVectors(local.seen, remote.seen), siblings: [...kept, ...added] };
}

const sumOf = (siblings: readonly Sibling[]): number =>
  siblings.reduce((sum, { value }) => sum + Number(value), 0);

/** Returns what clients read: a register's value, all versions of a page, the elements of a set, or a counter's sum. */
export function valueOf(cell: Cell): unknown {
  if (isRegister(cell)) return cell.value;
  const { siblings } = cell;
  return siblings[0]?.f === 'increment' ? sumOf(siblings) : sortedSet(siblings.map(({ value }) => value));
}

/** The operations that update siblings: `save` for pages, `add` and `remove` for sets, `increment` for counters. */
export const updateOperations: readonly string[] = ['save', 'add', 'remove', 'increment'];

/** The writes that a client has observed: those included in its last read, and its own last write. */
export interface CausalContext {
  readonly seen: VersionVector;
  readonly lastWrite?: Dot;
}

/** A client's request to update siblings. */
export interface Update {
  /** One of `updateOperations`. */
  readonly f: string;
  readonly value: unknown;
  readonly context?: CausalContext;
  /** The dot that the client assigned, with `versions=client-ids`. */
  readonly id?: Dot;
}

/**
 * Applies an update on a replica, and returns the new state and the dot of the write. Returns undefined if the element to
 * remove is absent.
 */
export function applyUpdate(
  state: Siblings,
  update: Update,
  replica: Context,
): { readonly state: Siblings; readonly id: Dot } | undefined {
  const { host, options, bugs } = replica;
  const { f, value } = update;
  const origin = options.versions === 'counter' ? '' : host.id;
  const last = bugs.has('reuse-dot') ? state.siblings.length : (state.seen[origin] ?? 0);
  const id = update.id ?? { origin, number: last + 1 };
  // A client that reconnects restarts its numbering, so its writes are mistaken for duplicates.
  if (update.id && includes(state.seen, id)) return { state, id };
  const isSuperseded = supersededBy(update, state, replica);
  const superseded = state.siblings.filter(isSuperseded);
  if (f === 'remove' && superseded.length === 0) return undefined;
  const kept = bugs.has('drop-sibling') ? [] : state.siblings.filter((sibling) => !isSuperseded(sibling));
  const sibling = { ...id, f, value: f === 'increment' ? sumOf(superseded) + incrementOf(value) : value };
  const seen = mergeVectors(state.seen, { [id.origin]: id.number });
  return { state: { seen, siblings: f === 'remove' ? kept : [...kept, sibling] }, id };
}

/**
 * Selects the siblings that an update supersedes: this replica's entry of a counter, earlier adds of the same element,
 * or the versions of a page that the client has observed.
 */
function supersededBy(
  { f, value, context }: Update,
  state: Siblings,
  { host, options, bugs }: Context,
): (sibling: Sibling) => boolean {
  if (f === 'increment') return ({ origin }) => bugs.has('double-count') || origin === host.id;
  if (f !== 'save') return (sibling) => sibling.value === value;
  if (!context) return () => false;
  const { seen, lastWrite } = context;
  // Without dots, a context cannot include the client's last write but exclude earlier ones, so it is all or nothing.
  if (options.versions === 'single-vector') return () => dominates(seen, state.seen);
  return (sibling) => includes(seen, sibling) || (lastWrite !== undefined && hasDot([lastWrite], sibling));
}
