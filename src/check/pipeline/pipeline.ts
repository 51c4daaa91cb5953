import {
  beforeDeadline,
  type Checker,
  type CheckResult,
  type CheckSettings,
  type Deadline,
  type Guarantee,
  NOT_LOOKED_FOR,
  operationsBeside,
  type ParameterValues,
} from '../../api/checker.js';
import {
  type Cause,
  type Claim,
  type FaultEvidence,
  type GuaranteeResult,
  outcomeOf,
  type Requirements,
  type SuspendedClaims,
  type Verdict,
} from '../../api/verdict.js';
import { positionOf, type Value } from '../../history/event.js';
import type { GroundTruthEvent } from '../../history/ground-truth.js';
import type { History } from '../../history/operation.js';
import { type EventInput, pair } from '../../history/pair.js';
import { type DataType, dataTypeNamed, dataTypeOf, whyUnrecognised } from '../data-types/data-types.js';
import {
  asIfFromZero,
  countsSeenFirst,
  type InitialValues,
  isReadBeforeWrites,
  valuesSeenFirst,
  withInitialCounts,
  zeroValueIn,
} from '../data-types/initial-values.js';
import { withIndependentKeys, withOwnLocks } from '../data-types/normalize.js';
import { requireCommitOrder } from '../ground-truth/commit-order.js';
import { requireTruth } from '../ground-truth/contradictions.js';
import { linearizableObject } from '../object/linearizable-object.js';
import type { ObjectOptions } from '../object/object-history.js';
import { registerOperations } from '../register/register-checker.js';
import { measureStaleness, type StalenessOptions } from '../staleness/measure-staleness.js';
import { availability } from '../system/availability.js';
import {
  askForInitial,
  askForKeys,
  askForLocks,
  askForNullReads,
  askForOrder,
  everywhere,
  hasNullReads,
  isToldByValue,
  type Means,
  meansFor,
  meansFrom,
  type NullReads,
  withEmptyReads,
  withoutNullReads,
} from './ambiguities.js';
import { alteredWrites, ownFailures } from './causes.js';
import { faultEvidence, withEvidence } from './evidence.js';
import {
  checkStronger,
  drawConclusions,
  latticeOf,
  requireConsistency,
  weakerThan,
  withCounterparts,
  withoutVariants,
} from './hierarchy.js';
import {
  checkerOf,
  checkers as builtInCheckers,
  checkersAbout,
  guaranteesNamed,
  isBuiltIn,
  isDetermined,
  parametersIn,
} from './registry.js';
import { checkInTime, fastestFirst, withdraw, withReadsTogether } from './run-checkers.js';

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
    if (options.groundTruth && checksRegisters(options))
      requireTruth(history, results, options.groundTruth, weakerThan);
    if (options.groundTruth) requireCommitOrder(history, results, options.groundTruth, weakerThan);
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
  return Object.fromEntries(found.map((operation) => [operation.index, positionOf(operation)]));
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

/** Known facts about a history, and the guarantees by which it is judged. */
export interface HistoryOptions
  extends
    ParameterValues,
    Pick<Requirements, 'minSuccess' | 'minRecovery' | 'minDuringFaults' | 'maxOutageMs'> {
  /** Guarantees or groups to check; one that does not apply to the data type is mapped to its counterpart. Default: all that such a history can show. */
  readonly guarantees?: readonly Guarantee[] | undefined;
  /** Name of the history's subject, one of `subjects`. Default: recognised by its operations. */
  readonly as?: string | undefined;
  /**
   * True if values are `[key value]`, as in Jepsen's independent tests; false if such pairs are values. Default: the
   * latter; the user is asked where the verdict depends on it.
   */
  readonly independent?: boolean | undefined;
  /** Initial value of every register or counter. Default: null, for counters 0. */
  readonly initial?: Value | undefined;
  /** True if registers initially held the value that their first read returned, even if no client wrote it. */
  readonly preloaded?: boolean | undefined;
  /**
   * Meaning of a read that answered null: the object was empty, or the result is unknown. Default: the former for registers;
   * for other objects the user is asked where the verdict depends on it.
   */
  readonly nullReads?: NullReads | undefined;
  /** Minimum number of chances to fail for a guarantee to count as kept. Default: 1. */
  readonly minEvidence?: number | undefined;
  /** Maximum number of anomalies kept for each guarantee; all are counted. Default: 20. */
  readonly maxAnomalies?: number | undefined;
  /** Time limit for all checkers together, from `deadlineIn`. Guarantees that are not decided by then are unknown. */
  readonly deadline?: Deadline | undefined;
}

