// The unit of replication, and the timestamps that order it.

import type { Clock } from 'splitbrain/replica';
import type { Dot, VersionVector } from '../parts/crdt.js';

/** A write in the form in which leaders replicate it. */
export interface Write extends Dot {
  readonly key: string;
  /** The client's operation, such as `write` or `add`, which determines the data type of the key. */
  readonly f: string;
  readonly value: unknown;
  /** Timestamp in milliseconds. */
  readonly stamp: number;
  /** Causal dependencies: every write that the origin had seen. */
  readonly after: VersionVector;
  /**
   * The dots that the client had read, if the write supersedes only those instead of everything in `after`. A version
   * vector cannot express this: two clients of one leader would appear to have seen each other's writes.
   */
  readonly replaces?: readonly string[] | undefined;
  /** The value that the client had read, which is the common ancestor in a three-way merge. */
  readonly base?: unknown;
}

/** Orders writes totally: by timestamp, then origin, then sequence number. The result is positive if `a` is newer. */
export function compareWrites(a: Write, b: Write): number {
  if (a.stamp !== b.stamp) return a.stamp - b.stamp;
  if (a.origin !== b.origin) return a.origin > b.origin ? 1 : -1;
  return a.number - b.number;
}

/**
 * A hybrid logical clock: it follows the wall clock, but always exceeds every timestamp that it has observed (Kulkarni et
 * al., "Logical physical clocks", OPODIS 2014).
 */
export class HybridClock {
  readonly #clock: Clock;
  #last = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  next(): number {
    this.#last = Math.max(Math.round(this.#clock.wall()), this.#last + 1);
    return this.#last;
  }

  observe(stamp: number): void {
    this.#last = Math.max(this.#last, stamp);
  }
}
