// Regular and safe registers (Lamport, "On interprocess communication", 1986). Both forbid this stale read:
//
//     p1  ├─ write x 1 ─┤
//     p2                  ├─ read x: null ─┤

import { actorName, explainMissedVersion, otherKeysOf } from '../../api/explainer.js';
import { formatDuration } from '../../base/format.js';
import { say, strong } from '../../base/sentence.js';
import {
  defineReadChecker,
  defineRegisterChecker,
  impossibleReads,
  type MissedVersion,
  smallestStaleReads,
} from './register-checker.js';
import type { Read, Register } from './registers.js';

/**
 * Checks the weak multi-writer form of regularity (Shao, Welch, Pierce and Lee, "Multi-writer consistency conditions for
 * shared memory registers", SIAM J. Comput. 2011). Unlike linearizability, it lets reads disagree about concurrent writes.
 */
export const regularRegister = defineReadChecker({
  guarantee: 'regular-register',
  title: 'Regular register',
  position: [4, 1],
  meaning: 'A read never returns a value older than a write that was acknowledged before the read began.',
  implies: ['user-read-your-writes', 'safe-register'],
  what: 'reads after an acknowledged write to the key',
  find({ reads }, { maxAnomalies }) {
    const checked = reads.filter(
      ({ operation, register }) =>
        (register.firstAcknowledgedAfter(-Infinity)?.acknowledged ?? Infinity) < operation.index,
    );
    const stale = staleReads(checked);
    return {
      anomalies: smallestStaleReads(stale, maxAnomalies),
      count: stale.length,
      checked: checked.length,
    };
  },
  anomalies: {
    'stale-read': {
      headline: (key) => `Stale read of ${key}`,
      explain: (explainer) =>
        explainMissedVersion(explainer, (read, write) => {
          const { staleForMs } = explainer.facts;
          const delay = staleForMs > 0 ? `, ${formatDuration(staleForMs * 1e6)} earlier` : '';
          const conclusion = explainer.sourceOf(read)
            ? 'The value had already been overwritten.'
            : 'The read returned the initial value.';
          return say`At ${explainer.time(read.invokedAt)}, ${actorName(read)} began a read of ${explainer.key}${otherKeysOf(read, explainer.anomaly.key)} that returned ${explainer.returned(read)}, but ${explainer.describeWithActor(write)} had been ${explainer.acknowledged(write)}${delay}. ${strong(conclusion)}`;
        }),
    },
  },
});

/** Checks safety, which allows any result for a read that overlaps a write. An indeterminate write never ends. */
export const safeRegister = defineRegisterChecker({
  guarantee: 'safe-register',
  title: 'Safe register',
  position: [5, 4],
  meaning: 'A read that overlaps no write returns the most recently written value.',
  what: 'reads after an acknowledged write to the key that overlap no write',
  find({ byKey, reads }, { maxAnomalies }) {
    const latestEnds = Array.from(byKey.values(), latestEndsOf);
    let checked = 0;
    const isolated = reads.filter(({ operation, register }) => {
      const lastEnd = latestEnds[register.number]?.[register.invokedUpTo(operation.completedIndex) - 1];
      if (lastEnd === undefined) return true;
      if (lastEnd < operation.index) checked++;
      return lastEnd < operation.index;
    });
    const stale = staleReads(isolated);
    const impossible = impossibleReads(isolated);
    const anomalies = smallestStaleReads(stale, maxAnomalies).concat(impossible);
    return { anomalies, count: stale.length + impossible.length, checked };
  },
});

function staleReads(reads: readonly Read[]): MissedVersion[] {
  const stale: MissedVersion[] = [];
  for (const { operation: read, register, version } of reads) {
    const newer = version && register.firstAcknowledgedAfter(version.acknowledged);
    if (newer && newer.acknowledged < read.index) stale.push({ read, returned: version, newer });
  }
  return stale;
}

/** Returns, for each version, the time by which its write and all earlier ones had been acknowledged. */
function latestEndsOf({ versions }: Register): Float64Array {
  let latest = -Infinity;
  return new Float64Array(versions.map(({ acknowledged }) => (latest = Math.max(latest, acknowledged))));
}
