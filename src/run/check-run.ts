import {
  type Checker,
  ContradictionError,
  type Deadline,
  type Guarantee,
  type ParameterValues,
} from '../api/checker.js';
import { defaultFinalRounds, type Plan } from '../api/plan.js';
import { type Cause, type Claim, outcomeOf, type Verdict } from '../api/verdict.js';
import { stream } from '../base/random.js';
import { usableGroundTruth } from '../check/ground-truth/cross-check.js';
import { AmbiguousHistoryError } from '../check/pipeline/ambiguities.js';
import { type PlanExpectations, withEvidence } from '../check/pipeline/evidence.js';
import { withCounterparts } from '../check/pipeline/hierarchy.js';
import { checkClaims, checkHistory } from '../check/pipeline/pipeline.js';
import { checkers, isBuiltIn, parametersIn } from '../check/pipeline/registry.js';
import type { PipelineOptions } from '../check/pipeline/run-checkers.js';
import { HistoryError } from '../history/event.js';
import type { GroundTruthEvent } from '../history/ground-truth.js';
import type { History } from '../history/operation.js';
import { pair } from '../history/pair.js';
import type { Catalog } from './catalog.js';
import { claimsOf, suspendClaims, whyUnsupported, withRequired } from './claims.js';
import { firstFinalProcess } from './controller/session.js';
import { simulate, type SimulatedRun } from './controller/simulate.js';
import { startTimeout } from './deadline.js';
import { withAllOptions } from './draw-plan.js';
import { checkersAllowingForLag } from './quiescence.js';
import type { Stalls } from './stalls.js';
import { missingDefinitions, unloadedNotice } from './trust.js';

/** Maximum number of anomalies that a verdict contains for each guarantee: enough to see the pattern. */
const MAX_ANOMALIES = 20;

export interface CheckRunOptions extends Pick<PipelineOptions, 'claimedOnly' | 'deadline'> {
  /** The only promise to judge, when a known failure is looked for. */
  readonly only?: Guarantee;
  /** Catalogue of the plan's target, workload and faults; default: that of splitbrain. */
  readonly catalog: Catalog;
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
  revealed: readonly GroundTruthEvent[] | undefined,
  { claimedOnly = false, only, catalog, stalls = {}, deadline }: CheckRunOptions,
): Verdict {
  const groundTruth = usableGroundTruth(history, revealed);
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
    skipImplied: claimedOnly && only === undefined,
    // The search for one failure does not need guarantees that hold.
    directEvidenceOnly: only !== undefined,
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

/** Returns what a complete run of a plan does. Conditional operations do not count, because they may rightly be skipped. */
export function expectedOf(plan: Plan): PlanExpectations {
  const { clients, keys, final = defaultFinalRounds } = plan;
  let operations = 0;
  for (const client of clients) for (const { ifFound } of client.operations) if (!ifFound) operations++;
  return {
    operations,
    firstFinalProcess: firstFinalProcess(plan),
    hasFinalReads: final.some(({ each }) => each === 'node' || keys.length > 0),
  };
}

/**
 * Adds the guarantees for which a plan's minimum availability and log patterns stand. Every workload can check them, and
 * no fault suspends them.
 * @param only the only guarantee to check; undefined for all
 */
export function withOperationalClaims(
  options: PipelineOptions,
  { minAvailability, failOnLog = [] }: Plan,
  only: Guarantee | undefined,
): PipelineOptions {
  const required = { because: 'this run requires it', required: true } as const;
  const claims: Claim[] = [
    ...(minAvailability === undefined ? [] : [{ guarantee: 'availability', minAvailability, ...required }]),
    ...(failOnLog.length === 0 ? [] : [{ guarantee: 'clean-logs', ...required }]),
  ].filter(({ guarantee }) => only === undefined || guarantee === only);
  if (claims.length === 0) return options;
  return {
    ...options,
    claims: [...claims, ...options.claims],
    guarantees: [...options.guarantees, ...claims.map(({ guarantee }) => guarantee)],
  };
}

/** Result of a plan that was simulated and judged in memory. */
export interface CheckedSimulation {
  readonly run: SimulatedRun;
  readonly history: History;
  readonly verdict: Verdict;
}

/** Options for checking a simulated run. */
export interface SimulatedCheckOptions extends Pick<CheckRunOptions, 'claimedOnly' | 'catalog'> {
  /** Time limit for the checkers, in milliseconds from the end of the simulation; absent for no limit. */
  readonly checkTimeoutMs?: number | undefined;
}

/**
 * Simulates a plan, judges its history, and compares the verdict with the truth of the simulation.
 * @throws ContradictionError, with the seed, if a checker contradicts another or the truth
 * @throws Error, with the seed, if the target or the harness itself fails; the reason is its cause
 */
export async function checkSimulated(
  plan: Plan,
  { checkTimeoutMs, ...options }: SimulatedCheckOptions,
): Promise<CheckedSimulation> {
  const { catalog } = options;
  try {
    const target = catalog.target(plan.target);
    const run = await simulate(withAllOptions(plan, catalog), target, { faults: catalog });
    const history = pair(run.events);
    const deadline = startTimeout(checkTimeoutMs);
    return { run, history, verdict: checkRun(history, plan, run.groundTruth, { ...options, deadline }) };
  } catch (cause) {
    if (cause instanceof ContradictionError) throw cause;
    throw new Error(`The run of seed ${plan.seed} failed: ${(cause as Error).message}`, { cause });
  }
}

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
    checkers.some(({ guarantee, needsQuiescence }: Checker) => guarantee === name && !needsQuiescence);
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
