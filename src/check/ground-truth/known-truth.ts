import type { GroundTruthEvent } from '../../history/ground-truth.js';
import { type History, INSPECT, type Operation } from '../../history/operation.js';

/**
 * Returns what replicas revealed; undefined if they received writes and revealed none. Targets need not reveal anything,
 * and real clusters cannot.
 */
export function knownTruth(
  { operations, recoveryProbes }: History,
  revealed: readonly GroundTruthEvent[] | undefined,
): readonly GroundTruthEvent[] | undefined {
  const showsWrite = ({ f, type, output }: Operation): boolean =>
    type === 'ok' && (f === 'write' || (f === INSPECT && Object.keys(output ?? {}).length > 0));
  if (revealed?.length === 0 && operations.some(showsWrite)) return undefined;
  if (!recoveryProbes) return revealed;
  // Recovery probes write after the last operation, and are not in the history.
  const end = operations.reduce((latest, { endedAt }) => Math.max(latest, endedAt), 0);
  return revealed?.filter(({ at }) => at <= end);
}
