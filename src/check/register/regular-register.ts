import type { Anomaly } from '../../api/anomaly.js';
import { companions, orderOfConclusion, returnedBy, theActor, withOrder } from '../../api/explainer.js';
import { formatDuration } from '../../base/format.js';
import { say, strong } from '../../base/sentence.js';
import {
  defineReadChecker,
  defineRegisterChecker,
  impossibleRead,
  smallestStaleReads,
  type StaleRead,
} from './register-checker.js';
import type { Register } from './registers.js';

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

/**
 * Safe register, for one writer or many (Lamport, "On interprocess communication", 1986): a read that overlaps no write
 * of its key returns the value that was written last. While a write is under way, a read may return anything. A write
 * of unknown outcome is under way for ever.
 *
 *     p1  ├─ write x 1 ─┤
 *     p2                  ├─ read x: null ─┤
 */
export const safeRegister = defineRegisterChecker({
  guarantee: 'safe-register',
  title: 'Safe register',
  position: [5, 4],
  meaning: 'A read while nobody writes returns what was written last.',
  summary: 'a read that overlaps no write returns what was written last',
  what: 'reads after an acknowledged write of the key that overlap no write',
  find({ reads }, { maxAnomalies }) {
    const stale: StaleRead[] = [];
    const impossible: Anomaly[] = [];
    let checked = 0;
    const latestEnds = new Map<Register, Float64Array>();
    for (const { operation, register, value, version, write } of reads) {
      let ends = latestEnds.get(register);
      if (!ends) latestEnds.set(register, (ends = latestEndsOf(register)));
      const invoked = register.invokedUpTo(operation.completedIndex);
      if (invoked > 0 && (ends[invoked - 1] as number) > operation.index) continue;
      if (!version) impossible.push(impossibleRead('safe-register', operation, register, value, write));
      if (invoked > 0) checked++;
      const overwrite = version && register.firstAcknowledgedAfter(version.acknowledged);
      if (overwrite && overwrite.acknowledged < operation.index) {
        stale.push({ read: operation, returned: version, overwrite });
      }
    }
    const { anomalies } = smallestStaleReads('safe-register', stale, maxAnomalies);
    return { anomalies: anomalies.concat(impossible), count: stale.length + impossible.length, checked };
  },
});

/**
 * Returns, for each version, the time at which its write and all that were invoked before it had been acknowledged;
 * Infinity if one never was.
 */
function latestEndsOf({ versions }: Register): Float64Array {
  const ends = new Float64Array(versions.length);
  let latest = -Infinity;
  for (const [index, { acknowledged }] of versions.entries()) {
    latest = Math.max(latest, acknowledged);
    ends[index] = latest;
  }
  return ends;
}
