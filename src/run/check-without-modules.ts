import type { Deadline, DefinedChecker, ParameterValues } from '../api/checker.js';
import type { Plan } from '../api/plan.js';
import { type Cause, outcomeOf, type Verdict } from '../api/verdict.js';
import { AmbiguousHistoryError } from '../check/pipeline/ambiguities.js';
import { checkClaims, checkHistory } from '../check/pipeline/pipeline.js';
import { checkers, isBuiltIn, parametersIn } from '../check/pipeline/registry.js';
import type { History } from '../history/operation.js';
import { HistoryError } from '../history/pair.js';
import type { Catalog } from './catalog.js';
import { withRequired } from './required-guarantees.js';
import { missingDefinitions, unloadedNotice } from './trust.js';

/**
 * Checks a run whose modules were not loaded, with the built-in checkers. The claims come from the stored verdict and the
 * plan. A violation of one fails the run; otherwise the result is unknown, because only the modules know all claims.
 */
export function checkWithoutModules(
  history: History,
  plan: Plan,
  stored: Verdict | undefined,
  catalog: Catalog,
  deadline?: Deadline,
): Verdict {
  const { minEvidence } = plan;
  // Only the target knows how long replicas may lag, so a claim that was left undecided for such a reason stays so.
  const isTimeless = (name: string): boolean =>
    checkers.some(({ guarantee, needsQuiescence }: DefinedChecker) => guarantee === name && !needsQuiescence);
  const claims = stored
    ? stored.results.flatMap(({ guarantee, claim, holds }) =>
        claim && holds !== 'unknown' && isBuiltIn(guarantee) ? [{ ...claim, guarantee }] : [],
      )
    : withRequired([], plan.required?.filter(isTimeless) ?? []);
  const workload = catalog.workloads.find(({ name }) => name === plan.workload);
  const checkByWorkload = (): Verdict =>
    checkClaims(history, {
      claims: workload ? claims : [],
      guarantees: claims
        .map(({ guarantee }) => guarantee)
        .filter((name) => workload?.guarantees.includes(name)),
      model: workload?.model,
      minEvidence,
      maxAnomalies: 20,
      deadline,
    });
  let verdict: Verdict;
  try {
    // Without the workload, the data type is detected as for any other history.
    verdict =
      workload || claims.length === 0
        ? checkByWorkload()
        : checkHistory(history, {
            guarantees: claims.map(({ guarantee }) => guarantee),
            minEvidence,
            deadline,
            ...parametersIn(Object.assign({}, ...claims) as ParameterValues),
          }).verdict;
  } catch (error) {
    if (workload || !(error instanceof AmbiguousHistoryError || error instanceof HistoryError)) throw error;
    verdict = checkByWorkload();
  }
  const missing = missingDefinitions(plan, catalog);
  const notLoaded: Cause = {
    valid: 'unknown',
    kind: 'not-loaded',
    text: `Only built-in checkers ran, without the ${missing.join(', ')}. ${unloadedNotice(catalog) ?? ''}`,
  };
  const causes = verdict.causes.filter(({ kind }) => kind !== 'nothing-checked');
  return { ...verdict, ...outcomeOf([notLoaded, ...causes]) };
}
