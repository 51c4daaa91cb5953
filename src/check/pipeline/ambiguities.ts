import { type Guarantee, operationsBeside } from '../../api/checker.js';
import type { Verdict } from '../../api/verdict.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { keyOfStep, stepsOf } from '../../history/steps.js';
import { isFields } from '../core/values.js';
import type { DataType } from '../data-types/data-types.js';
import { asIfEmptyAtFirst, type InitialValues, withInitialWrites } from '../data-types/initial-values.js';
import { objectModelNamed } from '../object/models.js';
import { registersToldByValue } from '../register/registers.js';
import { checkersAbout } from './registry.js';

/** One interpretation of a history, and the verdict that it leads to. */
export interface Reading {
  /** The words that choose it on the command line, such as `--initial` and `0`. */
  readonly words: readonly string[];
  /** The assumption that it makes, as a clause. */
  readonly meaning: string;
  readonly valid: Verdict['valid'];
}

/** Thrown when a history has several interpretations, and the verdict depends on the choice. */
export class AmbiguousHistoryError extends Error {
  override readonly name = 'AmbiguousHistoryError';
  readonly question: string;
  readonly readings: readonly Reading[];

  constructor(question: string, readings: readonly Reading[]) {
    const width = Math.max(...readings.map(({ words }) => words.join(' ').length));
    const choices = readings.map(
      ({ words, meaning, valid }) =>
        `\n  ${words.join(' ').padEnd(width)}  # ${meaning}: ${answers[String(valid)]}`,
    );
    super(`${question} The verdict depends on it, so say which:${choices.join('')}`);
    this.question = question;
    this.readings = readings;
  }
}

const answers: Readonly<Record<string, string>> = {
  true: 'nothing is violated',
  false: 'violated',
  unknown: 'nothing is known to be violated',
};

/**
 * Returns an error that asks whether the first values read were in the registers from the start, before anyone wrote
 * them.
 * @param valid verdict if they were
 * @param object kind of the objects: `register` or `counter`
 */
export function askForInitial(
  seen: InitialValues,
  valid: Verdict['valid'],
  object: 'register' | 'counter',
): AmbiguousHistoryError {
  const [[key, first] = [undefined, null]] = seen;
  const value = formatJson(first);
  const isOne = [...seen.values()].every((one) => formatJson(one) === value);
  return new AmbiguousHistoryError(
    object === 'counter'
      ? `${key === undefined ? 'The counter' : `Counter ${key}`} was read as ${value} before anybody had changed it. Did it begin there?`
      : `${key === undefined ? 'The register' : `Register ${key}`} was read as ${value} before anybody wrote that. Did it hold it at first?`,
    [
      isOne
        ? { words: ['--initial', value], meaning: `it held ${value} at first`, valid }
        : { words: ['--preloaded'], meaning: 'they held at first what was read first', valid },
      {
        words: ['--initial', 'null'],
        meaning: `it held ${object === 'counter' ? '0' : 'nothing'}, so the value came from nowhere`,
        valid: false,
      },
    ],
  );
}

/**
 * Returns an error that asks whether a queue returns its items in the order in which they came.
 * @param valid verdict if it need not
 */
export function askForOrder(valid: Verdict['valid']): AmbiguousHistoryError {
  return new AmbiguousHistoryError('Items came out in another order than they were put in. May they?', [
    { words: ['--as', 'unordered-queue'], meaning: 'in any order', valid },
    { words: ['--as', 'queue'], meaning: 'first in, first out', valid: false },
  ]);
}

/**
 * Asks whether reads of a whole that answered null found it empty.
 * @param valid the verdict if they tell nothing
 */
export function askForNullReads(valid: Verdict['valid']): AmbiguousHistoryError {
  return new AmbiguousHistoryError(
    'Reads answered null after something had been acknowledged. What does null say?',
    [
      { words: ['--null-reads', 'unknown'], meaning: 'nobody knows what was read', valid },
      { words: ['--null-reads', 'value'], meaning: 'nothing was there', valid: false },
    ],
  );
}

/**
 * Asks whether values that are pairs consist of a key and its value.
 * @param valid the verdict if they do
 */
export function askForKeys(valid: Verdict['valid']): AmbiguousHistoryError {
  return new AmbiguousHistoryError('All values are pairs. Does each consist of a key and its value?', [
    { words: ['--independent'], meaning: 'each key is an object of its own', valid },
    { words: ['--no-independent'], meaning: 'there is one object, and each pair is one value', valid: false },
  ]);
}

/**
 * Asks whether the arguments of acquires name locks, where each process gives another.
 * @param valid the verdict if they do
 */
