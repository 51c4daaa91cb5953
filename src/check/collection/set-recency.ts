import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName } from '../../api/explainer.js';
import { formatDuration } from '../../base/format.js';
import { say, strong } from '../../base/sentence.js';
import { setOrLog } from '../register/linearizability.js';
import { becameKnown, element, isLookedFor, knownBy, missedBy, proofOfMiss } from './known-elements.js';
import { adding, isSetHistory, reading, removing, setsOf } from './set-elements.js';

/**
 * Reads of sets are up to date (Jepsen's `checker/set-full` with `:linearizable?`). An element is known once its add
 * was acknowledged, or once a read that shows it has ended. Each read that begins later shows it.
 *
 *     p1  ├─ add 7 ─┤
 *     p2              ├─ read {} ─┤
 *     p3                             ├─ read {7} ─┤
 *
 * Elements that any client removes are not checked. Each key is a separate set.
 */
export const setRecency = defineChecker({
  guarantee: 'set-recency',
  title: 'Set recency',
  meaning: 'A read of a set shows each element that was known before it began.',
  summary: 'a set read shows each element that was known before it began',
  operations: [...adding, ...removing, ...reading],
  dataTypes: ['set', 'append-log'],
  appliesTo: isSetHistory,
  what: 'elements known before a read began',
  find(history): Findings {
    const anomalies: Anomaly[] = [];
    let checked = 0;
    for (const set of setsOf(history)) {
      for (const element of set.elements) {
        if (isLookedFor(element, set)) checked++;
        const missed = missedBy(element);
        const known = knownBy(element);
        if (!missed || !known) continue;
        anomalies.push(
          proofOfMiss(element, missed).anomaly({
            kind: 'stale-element',
            guarantee: 'set-recency',
            ...set.about,
            facts: { element: element.value, knownForMs: (missed.invokedAt - known.completedAt) / 1e6 },
          }),
        );
      }
    }
    return { anomalies, checked };
  },
  anomalies: {
    /** An element that was definitely in a set is missing from a read. */
    'stale-element': {
      object: setOrLog,
      headline: (key) => `Stale read of ${key}`,
      explain(explainer) {
        const missed = explainer.operations.at(-1);
        const knownFor = explainer.fact('knownForMs');
        if (!missed || explainer.operations.length < 2 || typeof knownFor !== 'number') return undefined;
        return {
          sentence: say`${becameKnown(explainer)} At ${explainer.at(missed.invokedAt)}, ${formatDuration(knownFor * 1e6)} later, ${actorName(missed)} began to read ${explainer.key}, and ${element(explainer)} was not there: ${strong('the read was stale.')}`,
        };
      },
    },
  },
});
