import { type Cause, outcomeOf } from '../../api/cause.js';
import {
  beforeDeadline,
  type Checker,
  type CheckResult,
  type CheckSettings,
  type Deadline,
  type Guarantee,
  NOT_LOOKED_FOR,
} from '../../api/checker.js';
import type { Claim, FaultEvidence, GuaranteeResult, SuspendedClaims, Verdict } from '../../api/verdict.js';
import type { GroundTruthEvent } from '../../history/ground-truth.js';
import type { History } from '../../history/operation.js';
import { placeOf } from '../../history/source-place.js';
import { checkInTime, fastestFirst } from '../core/deadline.js';
import { requireCommitOrder } from '../ground-truth/commit-order.js';
import { requireTruth } from '../ground-truth/contradictions.js';
import { linearizableObject } from '../object/linearizable-object.js';
import type { ObjectOptions } from '../object/object-history.js';
import { alteredWrites } from '../register/altered-writes.js';
import { registerOperations } from '../register/define-register-checker.js';
import { measureStaleness, type StalenessOptions } from '../staleness/measure-staleness.js';
import { checkStronger } from './check-stronger.js';
import { drawConclusions } from './draw-conclusions.js';
import { faultEvidence } from './fault-evidence.js';
import { latticeOf, requireConsistency, weakerThan } from './lattice.js';
import { ownFailures } from './own-failures.js';
import { checkerOf, checkers as builtInCheckers, parametersIn } from './registry.js';
import { withoutVariants } from './variants.js';

/** Options for judging a history. */
export interface PipelineOptions {
  /** Guarantees that the target promises. */
  readonly claims: readonly Claim[];
  /** Promises that do not count under the faults of this run; they are listed in the verdict. */
  readonly suspended?: readonly SuspendedClaims[];
  /** True if the guarantees were only requested, and not promised. */
  readonly asked?: boolean;
  /**
   * True to do only what the verdict needs: guarantees that were not promised are skipped, and staleness is not
   * measured.
   */
  readonly claimedOnly?: boolean;
  /**
   * True to save time: a guarantee that follows from one that holds, with enough evidence, is not looked for again, and staleness is
   * not measured where no read was stale.
   */
  readonly sparing?: boolean;
  /** Guarantees that the workload can test. */
  readonly guarantees: readonly Guarantee[];
  /** All checkers, in the order of the verdict. Default: those of splitbrain. */
  readonly checkers?: readonly Checker[];
  /** Name of the model of the history's objects, if they are not registers; it is used to judge linearizability. */
  readonly model?: string | undefined;
  /** Known facts about the objects; only with a model. */
  readonly objects?: ObjectOptions;
  /** The reason why the workload's history cannot be judged, as a sentence. */
  readonly notCheckable?: string;
  /** Explains why a claim that is not among `guarantees` cannot be checked, and what to do, in sentences. */
  readonly whyUnsupported?: (claim: Claim) => string;
  /** Minimum number of chances to fail for a guarantee to count as kept. */
  readonly minEvidence: number;
  /** True if these must be the guarantee's own chances. Then a stronger guarantee that was kept is no evidence. */
  readonly ownEvidence?: boolean;
  /** Maximum number of anomalies kept for each guarantee; all are counted. */
  readonly maxAnomalies: number;
  /** Kinds of planned faults. The evidence includes whether any operations were under way during each. */
  readonly faultKinds?: readonly string[];
  /** The target's quorums, from which the expected staleness of reads is predicted. */
  readonly quorum?: StalenessOptions['quorum'];
  /** Revelations of the replicas, in order; only for simulations. */
  readonly groundTruth?: readonly GroundTruthEvent[];
  /** Time limit for all checkers together. Guarantees that are not decided by then are unknown. */
  readonly deadline?: Deadline | undefined;
}

/**
 * Judges a history by every guarantee that the workload can test, promised or not, unless `promisedOnly` is set.
 * Violations of guarantees that were not promised do not make the verdict false.
 * @throws HistoryError when these checkers cannot judge the history
 * @throws ContradictionError when two checkers contradict each other or the facts known from a simulation
 */
