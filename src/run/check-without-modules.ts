import { AmbiguousHistoryError } from '../checkers/ambiguous-history.js';
import { type Cause, outcomeOf } from '../checkers/cause.js';
import type { Deadline } from '../checkers/checker.js';
import type { DefinedChecker } from '../checkers/define-checker.js';
import { judgePromises } from '../checkers/judge.js';
import { judgeHistory } from '../checkers/judge-history.js';
import { checkers, isBuiltIn, parametersIn, type ParameterValues } from '../checkers/registry.js';
import type { Verdict } from '../checkers/verdict.js';
import type { History } from '../history/operation.js';
import { HistoryError } from '../history/pair.js';
import type { Plan } from '../plan/plan.js';
import type { Catalogue } from './catalogue.js';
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
  catalogue: Catalogue,
  deadline?: Deadline,
): Verdict {
  const { minEvidence } = plan;
  // Only the target knows how long replicas may lag, so a claim that was left undecided for such a reason stays so.
  const isTimeless = (name: string): boolean =>
    checkers.some(({ guarantee, isAboutEnd }: DefinedChecker) => guarantee === name && !isAboutEnd);
  const claims = stored
    ? stored.judgements.flatMap(({ guarantee, promise, holds }) =>
        promise && holds !== 'unknown' && isBuiltIn(guarantee) ? [{ ...promise, guarantee }] : [],
      )
    : withRequired([], plan.required?.filter(isTimeless) ?? []);
  const workload = catalogue.workloads.find(({ name }) => name === plan.workload);
  const checkByWorkload = (): Verdict =>
    judgePromises(history, {
      promises: workload ? claims : [],
      guarantees: claims.map(({ guarantee }) => guarantee).filter((name) => workload?.judges.includes(name)),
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
        : judgeHistory(history, {
            guarantees: claims.map(({ guarantee }) => guarantee),
            minEvidence,
            deadline,
            ...parametersIn(Object.assign({}, ...claims) as ParameterValues),
          }).verdict;
  } catch (error) {
    if (workload || !(error instanceof AmbiguousHistoryError || error instanceof HistoryError)) throw error;
    verdict = checkByWorkload();
  }
  const missing = missingDefinitions(plan, catalogue);
  const notLoaded: Cause = {
    valid: 'unknown',
    kind: 'not-loaded',
    text: `Only built-in checkers ran, without the ${missing.join(', ')}. ${unloadedNotice(catalogue) ?? ''}`,
  };
  const causes = verdict.causes.filter(({ kind }) => kind !== 'nothing-checked');
  return { ...verdict, ...outcomeOf([notLoaded, ...causes]) };
}
