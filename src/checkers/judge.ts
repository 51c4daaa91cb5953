import type { History } from '../history/operation.js';
import type { Revelation } from '../history/revelation.js';
import { placeOf } from '../history/source-place.js';
import { alteredWrites } from './altered-writes.js';
import { type Cause, outcomeOf } from './cause.js';
import {
  beforeDeadline,
  type Checker,
  type CheckResult,
  type CheckSettings,
  type Deadline,
  type Guarantee,
  NOT_LOOKED_FOR,
} from './checker.js';
import { checkInTime, fastestFirst } from './deadline.js';
import { registerOperations } from './define-register-checker.js';
import { checkStronger } from './check-stronger.js';
import { drawConclusions } from './draw-conclusions.js';
import { faultEvidence } from './fault-evidence.js';
import { latticeOf, requireConsistency, weakerThan } from './lattice.js';
import { linearizableObject } from './objects/linearizable-object.js';
import type { ObjectOptions } from './objects/object-history.js';
import { checkerOf, checkers as builtInCheckers, parametersIn } from './registry.js';
import { ownFailures } from './own-failures.js';
import { measureStaleness, type StalenessOptions } from './staleness/measure-staleness.js';
import { requireCommitOrder } from './truth/commit-order.js';
import { requireTruth } from './truth/contradictions.js';
import { withoutVariants } from './variants.js';
import type { FaultEvidence, GuaranteePromise, Judgement, SuspendedPromises, Verdict } from './verdict.js';

/** Options for judging a history. */
export interface JudgeOptions {
  /** Guarantees that the target promises. */
  readonly promises: readonly GuaranteePromise[];
  /** Promises that do not count under the faults of this run; they are listed in the verdict. */
  readonly suspended?: readonly SuspendedPromises[];
  /** True if the guarantees were only requested, and not promised. */
  readonly asked?: boolean;
  /**
   * True to do only what the verdict needs: guarantees that were not promised are skipped, and staleness is not
   * measured.
   */
  readonly promisedOnly?: boolean;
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
  readonly notJudged?: string;
  /** Explains why a claim that is not among `guarantees` cannot be checked, and what to do, in sentences. */
  readonly whyUnsupported?: (claim: GuaranteePromise) => string;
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
  readonly truth?: readonly Revelation[];
  /** Time limit for all checkers together. Guarantees that are not decided by then are unknown. */
  readonly deadline?: Deadline | undefined;
}

/**
 * Judges a history by every guarantee that the workload can test, promised or not, unless `promisedOnly` is set.
 * Violations of guarantees that were not promised do not make the verdict false.
 * @throws HistoryError when these checkers cannot judge the history
 * @throws ContradictionError when two checkers contradict each other or the facts known from a simulation
 */
export function judgePromises(given: History, options: JudgeOptions): Verdict {
  const { deadline } = options;
  // Checkers cache their indexes on the history, and one that is interrupted must not spoil those of a later check.
  const history = deadline ? { ...given } : given;
  const {
    promises,
    guarantees,
    faultKinds = [],
    suspended = [],
    asked = false,
    promisedOnly = false,
    checkers = builtInCheckers,
  } = options;
  const claimed = promises.map(({ guarantee }) => guarantee);
  // A claim without a checker is listed, too, as unsupported.
  const wanted = [...new Set([...checkers.map(({ guarantee }) => guarantee), ...claimed])].filter(
    (guarantee) => claimed.includes(guarantee) || (!promisedOnly && guarantees.includes(guarantee)),
  );
  const checked = judgedInOrder(history, wanted, options);
  const judgements = concluded(history, checked, options);
  requireConsistency(judgements);
  beforeDeadline(deadline, () => {
    if (options.truth && judgesRegisters(options)) requireTruth(history, judgements, options.truth);
    if (options.truth) requireCommitOrder(history, judgements, options.truth);
  });

  const faults = faultEvidence(history, faultKinds);
  const isFresh =
    options.sparing &&
    judgements.some(({ guarantee, holds }) => guarantee === 'linearizability' && holds === true);
  const staleness =
    promisedOnly || isFresh ? undefined : beforeDeadline(deadline, () => stalenessOf(history, options));
  const judged = judgements.filter(({ promise }) => promise);
  const broken = judged.filter(({ holds }) => holds === false);
  const told = withoutVariants(broken.map(({ guarantee }) => guarantee));
  const doubts = [
    ...(promises.length > 0 || asked
      ? doubtsAbout(judged, options)
      : [nothingChecked(options.notJudged ?? whyNoPromise(suspended))]),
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
    judgements,
    ...(asked && { places: placesOf(history, judgements) }),
    lattice: latticeOf(judgements),
    ...(staleness && { staleness }),
    operations: countOutcomes(history),
    faults,
  };
}

/** Returns the places of the operations that anomalies name, by index. */
function placesOf({ operations }: History, judgements: readonly Judgement[]): Verdict['places'] & {} {
  const named = new Set(
    judgements.flatMap(({ anomalies }) => anomalies.flatMap((anomaly) => anomaly.operations)),
  );
  if (named.size === 0) return {};
  const found = operations.filter(({ index }) => named.has(index));
  return Object.fromEntries(found.map((operation) => [operation.index, placeOf(operation)]));
}

/**
 * Checks guarantees. With `sparing` the strongest come first, and those that follow from one that holds are left open, and
 * concluded later.
 */
