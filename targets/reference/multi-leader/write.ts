import type { VersionVector, WriteId } from '../parts/version-vector.js';

/** A write, as leaders send it to each other. */
export interface Write extends WriteId {
  readonly key: string;
  /** Name of the client's operation, such as `write` or `add`. It tells what kind of object the key has. */
  readonly f: string;
  readonly value: unknown;
  /** Time of the write by the clock that `clock` chooses, in milliseconds. */
  readonly stamp: number;
  /** Everything that its leader had taken or seen before, directly or through others. */
  readonly after: VersionVector;
  /**
   * Names of the writes that its client had seen, if it replaces no others; absent if it replaces all in `after`. A vector
   * would not do: of two clients of one leader each would seem to have seen the write of the other.
   */
  readonly replaces?: readonly string[] | undefined;
  /** The value that its client had opened before; present if the conflict rule needs it. */
  readonly base?: unknown;
}

/** A write on its way between leaders. */
export interface Carried {
  readonly write: Write;
  /** Nodes that it has passed, its origin first; only the origin if writes have no tags. */
  readonly via: readonly string[];
  /** Number of times that it was sent from one leader to another. */
  readonly hops: number;
}

/**
 * Compares two writes by time; of equal times by the names of their leaders, then by number. Positive if `a` is newer. No
 * two writes are equal.
 */
export function compareWrites(a: Write, b: Write): number {
  if (a.stamp !== b.stamp) return a.stamp - b.stamp;
  if (a.origin !== b.origin) return a.origin > b.origin ? 1 : -1;
  return a.number - b.number;
}

/** Returns whether a write has come before. Without tags it comes again. */
export const isAmong = (held: readonly Write[], { origin, number }: WriteId): boolean =>
  held.some((other) => other.origin === origin && other.number === number);
