import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName, capitalizedActor } from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import { Witness } from '../core/witness.js';
import { doubtAbout, type HoldPair, lockOperations, locksOf } from './holds.js';

/**
 * Mutual exclusion: at most one process holds a lock. A process certainly holds it from the acknowledgement of its
 * acquire until its release begins.
 *
 *     p1  ├─ acquire ─┤······ holds ······├─ release ─┤
 *     p2        ├──── acquire ────┤·· holds ··
 *
 * Each key is a separate lock. An acquire of unknown outcome proves nothing. A release may take effect as soon as it
 * begins, whatever its outcome, unless it failed. The holder of a lock may acquire it again, and releases it once. If a
 * process releases a lock that it does not hold, which locks without owners allow, nothing is concluded from then on.
 */
export const mutualExclusion = defineChecker({
  guarantee: 'mutual-exclusion',
  title: 'Mutual exclusion',
  meaning: 'One client at a time holds a lock.',
  summary: 'one at a time holds a lock',
  operations: lockOperations,
  dataTypes: ['lock'],
  what: 'locks given to one process after another',
  find(history): Findings {
    const locks = locksOf(history.operations);
    return {
      anomalies: locks.flatMap(({ overlaps }) => overlaps.map(twoHolders)),
      checked: locks.reduce((sum, { passedOn }) => sum + passedOn.length, 0),
      ...doubtAbout(locks),
    };
  },
  anomalies: {
    /** Two clients held the same lock, and neither had begun to release it. */
    'two-holders': {
      object: 'the lock',
      headline: (key) => `Two hold ${key} at once`,
      explain(explainer) {
        const [first, second] = explainer.operations;
        if (!first || !second) return undefined;
        const until = explainer.fact('heldUntilNs');
        const kept =
          typeof until === 'number'
            ? say`did not begin to release it before ${explainer.at(until)}`
            : say`never began to release it`;
        return {
          sentence: say`${capitalizedActor(first)} was given ${explainer.key} at ${explainer.at(first.completedAt)}, and ${kept}. Yet at ${explainer.at(second.completedAt)} ${actorName(second)} was given it, too: ${strong('two held it at once.')}`,
        };
      },
    },
  },
});

function twoHolders({ hold: { acquire, release }, other }: HoldPair): Anomaly {
  return new Witness()
    .add(acquire, other.acquire)
    .inRealTime(acquire, other.acquire)
    .anomaly({
      kind: 'two-holders',
      guarantee: 'mutual-exclusion',
      ...(acquire.key !== undefined && { key: acquire.key }),
      facts: { heldUntilNs: release?.invokedAt ?? null },
    });
}
