import type { Anomaly } from '../../api/checker.js';
import { defineRegisterChecker } from './define-register-checker.js';
import { impossibleRead } from './impossible-read.js';
import type { Register } from './register.js';
import { smallestStaleReads, type StaleRead } from './stale-read.js';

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
