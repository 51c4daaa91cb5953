import { outcomeOf } from '../../api/cause.js';
import type { Checker, Deadline, Guarantee } from '../../api/checker.js';
import type { Requirements } from '../../api/requirements.js';
import type { Verdict } from '../../api/verdict.js';
import type { Value } from '../../history/event.js';
import type { History } from '../../history/operation.js';
import { withIndependentKeys } from '../core/independent-keys.js';
import { asIfFromZero, countsSeenFirst, withInitialCounts } from '../core/initial-counts.js';
import { everywhere, isToldByValue, type Means, meansFor, meansFrom } from '../core/means.js';
import { withOwnLocks } from '../data-types/named-locks.js';
import { dataTypeNamed, dataTypeOf, whyUnrecognised } from '../data-types/recognise.js';
import type { DataType } from '../data-types/subject.js';
import {
  type InitialValues,
  isReadBeforeWrites,
  valuesSeenFirst,
  zeroValueIn,
} from '../register/initial-values.js';
import { hasNullReads, type NullReads, withEmptyReads, withoutNullReads } from '../register/null-reads.js';
import { withReadsTogether } from '../register/read-together.js';
import { askForInitial, askForKeys, askForLocks, askForNullReads, askForOrder } from './ambiguous-history.js';
import { withCounterparts } from './counterparts.js';
import { checkClaims, countOutcomes, nothingChecked } from './judge.js';
import {
  checkersAbout,
  guaranteesNamed,
  isDetermined,
  parametersIn,
  type ParameterValues,
} from './registry.js';
import { withdraw } from './withdraw.js';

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
      'It does not apply to the data type of this history. Omit --guarantee to check every guarantee that does.',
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
