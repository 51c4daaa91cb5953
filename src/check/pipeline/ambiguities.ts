// Interprets a history that comes without a plan, and resolves what it leaves open.
//
// Such a history does not say whether pairs are keys with values, what null means, whether a queue is FIFO, how locks are
// named, or what objects contained initially. Options can settle each question. Otherwise the default interpretation is
// checked, and if it fails, so is the alternative. A failure is reported only if both fail. If they disagree, the user has
// to choose.

import {
  type Deadline,
  type Guarantee,
  type ParameterValues,
  unsupportedOperations,
} from '../../api/checker.js';
import type { Requirements, Verdict } from '../../api/verdict.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { type DataType, dataTypeNamed, detectDataType } from '../data-types/data-types.js';
import {
  forAllKeys,
  inferInitialCounts,
  inferInitialValues,
  type InitialValues,
  isReadBeforeWrites,
  withCountersFromZero,
  withInitialWrites,
  withNullAsInitial,
  zeroValueIn,
} from '../data-types/initial-values.js';
import { withIndependentKeys, withPerProcessLocks } from '../data-types/normalize.js';
import { objectModelNamed } from '../object/models.js';
import { uniqueValueRegisters } from '../register/registers.js';
import { checkersOfDataType } from './registry.js';
import { downgrade, type PipelineOptions } from './run-checkers.js';
import { type Evaluation, validityOf } from './verdict.js';

/** The guarantees to check on a history, and facts that the history does not contain. */
export interface HistoryOptions
  extends
    ParameterValues,
    Pick<Requirements, 'minSuccess' | 'minRecovery' | 'minDuringFaults' | 'maxOutageMs'> {
  /** Guarantees or groups, each mapped to its counterpart for the data type if necessary. Default: all that apply. */
  readonly guarantees?: readonly Guarantee[] | undefined;
  /** The name of the data type. Default: detected from the operations. */
  readonly as?: string | undefined;
  /** True if values are `[key value]` pairs, as in Jepsen's independent tests. False if each pair is one value. */
  readonly independent?: boolean | undefined;
  /** The initial value of every register or counter. Default: null for registers, 0 for counters. */
  readonly initial?: Value | undefined;
  /** True if each register initially contained the value that its first read returned. */
  readonly preloaded?: boolean | undefined;
  /** The meaning of a read that returned null: the object was empty (`value`), or the result was lost (`unknown`). */
  readonly nullReads?: 'value' | 'unknown' | undefined;
  /** The minimum `evidence.checked` for a guarantee to hold. Default: 1. */
  readonly minEvidence?: number | undefined;
  /** The maximum number of anomalies to keep per guarantee. All are counted. Default: 20. */
  readonly maxAnomalies?: number | undefined;
  /** The time limit for all checkers together, from `deadlineIn`. Guarantees not decided by then are unknown. */
  readonly deadline?: Deadline | undefined;
}

/** One way to read a history. */
export interface Interpretation {
  /** Undefined if the data type was not recognized. */
  readonly dataType: DataType | undefined;
  /** The history, normalized to the operations that the data type's checkers expect. */
  readonly history: History;
  readonly initialValues?: InitialValues;
}

/** Detects the data type of a history, unless `options.as` names it, and normalizes the history. */
export function interpret(history: History, options: HistoryOptions): Interpretation {
  const dataType = options.as === undefined ? chooseDataType(history, options) : dataTypeNamed(options.as);
  return { dataType, history: dataType?.prepare?.(history) ?? history };
}

/** Long-fork transactions are checked as plain registers, unless a requested guarantee exists only for transactions. */
function chooseDataType(history: History, { guarantees = [] }: HistoryOptions): DataType | undefined {
  const detected = detectDataType(history);
  if (detected?.name !== 'long-fork') return detected;
  const transactional = dataTypeNamed('rw-register');
  const needsTransactions = checkersOfDataType(transactional, history).some(
    ({ guarantee, dataTypes }) => guarantees.includes(guarantee) && dataTypes?.includes('register') === false,
  );
  return needsTransactions ? transactional : detected;
}

/** A possible answer to an ambiguity, and the verdict that it leads to. */
export interface Choice {
  /** The command-line arguments that select it, such as `--initial` and `0`. */
  readonly args: readonly string[];
  /** The assumption that it makes, as a clause. */
  readonly meaning: string;
  readonly valid: Verdict['valid'];
}

/** Thrown when the verdict depends on how a history is interpreted. */
export class AmbiguousHistoryError extends Error {
  override readonly name = 'AmbiguousHistoryError';
  readonly question: string;
  readonly choices: readonly Choice[];

  constructor(question: string, choices: readonly Choice[]) {
    const width = Math.max(...choices.map(({ args }) => args.join(' ').length));
    const lines = choices.map(
      ({ args, meaning, valid }) =>
        `\n  ${args.join(' ').padEnd(width)}  # ${meaning}: ${labels[`${valid}`]}`,
    );
    super(`${question} The verdict depends on the answer, so choose one:${lines.join('')}`);
    this.question = question;
    this.choices = choices;
  }
}