/** A judged history. */
export interface CheckedHistory {
  readonly verdict: Verdict;
  /** The history as it was judged, with its operations converted to splitbrain's own. */
  readonly history: History;
}

/**
 * Judges a history without any promises, wherever it comes from. It recognises the history's subject, and judges it by
 * all guarantees that such a history can show, or by those that were requested.
 * @throws UnknownNameError when there is no subject or guarantee of the name given
 * @throws AmbiguousHistoryError when the verdict depends on a fact that only the user can know
 * @throws HistoryError when an operation does not have the form that its name requires
 */
export function checkHistory(given: History, requested: HistoryOptions = {}): CheckedHistory {
  const options = { ...requested, guarantees: requested.guarantees && guaranteesNamed(requested.guarantees) };
  const { independent } = options;
  const checked = checkDataType((independent && withIndependentKeys(given)) || given, options);
  if (checked.verdict.valid !== false || independent !== undefined) return checked;
  const keyed = withIndependentKeys(given);
  if (!keyed || !dataTypeOf(keyed)) return checked;
  const { valid } = checkDataType(keyed, options).verdict;
  if (valid === false) return checked;
  throw askForKeys(valid);
}

/**
 * Detects the data type of a history. Transactions with at most one write each are checked as operations on plain registers, unless a
 * requested guarantee, such as an isolation level, is defined only for transactions.
 */
function dataTypeFor(history: History, { guarantees = [] }: HistoryOptions): DataType | undefined {
  const detected = dataTypeOf(history);
  if (detected?.name !== 'long-fork') return detected;
  const transactional = dataTypeNamed('rw-register');
  const isRequested = ({ guarantee, dataTypes: about }: Checker): boolean =>
    guarantees.includes(guarantee) && about?.includes('register') === false;
  return checkersAbout(transactional, history).some(isRequested) ? transactional : detected;
}

function checkDataType(given: History, options: HistoryOptions): CheckedHistory {
  const dataType = options.as === undefined ? dataTypeFor(given, options) : dataTypeNamed(options.as);
  if (!dataType) return { history: given, verdict: unknown(given, options, whyUnrecognised(given)) };
  const { name, title } = dataType;
  const history = dataType.prepare?.(given) ?? given;
  const verdict = checkReads(dataType, history, options);
  return { history, verdict: { ...verdict, dataType: { name, title }, operations: countOutcomes(history) } };
}

/**
 * Judges a history whose reads may have answered null: the object was empty, or the client lost the answer.
 * @throws AmbiguousHistoryError when the verdict depends on which of the two is true
 */
function checkReads(dataType: DataType, history: History, options: HistoryOptions): Verdict {
  const { nullReads } = options;
  if (nullReads === 'unknown') return checkAs(dataType, withoutNullReads(history), options);
  if (!hasNullReads(dataType, history)) return checkAs(dataType, history, options);
  const asEmpty = (): Verdict => checkAs(dataType, withEmptyReads(dataType, history), options);
  if (nullReads === 'value') return asEmpty();
  const certain = checkAs(dataType, withoutNullReads(history), options);
  if (certain.valid === false) return certain;
  const verdict = asEmpty();
  if (verdict.valid !== false) return verdict;
  throw askForNullReads(certain.valid);
}

