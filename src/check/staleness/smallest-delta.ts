import { PrefixMaxima } from './prefix-maxima.js';
import { countUpTo, ranks } from './ranks.js';
import type { Zones } from './zones.js';

/**
 * Returns Δ: by how much the start of every read must be moved back to make the key linearizable; 0 if it already is.
 * The unit is that of the zones' axis. (Golab, Li and Shah, "Analyzing consistency properties for fun and profit", PODC
 * 2011.)
 *
 * A value can take effect before another one if its write was invoked before the other one certainly existed, and so
 * were its reads, after they were moved back. If either of two values may come first, the sums of their ends show which
 * order costs less, as for Γ. But often one of the writes was invoked too late to come first at any cost.
 */
export function smallestDelta(zones: Zones): number {
  return Math.max(whereFree(zones), whereForced(zones));
}

/** Returns the largest cost over pairs in which the value with the smaller sum can come first. */
function whereFree({ written, firstEnd, lastRead }: Zones): number {
  const order = ranks(lastRead.map((read, index) => read + (firstEnd[index] as number)));
  const latestRead = new PrefixMaxima(written.length);
  let delta = 0;
  for (const index of order) {
    const certain = firstEnd[index] as number;
    // Nothing can come before the initial value.
    if (certain > -Infinity) {
      delta = Math.max(delta, latestRead.ofFirst(countUpTo(written, certain)) - certain);
    }
    latestRead.raise(index, lastRead[index] as number);
  }
  return delta;
}

/** Returns the largest cost over pairs in which one value certainly existed before the other was written. */
function whereForced({ written, firstEnd, lastRead }: Zones): number {
  const order = ranks(firstEnd);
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
