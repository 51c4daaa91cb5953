import { ranks } from './ranks.js';
import type { Zones } from './zones.js';

/**
 * Returns Γ: by how much every operation must be extended, half of it at each end, to make the key linearizable; 0 if
 * it already is. The unit is that of the zones' axis. (Golab, Rahman, AuYoung, Keeton and Gupta, "Client-centric
 * benchmarking of eventual consistency for cloud storage systems", ICDCS 2014.)
 *
 * A value can take effect before another one if it was last asked for before the other one certainly existed. Of any
 * two values one must come first. The sums of their ends show which order costs less, so one sweep in the order of
 * these sums finds the largest cost.
 *
 *     value 1    ├────────────────────┤           from when it was certain to when it was last asked for
 *     value 2              ├──────────────────┤
 *                          ├─── Γ ────┤           1 before 2 costs less than 2 before 1
 */
export function smallestGamma({ written, firstEnd, lastRead }: Zones): number {
  const lastAsked = lastRead.map((read, index) => Math.max(read, written[index] as number));
  const order = ranks(lastAsked.map((asked, index) => asked + (firstEnd[index] as number)));
  let gamma = 0;
  let latest = -Infinity;
  for (const index of order) {
    const overlap = latest - (firstEnd[index] as number);
    if (overlap > gamma && (firstEnd[index] as number) > -Infinity) gamma = overlap;
    if ((lastAsked[index] as number) > latest) latest = lastAsked[index] as number;
  }
  return gamma;
}
