import { type Cause, outcomeOf } from '../../api/cause.js';
import type { GuaranteeResult, Verdict } from '../../api/verdict.js';
import { latticeOf } from './lattice.js';

/**
 * Returns the verdict without the claim that some guarantees hold: they become unknown.
 * @param isDoubtful returns whether the claim of a judgement is to be withdrawn
 * @param why the reason, as sentences
 */
export function withdraw(
  verdict: Verdict,
  isDoubtful: (result: GuaranteeResult) => boolean,
  why: string,
): Verdict {
  const doubtful = verdict.results.filter((result) => result.holds === true && isDoubtful(result));
  if (doubtful.length === 0) return verdict;
  const results = verdict.results.map((result) =>
    doubtful.includes(result) ? { ...result, holds: 'unknown' as const, why } : result,
  );
  const causes = doubtful.map(({ guarantee }): Cause => ({
    kind: 'undecided',
    valid: 'unknown',
    guarantee,
    text: `${guarantee} could not be judged. ${why}`,
  }));
  return {
    ...verdict,
    ...outcomeOf([...verdict.causes, ...causes]),
    results,
    lattice: latticeOf(results),
  };
}