function checkAs(dataType: DataType, history: History, options: HistoryOptions): Verdict {
  if (dataType.name === 'queue' && options.as === undefined) return checkQueue(dataType, history, options);
  if (dataType.name === 'lock' && options.independent === undefined)
    return checkLocks(dataType, history, options);
  const isCounter = dataType.name === 'counter';
  const asItIs = (): Verdict => checkBy(meansFor(dataType, history), options);
  if (!isCounter && !holdsValues(dataType)) return asItIs();
  const holding = (values: InitialValues): Verdict =>
    isCounter
      ? withInitialCounts(checkBy(meansFor(dataType, asIfFromZero(history, values)), options), values)
      : checkBy(meansFrom(values, dataType, history), options);
  const { preloaded } = options;
  const isInferred = dataType.name === 'rw-register' && options.initial === undefined && !preloaded;
  const initial = isInferred ? zeroValueIn(history) : options.initial;
  if (initial !== undefined && initial !== null) return holding(everywhere(initial, history));
  const seenFirst = (): InitialValues =>
    isCounter
      ? countsSeenFirst(history)
      : valuesSeenFirst(history, isToldByValue(dataType, history) ? 'begun' : 'ended');
  if (preloaded) return holding(seenFirst());
  const verdict = asItIs();
  if (verdict.valid !== false || initial === null) return verdict;
  const seen = seenFirst();
  // Weak isolation levels allow any stale read, so garbage could always be explained as an initial value.
  if (seen.size === 0 || (isInferred && !isReadBeforeWrites(history, seen))) return verdict;
  // No client wrote the first value read. The system may have invented it, or held it before the history began.
  const lenient = holding(seen);
  // A violation in both cases does not depend on the unknown initial value. For counters there is no other hint at
  // which case is true.
  if (lenient.valid === false) return isCounter ? verdict : heldInBoth(lenient, verdict);
  throw askForInitial(seen, lenient.valid, isCounter ? 'counter' : 'register');
}

/** Returns the verdict without claims that depend on what registers held at first. */
function heldInBoth(verdict: Verdict, other: Verdict): Verdict {
  const broken = new Set(
    other.results.filter(({ holds }) => holds === false).map((result) => result.guarantee),
  );
  const why = 'It holds only if the first value that was read had been there from the start.';
  return withdraw(verdict, ({ guarantee }) => broken.has(guarantee), why);
}

/** Returns whether a subject has registers, which may hold a value before any client writes. */
const holdsValues = ({ name, checkedAs = name }: DataType): boolean =>
  ['register', 'cas-register', 'read-modify-write', 'rw-register'].includes(checkedAs);

/**
 * Judges a history of queues. Not every queue promises an order, so if only the order is violated, the user is asked.
 */
function checkQueue(dataType: DataType, history: History, options: HistoryOptions): Verdict {
  const verdict = checkBy(meansFor(dataType, history), options);
  if (verdict.valid !== false) return verdict;
  const unordered = checkBy(meansFor(dataTypeNamed('unordered-queue'), history), options);
  if (unordered.valid === false) return verdict;
  throw askForOrder(unordered.valid);
}

/** Judges a history of locks. If they may have names that only one process gives, the user is asked. */
function checkLocks(dataType: DataType, history: History, options: HistoryOptions): Verdict {
  const verdict = checkBy(meansFor(dataType, history), options);
  const named = verdict.valid === false ? withOwnLocks(history) : undefined;
  if (!named) return verdict;
  const { valid } = checkBy(meansFor(dataType, named), options);
  if (valid === false) return verdict;
  throw askForLocks(valid);
}

/** Number of operations from which on a guarantee that follows from another one is not looked for again. */
const MANY_OPERATIONS = 100_000;

