import { companions, returnedBy, theActor } from '../../api/explainer.js';
import { orderOfConclusion, withOrder } from '../../api/version-order.js';
import { formatDuration } from '../../base/format.js';
import { say, strong } from '../../base/sentence.js';
import { defineReadChecker } from './define-register-checker.js';
import { smallestStaleReads, type StaleRead } from './stale-read.js';

/**
 * Regular register, the weak form for many writers (Lamport, "On interprocess communication", 1986; Shao, Welch, Pierce
 * and Lee, "Multi-writer consistency conditions for shared memory registers", SIAM J. Comput. 2011): a read never
 * returns a value that had certainly been overwritten before the read was invoked, by a write that was acknowledged by
 * then. Two reads may still disagree about writes that are under way; linearizability excludes that.
 *
 *     p1  ├─ write x 1 ─┤
 *     p2                  ├─ read x: null ─┤
 */
export const regularRegister = defineReadChecker({
  guarantee: 'regular-register',
  title: 'Regular register',
  position: [4, 1],
  meaning: 'A read never returns what an acknowledged write had overwritten before it began.',
  summary: 'a read never returns something older than a write acknowledged before it began',
  implies: ['user-read-your-writes', 'safe-register'],
  what: 'reads after an acknowledged write of the key',
  find({ reads }, { maxAnomalies }) {
    const stale: StaleRead[] = [];
    let checked = 0;
    for (const { operation, register, version } of reads) {
      const first = register.firstAcknowledgedAfter(-Infinity);
      if (!first || first.acknowledged > operation.index) continue;
      checked++;
      const overwrite = version && register.firstAcknowledgedAfter(version.acknowledged);
      if (overwrite && overwrite.acknowledged < operation.index) {
        stale.push({ read: operation, returned: version, overwrite });
      }
    }
    return { ...smallestStaleReads('regular-register', stale, maxAnomalies), checked };
  },
  anomalies: {
    /** A read returned a value that an acknowledged write had overwritten before the read began. */
    'stale-read': {
      headline: (key) => `Stale read of ${key}`,
      explain(explainer) {
        const { conclusion } = explainer;
        if (!conclusion) return undefined;
        const { read, newer: write } = conclusion;
        const { key } = explainer.anomaly;
        const staleForMs = explainer.fact('staleForMs');
        const lateness =
          typeof staleForMs === 'number' && staleForMs > 0
            ? `, ${formatDuration(staleForMs * 1e6)} earlier`
            : '';
        const got = returnedBy(read, key);
        const old = explainer.sourceOf(read)
          ? say`${strong('what it got had already been overwritten.')}`
          : say`${strong('it got the initial value, as if nobody had written.')}`;
        return {
          sentence: say`At ${explainer.at(read.invokedAt)} ${theActor(read)} began to read ${explainer.key}${companions(read, key)} and got ${explainer.pair(got, read)}. But ${explainer.whose(write)} had been ${explainer.acknowledged(write)}${lateness}: ${old}`,
          ...withOrder(orderOfConclusion(explainer)),
        };
      },
    },
  },
});