const labels = { true: 'PASS', false: 'FAIL', unknown: 'UNKNOWN' };

type Evaluate = (interpretation: Interpretation) => Evaluation;

/** Settles one question by evaluating one or both of its answers. */
type Resolver = (given: Interpretation, evaluate: Evaluate, options: HistoryOptions) => Evaluation;

/**
 * Evaluates the interpretation of a history that the options and the history itself support.
 * @param source the history before normalization
 * @throws AmbiguousHistoryError if the verdict depends on something that only the user knows
 */
export function resolveAmbiguities(
  source: History,
  detected: Interpretation,
  options: HistoryOptions,
  evaluate: Evaluate,
): Evaluation {
  // Each resolver evaluates its candidates through the resolvers after it.
  const resolvers = [
    keysResolver(source),
    resolveNullReads,
    resolveOrder,
    resolveLocks,
    resolveInitialValues,
  ];
  return resolvers.reduceRight<Evaluate>(
    (next, resolve) => (interpretation) => resolve(interpretation, next, options),
    evaluate,
  )(detected);
}

const fails = (evaluation: Evaluation): boolean => validityOf(evaluation) === false;

/** Throws unless the alternative to a failed interpretation fails, too. */
function requireFailure(
  alternative: Evaluation,
  question: string,
  lenient: Omit<Choice, 'valid'>,
  strict: Omit<Choice, 'valid'>,
): void {
  const valid = validityOf(alternative);
  if (valid === false) return;
  throw new AmbiguousHistoryError(question, [
    { ...lenient, valid },
    { ...strict, valid: false },
  ]);
}

function keysResolver(source: History): Resolver {
  return (given, evaluate, options) => {
    const evaluation = evaluate(given);
    const keyed = options.independent === undefined && fails(evaluation) && withIndependentKeys(source);
    if (keyed && detectDataType(keyed)) {
      requireFailure(
        evaluate(interpret(keyed, options)),
        'All values are pairs. Are they key-value pairs?',
        { args: ['--independent'], meaning: 'each key is a separate object' },
        { args: ['--no-independent'], meaning: 'there is one object, and each pair is one value' },
      );
    }
    return evaluation;
  };
}

/** The result of reading an empty object, by data type. Registers are absent, because null is one of their values. */
const emptyValues: Readonly<Record<string, Value>> = {
  counter: 0,
  set: [],
  comments: [],
  'append-log': [],
  bank: {},
};

const isNullRead = ({ f, type, output }: Operation): boolean =>
  type === 'ok' && output === null && ['read', 'get', 'multi-read'].includes(f);

const resolveNullReads: Resolver = (given, evaluate, { nullReads }) => {
  const { dataType, history } = given;
  if (!dataType) return evaluate(given);
  const evaluateWith = (operations: Operation[]) =>
    evaluate({ ...given, history: { ...history, operations } });
  const asUnknown = () => evaluateWith(history.operations.filter((operation) => !isNullRead(operation)));
  if (nullReads === 'unknown') return asUnknown();

  const output = emptyValues[dataType.name];
  if (output === undefined || !history.operations.some(isNullRead)) return evaluate(given);
  const asEmpty = () =>
    evaluateWith(history.operations.map((op) => (isNullRead(op) ? { ...op, output } : op)));
  if (nullReads === 'value') return asEmpty();

  const lenient = asUnknown();
  if (fails(lenient)) return lenient;
  const strict = asEmpty();
  if (fails(strict)) {
    requireFailure(
      lenient,
      'Some reads returned null after an update had been acknowledged. What does null mean?',
      { args: ['--null-reads', 'unknown'], meaning: 'the result of the read is unknown' },
      { args: ['--null-reads', 'value'], meaning: 'the object was empty' },
    );
  }
  return strict;
};

const resolveOrder: Resolver = (given, evaluate, options) => {
  const evaluation = evaluate(given);
  if (given.dataType?.name === 'queue' && options.as === undefined && fails(evaluation)) {
    requireFailure(
      evaluate({ ...given, dataType: dataTypeNamed('unordered-queue') }),
      'Items were dequeued in a different order than they were enqueued. Is that allowed?',
      { args: ['--as', 'unordered-queue'], meaning: 'any order' },
      { args: ['--as', 'queue'], meaning: 'first in, first out' },
    );
  }
  return evaluation;
};

const resolveLocks: Resolver = (given, evaluate, options) => {
  const evaluation = evaluate(given);
  const isOpen = given.dataType?.name === 'lock' && options.independent === undefined;
  const named = isOpen && fails(evaluation) && withPerProcessLocks(given.history);
  if (named) {
    requireFailure(
      evaluate({ ...given, history: named }),
      'Each process passes a different value to acquire. Is that value the name of a lock?',
      { args: ['--columns', 'key=value'], meaning: 'each name is a separate lock' },
      { args: ['--no-independent'], meaning: 'there is one lock' },
    );
  }
  return evaluation;
};

