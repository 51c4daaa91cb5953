import type { Value } from '../../history/event.js';
import type { History, Operation } from '../../history/operation.js';
import type { DataType } from '../data-types/subject.js';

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
