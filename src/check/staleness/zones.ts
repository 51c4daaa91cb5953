// Zones, and the metrics Δ and Γ that follow from them in O(n log n).

import { upperBound } from '../../base/binary-search.js';
import type { Registers, Version } from '../register/registers.js';
import { PrefixMaxima } from './fenwick.js';

/**
 * The zones of one key's values, on an axis of either event indexes or time (Gibbons and Korach, "Testing shared
 * memories", SIAM J. Comput. 1997).
 *
 *     w x 1      ├──────────┤
 *     r x: 1           ├────────┤
 *     r x: 1                        ├─────┤
 *                ^written   ^firstEnd     (the first completion among its write and its reads)
 *                                   ^lastRead
 *
 * Values are sorted by `written`. The first is the initial value, with `written` and `firstEnd` of -Infinity. Unread
 * writes with an unknown outcome are omitted, because they may not have taken effect.
 */
export interface Zones {
  readonly written: Float64Array;
  readonly firstEnd: Float64Array;
  /** The invocation of each value's last read, or -Infinity if it was never read. */
  readonly lastRead: Float64Array;
}

/** The zones of one key on both axes. A value has the same index in both. */
export interface RegisterZones {
  readonly key: string | undefined;
  /** By event index, which determines the order of operations. */
  readonly byIndex: Zones;
  /** By time in nanoseconds. */
  readonly byTime: Zones;
}

/** Returns the zones of every key, ignoring reads of values that no write produced. */
export function zonesOf({ byKey }: Registers): readonly RegisterZones[] {
  return Array.from(byKey.values(), ({ key, initial, versions }) => {
    const certain = [initial, ...versions.filter(({ firstSeen }) => firstSeen < Infinity)];
    const timesOf = (time: (version: Version) => number): Float64Array => {
      const times = new Float64Array(certain.length);
      for (let i = 0; i < times.length; i++) times[i] = time(certain[i] as Version);
      return times;
    };
    return {
      key,
      byIndex: {
        written: timesOf(({ invoked }) => invoked),
        firstEnd: timesOf(({ firstSeen }) => firstSeen),
        lastRead: timesOf(({ lastReader }) => lastReader?.index ?? -Infinity),
      },
      byTime: {
        written: timesOf(({ write }) => write?.invokedAt ?? -Infinity),
        firstEnd: timesOf(({ firstReader, write }) => (firstReader ?? write)?.completedAt ?? -Infinity),
        lastRead: timesOf(({ lastReader }) => lastReader?.invokedAt ?? -Infinity),
      },
    };
  });
}

/**
 * Returns Γ: the amount by which every operation must be widened, half at each end, to make a key linearizable (Golab,
 * Rahman, AuYoung, Keeton and Gupta, "Client-centric benchmarking of eventual consistency for cloud storage systems",
 * ICDCS 2014).
 *
 * One value can precede another if its last invocation precedes the other's `firstEnd`. The sums of the zones' endpoints
 * determine the cheaper order of each pair, so one sweep in that order finds the largest cost.
 *
 *     zone 1    ├────────────────────┤
 *     zone 2              ├──────────────────┤
 *                         ├─── Γ ────┤           1 before 2 costs less than 2 before 1
 */
export function smallestGamma({ written, firstEnd, lastRead }: Zones): number {
  const lastInvoked = lastRead.map((read, index) => Math.max(read, written[index] as number));
  const order = argsort(lastInvoked.map((invoked, index) => invoked + (firstEnd[index] as number)));
  let gamma = 0;
  let latest = -Infinity;
  for (const index of order) {
    const overlap = latest - (firstEnd[index] as number);
    if (overlap > gamma && (firstEnd[index] as number) > -Infinity) gamma = overlap;
    if ((lastInvoked[index] as number) > latest) latest = lastInvoked[index] as number;
  }
  return gamma;
}

/**
 * Returns the smallest Δ for which a key is Δ-atomic: it becomes linearizable if every read is invoked Δ earlier
 * (Golab, Li and Shah, "Analyzing consistency properties for fun and profit", PODC 2011).
 *
 * One value can precede another if its write and its shifted reads are invoked before the other's `firstEnd`. If both
 * orders of a pair are possible, the sums of their zones' endpoints determine the cheaper one, as for Γ. Otherwise
 * the order is forced.
 */
export function smallestDelta(zones: Zones): number {
  return Math.max(costOfFreePairs(zones), costOfForcedPairs(zones));
}

/** Returns the largest cost among pairs in which the value with the smaller sum can come first. */
function costOfFreePairs({ written, firstEnd, lastRead }: Zones): number {
  const order = argsort(lastRead.map((read, index) => read + (firstEnd[index] as number)));
  const latestRead = new PrefixMaxima(written.length);
  let delta = 0;
  for (const index of order) {
    const end = firstEnd[index] as number;
    // Nothing can precede the initial value.
    if (end > -Infinity) {
      delta = Math.max(delta, latestRead.ofFirst(upperBound(written, end)) - end);
    }
    latestRead.raise(index, lastRead[index] as number);
  }
  return delta;
}

/** Returns the largest cost among pairs in which one value's `firstEnd` precedes the other's write. */
function costOfForcedPairs({ written, firstEnd, lastRead }: Zones): number {
  const order = argsort(firstEnd);
  let delta = 0;
  let latest = -Infinity;
  let next = 0;
  for (let i = 0; i < written.length; i++) {
    while (next < order.length && (firstEnd[order[next] as number] as number) < (written[i] as number)) {
      latest = Math.max(latest, lastRead[order[next++] as number] as number);
    }
    const cost = latest - (firstEnd[i] as number);
    if (cost > delta) delta = cost;
  }
  return delta;
}

/** Returns the indexes that sort an array in ascending order (a stable argsort). */
export function argsort(numbers: Float64Array): Int32Array {
  const order = Int32Array.from(numbers, (_, index) => index);
  for (let i = 1; i < numbers.length; i++) {
    if ((numbers[i] as number) < (numbers[i - 1] as number)) {
      // The difference of equal infinities is NaN, which counts as a tie here.
      return order.sort((a, b) => (numbers[a] as number) - (numbers[b] as number) || a - b);
    }
  }
  return order;
}
