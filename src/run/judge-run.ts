import type { Guarantee } from '../checkers/checker.js';
import { ContradictionError } from '../checkers/contradiction.js';
import { withCounterparts } from '../checkers/counterparts.js';
import type { DefinedChecker } from '../checkers/define-checker.js';
import { judgePromises, type JudgeOptions } from '../checkers/judge.js';
import { checkers } from '../checkers/registry.js';
import { knownTruth } from '../checkers/truth/known-truth.js';
import type { Verdict } from '../checkers/verdict.js';
import type { History } from '../history/operation.js';
import type { Revelation } from '../history/revelation.js';
import type { Fault } from '../nemesis/fault.js';
import type { Plan } from '../plan/plan.js';
import { stream } from '../plan/stream.js';
import { builtIn, type Catalogue } from './catalogue.js';
import { claimsOf, whyUnsupported } from './claims.js';
import { withAllOptions } from './draw-plan.js';
import { checkersAllowingForLag } from './quiescence.js';
import { withRequired } from './required-guarantees.js';
import type { Standstills } from './standstills.js';
import { suspendPromises } from './suspend-promises.js';

/** Guarantees that are judged by the final state and answers of replicas. */
const seenInTheEnd: readonly Guarantee[] = checkers.flatMap(({ guarantee, isAboutEnd }: DefinedChecker) =>
  isAboutEnd ? [guarantee] : [],
);

/** Maximum number of anomalies that a verdict contains for each guarantee: enough to see the pattern. */
const MAX_ANOMALIES = 20;

/** Minimum duration, in milliseconds, of a standstill after which a system may not recover within the run. */
const LONG_STANDSTILL_MS = 1_000;

/** Fault that stands for a machine that was too busy to run the nodes. It suspends promises about time. */
function busyMachine({ controller, nodes = {} }: Standstills): readonly Pick<Fault, 'kind' | 'mayBreak'>[] {
  const longestMs = Math.max(0, ...[controller, ...Object.values(nodes)].map((one) => one?.longestMs ?? 0));
  if (longestMs < LONG_STANDSTILL_MS) return [];
  const because = `the machine was too busy, and processes stood still for up to ${(longestMs / 1000).toFixed(1)} s`;
  return [{ kind: 'standstill', mayBreak: { guarantees: [...seenInTheEnd, 'liveness'], because } }];
}

/** Fault that stands for a limited capacity: at the end nodes may still work on messages that wait. */
function busyNodes({ capacity }: Plan): readonly Pick<Fault, 'kind' | 'mayBreak'>[] {
  if (capacity === undefined) return [];
  const because = `nodes process only ${capacity} messages per second, and others may still wait in the end`;
  return [{ kind: 'capacity', mayBreak: { guarantees: ['liveness'], because } }];
}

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
  const counting = suspendPromises(claims, [
    ...faultKinds.map((kind) => catalogue.fault(kind)),
    ...busyMachine(standstills),
    ...busyNodes(plan),
  ]);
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
    checkers: checkersAllowingForLag(history, plan, catalogue),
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
    return { ...judgePromises(history, options), ...(unchecked.length > 0 && { unchecked }) };
  } catch (error) {
    if (!(error instanceof ContradictionError)) throw error;
    throw new ContradictionError(`Seed ${plan.seed} (${plan.target}, ${plan.workload}): ${error.message}`);
  }
}
