import { type Cause, outcomeOf } from './cause.js';
import { latticeOf } from './lattice.js';
import type { Judgement, Verdict } from './verdict.js';

/**
 * Returns the verdict without the claim that some guarantees hold: they become unknown.
 * @param isDoubtful returns whether the claim of a judgement is to be withdrawn
 * @param why the reason, as sentences
 */
export function withdraw(
  verdict: Verdict,
  isDoubtful: (judgement: Judgement) => boolean,
  why: string,
): Verdict {
  const doubtful = verdict.judgements.filter((one) => one.holds === true && isDoubtful(one));
  if (doubtful.length === 0) return verdict;
  const judgements = verdict.judgements.map((judgement) =>
    doubtful.includes(judgement) ? { ...judgement, holds: 'unknown' as const, why } : judgement,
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
    judgements,
    lattice: latticeOf(judgements),
  };
}