function judgedInOrder(
  history: History,
  wanted: readonly Guarantee[],
  options: JudgeOptions,
): readonly Judgement[] {
  const found = new Map<Guarantee, Judgement>();
  const implied = new Set<Guarantee>();
  const { sparing, deadline, model } = options;
  const order = sparing
    ? wanted.toSorted((a, b) => weakerThan(b).size - weakerThan(a).size)
    : deadline
      ? fastestFirst(wanted, model)
      : wanted;
  for (const guarantee of order) {
    const promise = options.promises.find((candidate) => candidate.guarantee === guarantee);
    if (implied.has(guarantee) && options.guarantees.includes(guarantee)) {
      found.set(guarantee, { ...notChecked(guarantee), ...(promise && { promise }) });
      continue;
    }
    const result = judgement(history, guarantee, options);
    found.set(guarantee, result);
    if (sparing && result.holds === true) for (const weaker of weakerThan(guarantee)) implied.add(weaker);
  }
  return wanted.map((guarantee) => found.get(guarantee) as Judgement);
}

/** Returns the result for a guarantee that follows from another one. */
const notChecked = (guarantee: Guarantee): CheckResult => ({
  guarantee,
  holds: 'unknown',
  anomalies: [],
  anomalyCount: 0,
  evidence: { chances: 0, what: '' },
});

function judgement(history: History, guarantee: Guarantee, options: JudgeOptions): Judgement {
  const { promises, guarantees } = options;
  const promise = promises.find((candidate) => candidate.guarantee === guarantee);
  const result = guarantees.includes(guarantee)
    ? checkInTime(checkerIn(options, guarantee), history, settings(promise, options))
    : notShown(guarantee, promise && options.whyUnsupported?.(promise));
  return promise ? { ...result, promise } : result;
}

/**
 * Decides guarantees that follow from others. If a promise is still open, stronger guarantees that were not requested
 * are checked as well.
 */
function concluded(
  history: History,
  checked: readonly Judgement[],
  options: JudgeOptions,
): readonly Judgement[] {
  const judgements = drawConclusions(checked, options);
  if (options.ownEvidence) return judgements;
  const open = judgements.filter(
    ({ promise, holds, evidence }) => promise && holds === 'unknown' && evidence.what !== NOT_LOOKED_FOR,
  );
  const stronger = checkStronger(
    open.map(({ guarantee }) => guarantee),
    judgements,
    (guarantee) => checkInTime(checkerIn(options, guarantee), history, settings(undefined, options)),
  );
  if (stronger.length === 0) return judgements;
  return drawConclusions<Judgement>([...checked, ...stronger], options).slice(0, checked.length);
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

const checkerIn = ({ model, objects, checkers }: JudgeOptions, guarantee: Guarantee): Checker =>
  checkerFor(guarantee, model, objects, checkers);

function judgesRegisters(options: JudgeOptions): boolean {
  return options.guarantees.some((name) => checkerIn(options, name).operations === registerOperations);
}

/** Measures staleness only if registers are judged, because other workloads may write a value twice. */
function stalenessOf(history: History, options: JudgeOptions): Verdict['staleness'] {
  const { maxAnomalies, quorum } = options;
  if (!judgesRegisters(options)) return undefined;
  return measureStaleness(history, { maxKeys: maxAnomalies, ...(quorum && { quorum }) });
}

function settings(
  promise: GuaranteePromise | undefined,
  { minEvidence, maxAnomalies, truth, deadline }: JudgeOptions,
): CheckSettings {
  return {
    minEvidence,
    maxAnomalies,
    ...(truth && { truth }),
    ...(deadline && { deadline }),
    ...parametersIn(promise ?? {}),
  };
}

/** Returns the result for a promise that this workload cannot test. */
function notShown(guarantee: Guarantee, why = 'The workload cannot show whether it holds.'): CheckResult {
  return {
    guarantee,
    holds: 'unknown',
    anomalies: [],
    anomalyCount: 0,
    evidence: { chances: 0, what: NOT_LOOKED_FOR },
    why,
  };
}

function breach({ guarantee, anomalyCount, promise }: Judgement, asked: boolean): Cause {
  const text = `${guarantee} ${asked ? '' : `was ${claim(promise)}, but `}is violated (${anomalyCount} ${anomalyCount === 1 ? 'anomaly' : 'anomalies'}).`;
  return { kind: 'violation', valid: false, guarantee, text };
}

const claim = (promise: GuaranteePromise | undefined): string =>
  promise?.required ? 'required' : 'promised';

function whyNoPromise(suspended: readonly SuspendedPromises[]): string {
  const reasons = [...new Set(suspended.map(({ because }) => because))];
  return reasons.length > 0
    ? `All promises are suspended, because ${reasons.join(', and because ')}.`
    : 'Nothing was promised, so nothing could be broken. What must hold all the same can be required (--require).';
}

/** Returns the cause of a verdict for which no guarantee was checked. */
export const nothingChecked = (text: string): Cause => ({ kind: 'nothing-checked', valid: 'unknown', text });

function doubtsAbout(judged: readonly Judgement[], { asked, minEvidence }: JudgeOptions): Cause[] {
  if (judged.length === 0)
    return [nothingChecked(`Nothing that was ${asked ? 'asked for' : 'promised'} could be judged.`)];
  return judged
    .filter(({ holds }) => holds === 'unknown')
    .map(({ guarantee, why, promise, evidence, timedOut }) => {
      const isThin = evidence.chances < Math.max(1, minEvidence);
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