const hasInitialValues = ({ name, checkedAs = name }: DataType): boolean =>
  ['counter', 'register', 'cas-register', 'read-modify-write', 'rw-register'].includes(checkedAs);

const resolveInitialValues: Resolver = (given, evaluate, options) => {
  const { dataType, history } = given;
  if (!dataType || !hasInitialValues(dataType)) return evaluate(given);
  const isCounter = dataType.name === 'counter';
  const infersZero = dataType.name === 'rw-register' && options.initial === undefined && !options.preloaded;
  const initial = infersZero ? zeroValueIn(history) : options.initial;
  if (initial !== undefined && initial !== null) {
    return evaluate({ ...given, initialValues: forAllKeys(initial, history) });
  }
  const inferValues = (): InitialValues =>
    isCounter
      ? inferInitialCounts(history)
      : inferInitialValues(history, hasUniqueValues(dataType, history) ? 'invoked' : 'completed');
  if (options.preloaded) return evaluate({ ...given, initialValues: inferValues() });

  const strict = evaluate(given);
  if (initial === null || !fails(strict)) return strict;
  const initialValues = inferValues();
  // Weak isolation levels allow any stale read, so an initial value could explain any garbage.
  if (initialValues.size === 0 || (infersZero && !isReadBeforeWrites(history, initialValues))) return strict;

  // No client wrote the first value read. The system either invented it or stored it before the history began.
  const lenient = evaluate({ ...given, initialValues });
  requireFailure(lenient, ...initialValueQuestion(initialValues, isCounter));
  // For counters, nothing suggests that the lenient interpretation is the right one.
  if (isCounter) return strict;
  const violated = strict.results.filter(({ holds }) => holds === false).map(({ guarantee }) => guarantee);
  const why = 'It holds only if the first value read was the initial value.';
  return { ...lenient, results: downgrade(lenient.results, violated, why) };
};

function initialValueQuestion(values: InitialValues, isCounter: boolean) {
  const [[key, first] = [undefined, null]] = values;
  const value = formatJson(first);
  const object = isCounter ? 'counter' : 'register';
  const isUniform = [...values.values()].every((other) => formatJson(other) === value);
  return [
    `A read of ${key === undefined ? `the ${object}` : `${object} ${key}`} returned ${value} before any client ${isCounter ? 'had changed it' : 'wrote that value'}. Was that its initial value?`,
    isUniform
      ? { args: ['--initial', value], meaning: `the initial value was ${value}` }
      : { args: ['--preloaded'], meaning: 'the first read of each key returned its initial value' },
    { args: ['--initial', 'null'], meaning: `it was initially ${isCounter ? '0' : 'empty'}` },
  ] as const;
}

/** The history to give to the checkers, and the guarantees that they can check on it. */
export interface CheckPlan extends Pick<PipelineOptions, 'guarantees' | 'model' | 'objects'> {
  readonly history: History;
}

/** Chooses the checkers for a data type, and rewrites the history so that objects start empty, as checkers assume. */
export function planChecks(dataType: DataType, history: History, initialValues?: InitialValues): CheckPlan {
  if (initialValues) {
    if (dataType.name === 'counter')
      return planChecks(dataType, withCountersFromZero(history, initialValues));
    if (dataType.name === 'rw-register') return planChecks(dataType, { ...history, initialValues });
    const emptied = hasUniqueValues(dataType, history) && withNullAsInitial(history, initialValues);
    if (emptied) return planChecks(dataType, emptied);
    const written = withInitialWrites(
      history,
      initialValues,
      dataType.name === 'read-modify-write' ? 'swap' : 'write',
    );
    return { ...planSearch(dataType, written), objects: { nullReads: 'unknown' } };
  }
  const model =
    dataType.model !== undefined && supportsAll(dataType.model, history) ? dataType.model : undefined;
  if (model === undefined && isRegister(dataType) && !hasUniqueValues(dataType, history)) {
    return planSearch(dataType, history);
  }
  const guarantees = checkersOfDataType(dataType, history).map(({ guarantee }) => guarantee);
  return {
    history,
    model,
    guarantees: model === undefined ? guarantees : [...guarantees, 'linearizability'],
  };
}

/** If values repeat, a read does not identify its write, so only a search for a linearization is possible. */
function planSearch({ model }: DataType, history: History): CheckPlan {
  const hasMultiReads = history.operations.some(({ f }) => f === 'multi-read');
  return {
    history,
    guarantees: ['linearizability'],
    model: model ?? (hasMultiReads ? 'multi-register' : 'register'),
  };
}

function supportsAll(model: string, history: History): boolean {
  const supported = objectModelNamed(model).operations.flatMap(({ names }) => names);
  return unsupportedOperations(supported, history).length === 0;
}

const isRegister = ({ name, checkedAs = name }: DataType): boolean => checkedAs === 'register';

/** The checkers of transactions detect repeated values themselves. */
const hasUniqueValues = (dataType: DataType, history: History): boolean =>
  dataType.name === 'rw-register' || (isRegister(dataType) && uniqueValueRegisters(history) !== undefined);
