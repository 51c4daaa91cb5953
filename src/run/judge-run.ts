import type { Guarantee } from '../checkers/checker.js';
import { ContradictionError } from '../checkers/contradiction.js';
import { withCounterparts } from '../checkers/counterparts.js';
import { judgePromises, type JudgeOptions } from '../checkers/judge.js';
import { withEvidence } from '../checkers/run-evidence.js';
import { knownTruth } from '../checkers/truth/known-truth.js';
import type { Verdict } from '../checkers/verdict.js';
import type { History } from '../history/operation.js';
import type { Revelation } from '../history/revelation.js';
import type { Plan } from '../plan/plan.js';
import { stream } from '../plan/stream.js';
import { builtIn, type Catalogue } from './catalogue.js';
import { claimsOf, whyUnsupported } from './claims.js';
import { withAllOptions } from './draw-plan.js';
import { expectedOf, withOperationalClaims } from './plan-requirements.js';
import { checkersAllowingForLag } from './quiescence.js';
import { withRequired } from './required-guarantees.js';
import type { Standstills } from './standstills.js';
import { suspendPromises } from './suspend-promises.js';

/** Maximum number of anomalies that a verdict contains for each guarantee: enough to see the pattern. */
const MAX_ANOMALIES = 20;

export interface JudgeRunOptions extends Pick<JudgeOptions, 'promisedOnly' | 'deadline'> {
  /** The only promise to judge, when a known failure is looked for. */
  readonly only?: Guarantee;
  /** Catalogue of the plan's target, workload and faults; default: that of splitbrain. */
  readonly catalogue?: Catalogue;
  /** Standstills of processes, because the machine of a real cluster was too busy. */
  readonly standstills?: Standstills | undefined;
}

/**
 * Judges a history by the promises of the plan's target, the required guarantees, and those that the workload can test.
 * @param revealed revelations of simulated replicas
 * @throws ContradictionError, with the seed, if the checkers contradict each other or the truth
 */
export function judgeRun(
  history: History,
  given: Plan,
  revealed?: readonly Revelation[],
  { promisedOnly = false, only, catalogue = builtIn, standstills = {}, deadline }: JudgeRunOptions = {},
): Verdict {
  const truth = knownTruth(history, revealed);
  const plan = withAllOptions(given, catalogue);
  const target = catalogue.target(plan.target);
  const workload = catalogue.workload(plan.workload);
  const { checkable, claims, unchecked } = claimsOf(plan, truth !== undefined, catalogue);
  // Without a promised bound, none can be broken.
  const isLookedFor = (guarantee: Guarantee): boolean =>
    guarantee !== 'bounded-staleness' && workload.judges.includes(guarantee);
  const quorum = target.quorum?.(plan.options, plan.nodes.length);
  const faultKinds = [...new Set(plan.faults.map(({ kind }) => kind))];
  const counting = suspendPromises(
    claims,
    faultKinds.map((kind) => catalogue.fault(kind)),
  );
  const promises = withCounterparts(withRequired(counting.promises, plan.required ?? []), checkable).filter(
    ({ guarantee }) => only === undefined || guarantee === only,
  );
  const options: JudgeOptions = {
    suspended: counting.suspended,
    promises,
    guarantees: checkable.filter(
      (name) => isLookedFor(name) || [...claims, ...promises].some(({ guarantee }) => guarantee === name),
    ),
    whyUnsupported: (claim) => whyUnsupported(claim, plan, catalogue),
    checkers: checkersAllowingForLag(history, plan, catalogue, standstills),
    model: workload.model,
    ...(workload.notJudged !== undefined && { notJudged: workload.notJudged }),
    promisedOnly,
    deadline,
    sparing: promisedOnly && only === undefined,
    // The search for one failure does not need guarantees that hold.
    ownEvidence: only !== undefined,
    minEvidence: plan.minEvidence,
    maxAnomalies: MAX_ANOMALIES,
    faultKinds,
    ...(truth && { truth }),
    ...(quorum && { quorum: { ...quorum, random: stream(plan.seed, 'predicted staleness').unit } }),
  };
  try {
    const verdict = {
      ...judgePromises(history, withOperationalClaims(options, plan, only)),
      ...(unchecked.length > 0 && { unchecked }),
    };
    return only === undefined ? withEvidence(verdict, history, plan, expectedOf(plan)) : verdict;
  } catch (error) {
    if (!(error instanceof ContradictionError)) throw error;
    throw new ContradictionError(`Seed ${plan.seed} (${plan.target}, ${plan.workload}): ${error.message}`);
  }
}