function checkBy({ history, model, nullReads, guarantees }: Means, options: HistoryOptions): Verdict {
  const { guarantees: asked } = options;
  const demanded = asked ?? guarantees.filter((guarantee) => isDetermined(guarantee, options));
  const claims = withCounterparts(
    demanded.map((guarantee) => ({ guarantee, because: 'asked for', ...parametersIn(options) })),
    guarantees,
  );
  const found = checkClaims(history, {
    claims,
    guarantees: claims.map(({ guarantee }) => guarantee).filter((name) => guarantees.includes(name)),
    whyUnsupported: () =>
      'It does not apply to the data type of this history. Omit --require to check every guarantee that does.',
    model,
    ...(nullReads && { objects: { nullReads } }),
    asked: true,
    sparing: history.operations.length > MANY_OPERATIONS,
    minEvidence: options.minEvidence ?? 1,
    maxAnomalies: options.maxAnomalies ?? 20,
    deadline: options.deadline,
  });
  const verdict = model === undefined ? withReadsTogether(found, history, options.deadline) : found;
  return asked ? verdict : withoutIdle(verdict);
}

/** Removes guarantees that the history had no chance to show, because the user did not ask for each of them. */
function withoutIdle(verdict: Verdict): Verdict {
  const results = verdict.results.filter(
    ({ holds, evidence, timedOut }) => holds !== 'unknown' || evidence.checked > 0 || timedOut,
  );
  const isUnclear = results.every(({ holds }) => holds === 'unknown');
  const causes = verdict.causes.filter(
    (cause) =>
      cause.valid === false ||
      cause.kind === 'altered-write' ||
      ((verdict.valid === false || isUnclear || cause.kind !== 'too-little-evidence') &&
        'guarantee' in cause &&
        results.some(({ guarantee }) => guarantee === cause.guarantee)),
  );
  if (results.length === 0) causes.push(nothingChecked('Nothing in it could have been seen to fail.'));
  return { ...verdict, results, ...outcomeOf(causes) };
}

/** Returns the verdict on a history that cannot be judged. */
function unknown(history: History, { guarantees = [] }: HistoryOptions, why: string): Verdict {
  const verdict = checkClaims(history, {
    claims: guarantees.map((guarantee) => ({ guarantee, because: 'asked for' })),
    guarantees: [],
    whyUnsupported: () => 'The data type of the history has no checkers.',
    asked: true,
    minEvidence: 1,
    maxAnomalies: 0,
  });
  const others = verdict.causes.filter(({ kind }) => kind !== 'nothing-checked');
  return { ...verdict, ...outcomeOf([nothingChecked(why), ...others]) };
}

/** A history, or its events. */
export type Checked = History | readonly EventInput[];

/**
 * Returns a history as it is, and joins events to one.
 * @throws HistoryError when events do not fit together
 */
export const historyOf = (given: Checked): History => ('operations' in given ? given : pair(given));

/** Options of `checkHistory`, and a project's own checkers. */
export interface OwnHistoryOptions extends HistoryOptions {
  /** All checkers, including the project's own. */
  readonly checkers?: readonly Checker[] | undefined;
}

/**
 * Judges a history like `checkHistory`, and also by a project's own checkers: by those that were requested, or by all
 * that know every operation of the history.
 * @throws CheckerError when one of these throws or gives an invalid answer; otherwise as `checkHistory`
 */
export function checkWithOwn(
  given: History,
  { checkers = [], ...options }: OwnHistoryOptions,
): CheckedHistory {
  const { guarantees } = options;
  const own = checkers.filter(
    ({ guarantee }) => !isBuiltIn(guarantee) && (guarantees?.includes(guarantee) ?? true),
  );
  const { history, verdict } = checkBeside(
    own,
    given,
    options,
    (checker) => guarantees !== undefined || hasChances(checker, given, options),
  );
  return { history, verdict: withRequirements(verdict, history, options) };
}

/** Options for `judge`. */
export interface CheckOptions extends HistoryOptions {
  /** Checkers of your own, made with `defineChecker`; the history is judged by each of them, too. */
  readonly checkers?: readonly Checker[] | undefined;
}

/**
 * Judges a history, or its events, like `splitbrain check`: by all guarantees that it can show, or by those that were requested, and by
 * the given checkers.
 * @throws CheckerError when a given checker throws or gives an invalid answer; otherwise as `checkHistory`
 */
