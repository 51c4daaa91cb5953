import { ContradictionError, type Guarantee } from '../api/checker.js';
import type { Plan } from '../api/plan.js';
import type { Verdict } from '../api/verdict.js';
import { stream } from '../base/random.js';
import { knownTruth } from '../check/ground-truth/known-truth.js';
import { withEvidence } from '../check/pipeline/evidence.js';
import { withCounterparts } from '../check/pipeline/hierarchy.js';
import { checkClaims, type PipelineOptions } from '../check/pipeline/pipeline.js';
import type { GroundTruthEvent } from '../history/ground-truth.js';
import type { History } from '../history/operation.js';
import { builtIn, type Catalog } from './catalog.js';
import { claimsOf, whyUnsupported } from './claims.js';
import { withAllOptions } from './draw-plan.js';
import { expectedOf, withOperationalClaims } from './plan-requirements.js';
import { checkersAllowingForLag } from './quiescence.js';
import { withRequired } from './required-guarantees.js';
import type { Stalls } from './stalls.js';
import { suspendClaims } from './suspend-promises.js';

/** Maximum number of anomalies that a verdict contains for each guarantee: enough to see the pattern. */
const MAX_ANOMALIES = 20;

export interface CheckRunOptions extends Pick<PipelineOptions, 'claimedOnly' | 'deadline'> {
  /** The only promise to judge, when a known failure is looked for. */
  readonly only?: Guarantee;
  /** Catalogue of the plan's target, workload and faults; default: that of splitbrain. */
  readonly catalog?: Catalog;
  /** Standstills of processes, because the machine of a real cluster was too busy. */
  readonly stalls?: Stalls | undefined;
}

/**
 * Judges a history by the promises of the plan's target, the required guarantees, and those that the workload can test.
 * @param revealed revelations of simulated replicas
 * @throws ContradictionError, with the seed, if the checkers contradict each other or the truth
 */
export function checkRun(
  history: History,
  given: Plan,
  revealed?: readonly GroundTruthEvent[],
  { claimedOnly = false, only, catalog = builtIn, stalls = {}, deadline }: CheckRunOptions = {},
): Verdict {
  const groundTruth = knownTruth(history, revealed);
  const plan = withAllOptions(given, catalog);
  const target = catalog.target(plan.target);
  const workload = catalog.workload(plan.workload);
  const { checkable, claims, unchecked } = claimsOf(plan, groundTruth !== undefined, catalog);
  // Without a promised bound, none can be broken.
  const isLookedFor = (guarantee: Guarantee): boolean =>
    guarantee !== 'bounded-staleness' && workload.guarantees.includes(guarantee);
  const quorum = target.quorum?.(plan.options, plan.nodes.length);
  const faultKinds = [...new Set(plan.faults.map(({ kind }) => kind))];
  const counting = suspendClaims(
    claims,
    faultKinds.map((kind) => catalog.fault(kind)),
  );
  const promises = withCounterparts(withRequired(counting.claims, plan.required ?? []), checkable).filter(
    ({ guarantee }) => only === undefined || guarantee === only,
  );
  const options: PipelineOptions = {
    suspended: counting.suspended,
    claims: promises,
    guarantees: checkable.filter(
      (name) => isLookedFor(name) || [...claims, ...promises].some(({ guarantee }) => guarantee === name),
    ),
    whyUnsupported: (claim) => whyUnsupported(claim, plan, catalog),
    checkers: checkersAllowingForLag(history, plan, catalog, stalls),
    model: workload.model,
    ...(workload.notCheckable !== undefined && { notCheckable: workload.notCheckable }),
    claimedOnly,
    deadline,
    sparing: claimedOnly && only === undefined,
    // The search for one failure does not need guarantees that hold.
    ownEvidence: only !== undefined,
    minEvidence: plan.minEvidence,
    maxAnomalies: MAX_ANOMALIES,
    faultKinds,
    ...(groundTruth && { groundTruth }),
    ...(quorum && { quorum: { ...quorum, random: stream(plan.seed, 'predicted staleness').unit } }),
  };
  try {
    const verdict = {
      ...checkClaims(history, withOperationalClaims(options, plan, only)),
      ...(unchecked.length > 0 && { unchecked }),
    };
    return only === undefined ? withEvidence(verdict, history, plan, expectedOf(plan)) : verdict;
  } catch (error) {
    if (!(error instanceof ContradictionError)) throw error;
    throw new ContradictionError(`Seed ${plan.seed} (${plan.target}, ${plan.workload}): ${error.message}`);
  }
}