export function askForLocks(valid: Verdict['valid']): AmbiguousHistoryError {
  return new AmbiguousHistoryError(
    'Each process acquires with a value of its own. Is that the name of a lock?',
    [
      { words: ['--columns', 'key=value'], meaning: 'there is a lock for each name', valid },
      { words: ['--no-independent'], meaning: 'there is one lock', valid: false },
    ],
  );
}

/** Meaning of a read that answered null: `value`, the object was empty; `unknown`, the client may have lost the answer. */
export type NullReads = 'value' | 'unknown';

/** Results of reading an empty object, by subject. Registers are missing, because null is one of their values. */
const answersOfNothing: Readonly<Record<string, Value>> = {
  counter: 0,
  set: [],
  comments: [],
  'append-log': [],
  bank: {},
};

const isNullRead = ({ f, type, output }: Operation): boolean =>
  type === 'ok' && output === null && ['read', 'get', 'multi-read'].includes(f);

/** Returns whether a history has reads that answered null and whose meaning is unclear. */
export const hasNullReads = ({ name }: DataType, { operations }: History): boolean =>
  Object.hasOwn(answersOfNothing, name) && operations.some(isNullRead);

/** Returns the history with null replaced by the result of reading an empty object. */
export function withEmptyReads({ name }: DataType, history: History): History {
  const nothing = answersOfNothing[name] ?? null;
  return {
    ...history,
    operations: history.operations.map((operation) =>
      isNullRead(operation) ? { ...operation, output: nothing } : operation,
    ),
  };
}

/** Returns the history without reads that answered null. */
export const withoutNullReads = (history: History): History => ({
  ...history,
  operations: history.operations.filter((operation) => !isNullRead(operation)),
});

/** Returns the same initial value for every key of a history. */
export function everywhere(initial: Value, { operations }: History): InitialValues {
  const keys = operations.flatMap(({ f, key, input, output }): readonly (string | undefined)[] => {
    if (f === 'txn') return stepsOf(input).map(keyOfStep);
    return f === 'multi-read' && isFields(output) ? Object.keys(output) : [key];
  });
  return new Map(keys.map((key) => [key, initial]));
}

/** The guarantees by which a history can be judged, and the model that is used for linearizability, if there is one. */
export interface Means {
  readonly history: History;
  readonly guarantees: readonly Guarantee[];
  readonly model?: string | undefined;
  /** Present if a read of null has an unknown result, because registers did not begin with null. */
  readonly nullReads?: 'unknown';
}

const isRegister = ({ name, checkedAs = name }: DataType): boolean => checkedAs === 'register';

/** Returns the means for judging a history as it is. */
export function meansFor(dataType: DataType, history: History): Means {
  const model =
    dataType.model !== undefined && knowsAll(dataType.model, history) ? dataType.model : undefined;
  if (model === undefined && isRegister(dataType) && !isToldByValue(dataType, history))
    return meansOfModel(dataType, history);
  const guarantees = checkersAbout(dataType, history).map(({ guarantee }) => guarantee);
  return {
    history,
    model,
    guarantees: model === undefined ? guarantees : [...guarantees, 'linearizability'],
  };
}

const knowsAll = (model: string, history: History): boolean =>
  operationsBeside(
    objectModelNamed(model).operations.flatMap(({ names }) => names),
    history,
  ).length === 0;

/** Returns the means for judging a history of registers with these initial values. */
export function meansFrom(initial: InitialValues, dataType: DataType, history: History): Means {
  if (dataType.name === 'rw-register') return meansFor(dataType, { ...history, initialValues: initial });
  const emptied = isToldByValue(dataType, history) ? asIfEmptyAtFirst(history, initial) : undefined;
  if (emptied) return meansFor(dataType, emptied);
  const write = dataType.name === 'read-modify-write' ? 'swap' : 'write';
  return { ...meansOfModel(dataType, withInitialWrites(history, initial, write)), nullReads: 'unknown' };
}

/**
 * Returns the means for registers whose values are written repeatedly. A value then does not identify the write that a
 * read has seen, so the checker has to try orders.
 */
function meansOfModel({ model }: DataType, history: History): Means {
  const areReadTogether = history.operations.some(({ f }) => f === 'multi-read');
  return {
    history,
    guarantees: ['linearizability'],
    model: model ?? (areReadTogether ? 'multi-register' : 'register'),
  };
}

/**
 * Returns whether each value in a history of registers is written only once, so that it identifies its write. For transactions their
 * own checkers find that out.
 */
export const isToldByValue = (dataType: DataType, history: History): boolean =>
  dataType.name === 'rw-register' || (isRegister(dataType) && registersToldByValue(history) !== undefined);
