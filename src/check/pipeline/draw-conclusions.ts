import { type CheckResult, NOT_LOOKED_FOR } from '../../api/checker.js';
import { weakerThan } from './lattice.js';

/** The evidence that a conclusion needs. */
export interface ConclusionSettings {
  /** Minimum number of chances to fail for a guarantee to count as kept. */
  readonly minEvidence: number;
  /** True if these must be the guarantee's own chances, and not those of a stronger one that was kept. */
  readonly ownEvidence?: boolean;
}

/**
 * Decides guarantees whose checkers could not, for lack of chances or because they reached their limit. A guarantee
 * holds if a stronger one does, with the evidence of that one. It is violated if a weaker one is, by the same
 * anomalies. Guarantees that were not checked because the history has another subject stay undecided.
 */
export function drawConclusions<Result extends CheckResult>(
  results: readonly Result[],
  { minEvidence, ownEvidence = false }: ConclusionSettings,
): Result[] {
  return results.map((result) => {
    const { guarantee, holds, evidence } = result;
    if (holds !== 'unknown' || evidence.what === NOT_LOOKED_FOR) return result;
    const weaker = weakerThan(guarantee);
    const broken = results.find((other) => other.holds === false && weaker.has(other.guarantee));
    if (broken) {
      const { anomalies, anomalyCount } = broken;
      return decided(result, false, broken, { anomalies, anomalyCount });
    }
    if (ownEvidence && evidence.checked < Math.max(1, minEvidence)) return result;
    const held = results.find((other) => other.holds === true && weakerThan(other.guarantee).has(guarantee));
    return held ? decided(result, true, held) : result;
  });
}

function decided<Result extends CheckResult>(
  result: Result,
  holds: boolean,
  by: CheckResult,
  more: Partial<CheckResult> = {},
): Result {
  const { why: _, timedOut: _timedOut, ...rest } = result;
  return { ...rest, ...more, holds, evidence: by.evidence, impliedBy: by.guarantee } as Result;
}
