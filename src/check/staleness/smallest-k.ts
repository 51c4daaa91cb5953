import type { Bounds } from '../../api/staleness.js';
import { findOrder } from './find-order.js';
import { PrefixCounts } from './prefix-counts.js';
import { countUpTo, ranks } from './ranks.js';
import { smallestGamma } from './smallest-gamma.js';
import type { Zones } from './zones.js';

/**
 * Returns the smallest k for which a key is k-atomic: in some order of its operations that respects real time, every
 * read returns one of the k latest values (Aiyer, Alvisi and Bazzi, "On the availability of non-strict quorum systems",
 * DISC 2005). 1 is linearizable.
 *
 * The result is exact for 1 (zones) and 2 (for which `findOrder` needs no limit); no fast method is known for more. For
 * these, the writes that are certainly newer give a lower bound, and two simple orders of the writes an upper one. If
 * they differ, a search with limited effort tries to close the gap.
 * @param zones zones by indexes of events
 */
export function smallestK(zones: Zones): Bounds {
  if (smallestGamma(zones) === 0) return { atLeast: 1, atMost: 1 };
  let { atLeast, atMost } = plainBounds(zones);
  // The lower bound is usually right; if not, a binary search finds the answer.
  let untried = atLeast;
  for (let k = atLeast; k < atMost; k = (untried + atMost) >>> 1) {
    const exists = findOrder(zones, k);
    if (exists) atMost = k;
    else untried = k + 1;
    if (exists === false) atLeast = k + 1;
  }
  return { atLeast, atMost };
}

/**
 * Returns simple bounds. A value was certainly followed by those that were written after it existed, as far as these
 * existed before its last read. In an order by invocation, or by the times at which values certainly existed, the last
 * read comes behind all values that existed before it.
 */
function plainBounds({ written, firstEnd, lastRead }: Zones): Bounds {
  const byCertain = ranks(firstEnd);
  const placeByCertain = new Int32Array(byCertain.length);
  for (const [place, index] of byCertain.entries()) placeByCertain[index] = place;

  const there = new PrefixCounts(written.length);
  let count = 0;
  let lastWritten = -1;
  let [fewest, mostByCertain, mostByWritten] = [2, 1, 1];
  for (const index of ranks(lastRead)) {
    const asked = lastRead[index] as number;
    while (count < byCertain.length && (firstEnd[byCertain[count] as number] as number) < asked) {
      const place = byCertain[count++] as number;
      there.add(place);
      lastWritten = Math.max(lastWritten, place);
    }
    const newer = count - there.ofFirst(countUpTo(written, firstEnd[index] as number));
    fewest = Math.max(fewest, newer + 1);
    mostByCertain = Math.max(mostByCertain, count - (placeByCertain[index] as number));
    mostByWritten = Math.max(mostByWritten, lastWritten - index + 1);
  }
  return { atLeast: fewest, atMost: Math.min(mostByCertain, mostByWritten) };
}
