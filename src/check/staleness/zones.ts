import type { Registers, Version } from '../register/registers.js';

/**
 * The values of one key as intervals on an axis, which is either the order of events or the clock. For each value, they
 * say when it was written, when it certainly existed, and when it was last asked for (Gibbons and Korach, "Testing
 * shared memories", SIAM J. Comput. 1997; Golab, Li and Shah, "Analyzing consistency properties for fun and profit",
 * PODC 2011).
 *
 *     w x 1      ├──────────┤
 *     r x: 1           ├────────┤
 *     r x: 1                        ├─────┤
 *                ^written   ^firstEnd     (the end of its write, or of a read that returned it, whichever is first)
 *                                   ^lastRead
 *
 * Values are in order of `written`. The initial value comes first; it was written, and certainly existed, at -Infinity.
 * A write of unknown outcome that no client read is left out, because it need not have taken effect.
 */
export interface Zones {
  readonly written: Float64Array;
  readonly firstEnd: Float64Array;
  /** Time at which each value was last asked for; -Infinity for a value that no client read. */
  readonly lastRead: Float64Array;
}

/** One key's zones on both axes; a value has the same index in both. */
export interface RegisterZones {
  readonly key: string | undefined;
  /** Zones by indexes of events, which decide the order of operations. */
  readonly byIndex: Zones;
  /** Zones by nanoseconds. */
  readonly byTime: Zones;
}

/** Returns the zones of every key. Reads of values that no write can have produced are left out. */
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
