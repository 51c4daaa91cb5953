import type { Anomaly, Guarantee } from '../../api/checker.js';
import type { Findings } from '../../api/define-checker.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { isOlder, type Version } from './register.js';

const NS_PER_MS = 1e6;

/**
 * Returns the anomaly of a read that returned a version although the write of a newer one had been acknowledged before
 * the read began. The fact `staleForMs` is the minimum time for which the version had been overwritten by then.
 */
function staleRead(guarantee: Guarantee, read: Operation, returned: Version, overwrite: Version): Anomaly {
  const staleForNs = read.invokedAt - (overwrite.write?.completedAt ?? read.invokedAt);
  return new Witness()
    .older(returned, overwrite)
    .add(read)
    .relate(overwrite.write, read, 'real time')
    .relate(returned.write, read, 'reads from')
    .relate(read, overwrite.write, 'older version')
    .anomaly({
      kind: 'stale-read',
      guarantee,
      register: returned.register,
      versionOrder: 'real time',
      facts: { returned: returned.value, expected: overwrite.value, staleForMs: staleForNs / NS_PER_MS },
    });
}

/** A read that returned a version although the write of a newer one had been acknowledged. */
export interface StaleRead {
  readonly read: Operation;
  readonly returned: Version;
  readonly overwrite: Version;
}

/** Returns the number of operations that prove a stale read; see `Witness.older`. */
const sizeOf = ({ returned, overwrite }: StaleRead): number =>
  !returned.write ? 2 : isOlder(returned, overwrite) ? 3 : 4;

/** Counts stale reads, and returns the anomalies of those that a verdict keeps: the smallest, and of these the first. */
export function smallestStaleReads(
  guarantee: Guarantee,
  found: readonly StaleRead[],
  maxAnomalies: number,
): Required<Pick<Findings, 'anomalies' | 'count'>> {
  const anomalies = found
    .map((one) => ({ one, size: sizeOf(one), index: one.read.index }))
    .sort((a, b) => a.size - b.size || a.index - b.index)
    .slice(0, maxAnomalies)
    .map(({ one }) => staleRead(guarantee, one.read, one.returned, one.overwrite));
  return { anomalies, count: found.length };
}
