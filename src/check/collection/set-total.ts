import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { Witness } from '../core/witness.js';
import { proofOfMiss } from './known-elements.js';
import { adding, reading, removing, type SetHistory, setsOf } from './set-elements.js';
import { surplusOf } from './set-full.js';

/**
 * When all is quiet, a set holds every element that was added and not removed, and none that was removed and not added
 * again, that nobody added, or that it shows twice. What reads show before that is not judged, so it suits stores whose replicas lag.
 *
 *     p1  ├─ add 7 ─┤ ├─ remove 7 ─┤
 *     p2                               ├─ final read {7} ─┤
 */
export const setTotal = defineChecker({
  guarantee: 'set-total',
  title: 'Set total',
  needsQuiescence: true,
  meaning: 'In the end a set holds all that was added, and nothing that was removed.',
  summary: 'after healing, a set holds all that was added and not removed, and nothing that was removed',
  operations: [...adding, ...removing, ...reading],
  dataTypes: ['set'],
  appliesTo: ({ operations }) => operations.some(({ final, f }) => final && reading.includes(f)),
  what: 'elements whose place in the end is certain',
  find(history): Findings {
    const found = setsOf(history).map(checked);
    return {
      anomalies: found.flatMap(({ anomalies }) => anomalies),
      checked: found.reduce((sum, { checked }) => sum + checked, 0),
    };
  },
});

function checked(set: SetHistory): Findings {
  const { elements, reads, about } = set;
  const last = reads.findLast(({ final }) => final);
  if (!last) return { anomalies: [], checked: 0 };
  const anomalies: Anomaly[] = [];
  let checked = 0;
  for (const element of elements) {
    const { value, gone, isRemoved, acknowledged, lastSeenBegun: seen } = element;
    const isShown = seen?.final === true;
    if (isShown) anomalies.push(...surplusOf(element, set));
    if (gone) {
      // A final read that began earlier may show it.
      if (gone.completedIndex > last.index) continue;
      checked++;
      if (!isShown || gone.completedIndex > seen.index) continue;
      anomalies.push(
        new Witness()
          .add(gone, seen)
          .relate(gone, seen, 'real time')
          .anomaly({
            kind: 'resurrected-element',
            guarantee: 'set-total',
            ...about,
            facts: { element: value },
          }),
      );
    } else if (acknowledged && !isRemoved && acknowledged.completedIndex < last.index) {
      checked++;
      if (isShown) continue;
      anomalies.push(
        proofOfMiss(element, last).anomaly({
          kind: 'lost-element',
          guarantee: 'set-total',
          ...about,
          facts: { element: value, lastSeenNs: seen?.invokedAt ?? null },
        }),
      );
    }
  }
  return { anomalies, checked };
}
