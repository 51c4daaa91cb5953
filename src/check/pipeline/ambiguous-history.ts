import type { Verdict } from '../../api/verdict.js';
import { formatJson } from '../../history/format-json.js';
import type { InitialValues } from '../register/initial-values.js';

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