export function checkClaims(given: History, options: PipelineOptions): Verdict {
  const { deadline } = options;
  // Checkers cache their indexes on the history, and one that is interrupted must not spoil those of a later check.
  const history = deadline ? { ...given } : given;
  const {
    claims,
    guarantees,
    faultKinds = [],
    suspended = [],
    asked = false,
    claimedOnly = false,
    checkers = builtInCheckers,
  } = options;
  const claimed = claims.map(({ guarantee }) => guarantee);
  // A claim without a checker is listed, too, as unsupported.
  const wanted = [...new Set([...checkers.map(({ guarantee }) => guarantee), ...claimed])].filter(
    (guarantee) => claimed.includes(guarantee) || (!claimedOnly && guarantees.includes(guarantee)),
  );
  const checked = checkedInOrder(history, wanted, options);
  const results = concluded(history, checked, options);
  requireConsistency(results);
  beforeDeadline(deadline, () => {
    if (options.groundTruth && checksRegisters(options)) requireTruth(history, results, options.groundTruth);
    if (options.groundTruth) requireCommitOrder(history, results, options.groundTruth);
  });

  const faults = faultEvidence(history, faultKinds);
  const isFresh =
    options.sparing &&
    results.some(({ guarantee, holds }) => guarantee === 'linearizability' && holds === true);
  const staleness =
    claimedOnly || isFresh ? undefined : beforeDeadline(deadline, () => stalenessOf(history, options));
  const judged = results.filter(({ claim }) => claim);
  const broken = judged.filter(({ holds }) => holds === false);
  const told = withoutVariants(broken.map(({ guarantee }) => guarantee));
  const doubts = [
    ...(claims.length > 0 || asked
      ? doubtsAbout(judged, options)
      : [nothingChecked(options.notCheckable ?? whyNoClaim(suspended))]),
    ...unmetFaults(faults, faultKinds),
    ...alteredWrites(history),
  ];
  return {
    version: 1,
    ...outcomeOf([
      ...ownFailures(history),
      ...broken.filter(({ guarantee }) => told.includes(guarantee)).map((one) => breach(one, asked)),
      ...doubts,
    ]),
    ...(asked && { asked }),
    ...(suspended.length > 0 && { suspended }),
    results,
    ...(asked && { sourcePositions: placesOf(history, results) }),
    lattice: latticeOf(results),
    ...(staleness && { staleness }),
    operations: countOutcomes(history),
    faults,
  };
}

/** Returns the places of the operations that anomalies name, by index. */
function placesOf(
  { operations }: History,
  results: readonly GuaranteeResult[],
): Verdict['sourcePositions'] & {} {
  const named = new Set(
    results.flatMap(({ anomalies }) => anomalies.flatMap((anomaly) => anomaly.operations)),
  );
  if (named.size === 0) return {};
  const found = operations.filter(({ index }) => named.has(index));
  return Object.fromEntries(found.map((operation) => [operation.index, placeOf(operation)]));
}

/**
 * Checks guarantees. With `sparing` the strongest come first, and those that follow from one that holds are left open, and
 * concluded later.
 */
function checkedInOrder(
  history: History,
  wanted: readonly Guarantee[],
  options: PipelineOptions,
): readonly GuaranteeResult[] {
  const found = new Map<Guarantee, GuaranteeResult>();
  const implied = new Set<Guarantee>();
  const { sparing, deadline, model } = options;
  const order = sparing
    ? wanted.toSorted((a, b) => weakerThan(b).size - weakerThan(a).size)
    : deadline
      ? fastestFirst(wanted, model)
      : wanted;
  for (const guarantee of order) {
    const claim = options.claims.find((candidate) => candidate.guarantee === guarantee);
    if (implied.has(guarantee) && options.guarantees.includes(guarantee)) {
      found.set(guarantee, { ...notChecked(guarantee), ...(claim && { claim }) });
      continue;
    }
    const result = judgement(history, guarantee, options);
    found.set(guarantee, result);
    if (sparing && result.holds === true) for (const weaker of weakerThan(guarantee)) implied.add(weaker);
  }
  return wanted.map((guarantee) => found.get(guarantee) as GuaranteeResult);
}

/** Returns the result for a guarantee that follows from another one. */
const notChecked = (guarantee: Guarantee): CheckResult => ({
  guarantee,
  holds: 'unknown',
  anomalies: [],
  anomalyCount: 0,
  evidence: { checked: 0, what: '' },
});

function judgement(history: History, guarantee: Guarantee, options: PipelineOptions): GuaranteeResult {
  const { claims, guarantees } = options;
  const claim = claims.find((candidate) => candidate.guarantee === guarantee);
  const result = guarantees.includes(guarantee)
    ? checkInTime(checkerIn(options, guarantee), history, settings(claim, options))
    : notShown(guarantee, claim && options.whyUnsupported?.(claim));
  return claim ? { ...result, claim } : result;
}

/**
 * Decides guarantees that follow from others. If a promise is still open, stronger guarantees that were not requested
 * are checked as well.
 */
function concluded(
  history: History,
  checked: readonly GuaranteeResult[],
  options: PipelineOptions,
): readonly GuaranteeResult[] {
  const results = drawConclusions(checked, options);
  if (options.ownEvidence) return results;
  const open = results.filter(
    ({ claim, holds, evidence }) => claim && holds === 'unknown' && evidence.what !== NOT_LOOKED_FOR,
  );
  const stronger = checkStronger(
    open.map(({ guarantee }) => guarantee),
    results,
    (guarantee) => checkInTime(checkerIn(options, guarantee), history, settings(undefined, options)),
  );
  if (stronger.length === 0) return results;
  return drawConclusions<GuaranteeResult>([...checked, ...stronger], options).slice(0, checked.length);
}