export function check(given: Checked, { checkers = [], ...options }: CheckOptions = {}): Verdict {
  const own = checkers.filter(({ guarantee }) => !isBuiltIn(guarantee));
  const { history, verdict } = checkBeside(own, historyOf(given), options);
  return withRequirements(verdict, history, options);
}

/** Adds to the verdict on a history without a plan what holds for every data type: a required availability, and the evidence. */
export function withRequirements(verdict: Verdict, history: History, options: HistoryOptions): Verdict {
  const { guarantee } = availability;
  const { minAvailability } = options;
  if (minAvailability === undefined || verdict.results.some((result) => result.guarantee === guarantee)) {
    return withEvidence(verdict, history, options);
  }
  const available = checkClaims(history, {
    claims: [{ guarantee, because: 'asked for', minAvailability }],
    guarantees: [guarantee],
    asked: true,
    minEvidence: 1,
    maxAnomalies: 1,
  });
  return withEvidence(joinVerdicts(verdict, available), history, options);
}

/**
 * Judges a history by the guarantees of splitbrain, and then by a project's own checkers, whose speed is unknown.
 * @param applies returns whether one of the project's checkers is used
 */
function checkBeside(
  candidates: readonly Checker[],
  given: History,
  options: HistoryOptions,
  applies: (checker: Checker) => boolean = () => true,
): CheckedHistory {
  if (candidates.length === 0) return checkHistory(given, options);
  const guarantees =
    options.guarantees && guaranteesNamed(options.guarantees, [...builtInCheckers, ...candidates]);
  const others = guarantees?.filter(isBuiltIn);
  if (others?.length === 0) return { history: given, verdict: verdictOf(given, candidates, options) };
  const checked = checkHistory(given, { ...options, guarantees: others });
  const own = candidates.filter(applies);
  if (own.length === 0) return checked;
  const verdict = verdictOf(given, own, options);
  // If splitbrain does not recognise the history, and was not asked about it, this does not make the verdict uncertain.
  if (!others && checked.verdict.results.length === 0) return { history: given, verdict };
  return { ...checked, verdict: joinVerdicts(checked.verdict, verdict) };
}

function verdictOf(
  history: History,
  checkers: readonly Checker[],
  { minEvidence = 1, maxAnomalies = 20, deadline }: HistoryOptions,
): Verdict {
  const guarantees = checkers.map(({ guarantee }) => guarantee);
  return checkClaims(history, {
    claims: guarantees.map((guarantee) => ({ guarantee, because: 'asked for' })),
    guarantees,
    checkers,
    asked: true,
    minEvidence,
    maxAnomalies,
    deadline,
  });
}

/** Returns whether a checker lists all operations of a history, and finds anything to judge. */
function hasChances(checker: Checker, history: History, { deadline }: HistoryOptions): boolean {
  if (!checker.operations || operationsBeside(checker.operations, history).length > 0) return false;
  const { evidence, timedOut = false } = checkInTime(checker, history, {
    minEvidence: 1,
    maxAnomalies: 1,
    deadline,
  });
  return timedOut || evidence.checked > 0;
}

/** Combines the verdicts on one history by different guarantees. All other fields come from the first. */
export function joinVerdicts(first: Verdict, second: Verdict): Verdict {
  // Crashes and protocol violations are causes of both verdicts.
  const causes = new Map([...first.causes, ...second.causes].map((cause) => [JSON.stringify(cause), cause]));
  const results = [...first.results, ...second.results];
  const staleness = second.staleness ?? first.staleness;
  return {
    ...first,
    ...outcomeOf([...causes.values()]),
    results,
    ...((first.sourcePositions || second.sourcePositions) && {
      sourcePositions: { ...first.sourcePositions, ...second.sourcePositions },
    }),
    lattice: latticeOf(results),
    ...(staleness && { staleness }),
  };
}