/** Returns the checker of a guarantee, for registers or for the objects of a model. */
export function checkerFor(
  guarantee: Guarantee,
  model: string | undefined,
  objects?: ObjectOptions,
  checkers?: readonly Checker[],
): Checker {
  const isByModel = guarantee === 'linearizability' && model !== undefined;
  return isByModel ? linearizableObject(model, objects) : checkerOf(guarantee, checkers);
}

const checkerIn = ({ model, objects, checkers }: PipelineOptions, guarantee: Guarantee): Checker =>
  checkerFor(guarantee, model, objects, checkers);

function checksRegisters(options: PipelineOptions): boolean {
  return options.guarantees.some((name) => checkerIn(options, name).operations === registerOperations);
}

/** Measures staleness only if registers are judged, because other workloads may write a value twice. */
function stalenessOf(history: History, options: PipelineOptions): Verdict['staleness'] {
  const { maxAnomalies, quorum } = options;
  if (!checksRegisters(options)) return undefined;
  return measureStaleness(history, { maxKeys: maxAnomalies, ...(quorum && { quorum }) });
}

function settings(
  claim: Claim | undefined,
  { minEvidence, maxAnomalies, groundTruth, deadline }: PipelineOptions,
): CheckSettings {
  return {
    minEvidence,
    maxAnomalies,
    ...(groundTruth && { groundTruth }),
    ...(deadline && { deadline }),
    ...parametersIn(claim ?? {}),
  };
}

/** Returns the result for a promise that this workload cannot test. */
function notShown(guarantee: Guarantee, why = 'The workload cannot show whether it holds.'): CheckResult {
  return {
    guarantee,
    holds: 'unknown',
    anomalies: [],
    anomalyCount: 0,
    evidence: { checked: 0, what: NOT_LOOKED_FOR },
    why,
  };
}

function breach({ guarantee, anomalyCount, claim: promise }: GuaranteeResult, asked: boolean): Cause {
  const text = `${guarantee} ${asked ? '' : `was ${claim(promise)}, but `}is violated (${anomalyCount} ${anomalyCount === 1 ? 'anomaly' : 'anomalies'}).`;
  return { kind: 'violation', valid: false, guarantee, text };
}

const claim = (claim: Claim | undefined): string => (claim?.required ? 'required' : 'promised');

function whyNoClaim(suspended: readonly SuspendedClaims[]): string {
  const reasons = [...new Set(suspended.map(({ because }) => because))];
  return reasons.length > 0
    ? `All promises are suspended, because ${reasons.join(', and because ')}.`
    : 'Nothing was promised, so nothing could be broken. What must hold all the same can be required (--require).';
}

/** Returns the cause of a verdict for which no guarantee was checked. */
export const nothingChecked = (text: string): Cause => ({ kind: 'nothing-checked', valid: 'unknown', text });

function doubtsAbout(checked: readonly GuaranteeResult[], { asked, minEvidence }: PipelineOptions): Cause[] {
  if (checked.length === 0)
    return [nothingChecked(`Nothing that was ${asked ? 'asked for' : 'promised'} could be judged.`)];
  return checked
    .filter(({ holds }) => holds === 'unknown')
    .map(({ guarantee, why, claim: promise, evidence, timedOut }) => {
      const isThin = evidence.checked < Math.max(1, minEvidence);
      return {
        kind:
          evidence.what === NOT_LOOKED_FOR
            ? 'unsupported'
            : timedOut
              ? 'timeout'
              : isThin
                ? 'too-little-evidence'
                : 'undecided',
        valid: 'unknown',
        guarantee,
        text: `${guarantee} ${asked ? '' : `was ${claim(promise)}, but `}could not be judged. ${why ?? ''}`.trimEnd(),
      };
    });
}

function unmetFaults(faults: readonly FaultEvidence[], planned: readonly string[]): Cause[] {
  return faults
    .filter(({ kind, operations }) => operations === 0 && planned.includes(kind))
    .map(({ kind, injected, failed }) => ({
      kind: 'unmet-fault',
      valid: 'unknown',
      fault: kind,
      text:
        injected === 0 && failed
          ? `Faults of kind ${kind} were planned, but none came to pass: ${failed.why.replace(/\.$/, '')}. Mend that, or run without them.`
          : `Faults of kind ${kind} were planned, but no operation met one.`,
    }));
}

/** Returns the number of operations with each outcome. */
export function countOutcomes({ operations }: History): Verdict['operations'] {
  const count = { ok: 0, fail: 0, info: 0 };
  for (const { type } of operations) count[type]++;
  return count;
}
