// Summarizes the operations of a history, and distinguishes data types whose operations have the same names.

import type { Scalar } from 'porcupine-ts';
import { memoize } from '../../base/memoize.js';
import { isList, isMap, type Value } from '../../history/event.js';
import { type History, INSPECT, type Operation } from '../../history/operation.js';
import { isListOfSteps } from '../../history/steps.js';
import { isSameValue, scalarOf } from '../core/values.js';

/** The shapes of values that distinguish data types. */
export const shapeDescriptions = {
  null: 'nothing',
  integer: 'an integer',
  scalar: 'a string or a fraction',
  list: 'a list',
  sparse: 'a list with nulls',
  map: 'a map',
  steps: 'the steps of a transaction',
};

/** The shape of a value. */
export type Shape = keyof typeof shapeDescriptions;

/** The shapes of the arguments and results of all operations with one name. */
export interface OperationUsage {
  readonly name: string;
  readonly input: Set<Shape>;
  readonly output: Set<Shape>;
  /** The names of their transaction steps, such as `r` and `append`. */
  readonly steps: Set<string>;
}

/** Summarizes a history by operation name. It omits replica inspections, which any data type can have. */
export const operationUsage = memoize(({ operations }: History): readonly OperationUsage[] => {
  const byName = new Map<string, OperationUsage>();
  for (const { f, type, input, output } of operations) {
    if (f === INSPECT) continue;
    let usage = byName.get(f);
    if (!usage) byName.set(f, (usage = { name: f, input: new Set(), output: new Set(), steps: new Set() }));
    usage.input.add(classify(input, usage));
    if (type === 'ok') usage.output.add(classify(output, usage));
  }
  return [...byName.values()];
});

/** Returns the shape of a value, and records its steps in `usage`. */
function classify(value: Value, usage: OperationUsage): Shape {
  if (value === null) return 'null';
  if (typeof value !== 'object')
    return Number.isInteger(value) || typeof value === 'bigint' ? 'integer' : 'scalar';
  if (!isList(value)) return 'map';
  if (!isListOfSteps(value) && !(usage.name === 'txn' && value.length === 0)) {
    return value.includes(null) ? 'sparse' : 'list';
  }
  for (const [name] of value as readonly (readonly [string])[]) usage.steps.add(name);
  return 'steps';
}

/** Returns whether operations have keys and the names of a key-value store rather than a register. */
export const isKeyValueStore = (history: History): boolean =>
  operationUsage(history).some(({ name }) => ['put', 'append', 'delete', 'del', 'remove'].includes(name)) &&
  history.operations.some(({ key }) => key !== undefined);

/** Returns whether reads return whole written values, rather than, say, lists of them or merged maps. */
export function isRegisterLike(history: History): boolean {
  const usages = operationUsage(history);
  const shapesOf = (names: readonly string[], side: 'input' | 'output'): readonly Shape[] =>
    usages
      .flatMap((usage) => (names.includes(usage.name) ? [...usage[side]] : []))
      .filter((shape) => shape !== 'null');
  if (areDisjoint(shapesOf(['read', 'get', 'r'], 'output'), shapesOf(['write', 'put', 'set', 'w'], 'input')))
    return false;
  if (!usages.some(({ name, input }) => name !== 'read' && input.has('map'))) return true;

  const sizeOf = (value: Value): number => (isMap(value) ? Object.keys(value).length : 0);
  let [largestWritten, largestRead] = [0, 0];
  for (const { f, type, input, output } of history.operations) {
    if (f !== 'read' && f !== 'get') largestWritten = Math.max(largestWritten, sizeOf(input));
    else if (type === 'ok') largestRead = Math.max(largestRead, sizeOf(output));
  }
  return largestRead <= largestWritten;
}

/** Returns whether two nonempty lists have no common element. */
const areDisjoint = (a: readonly string[], b: readonly string[]): boolean =>
  a.length > 0 && b.length > 0 && !a.some((item) => b.includes(item));

/** Returns whether reads contain the kind of element that is added. If not, one operation probably adds several. */
export function readsMatchAdds({ operations }: History): boolean {
  const kindOf = (value: Value): string => (isList(value) ? 'list' : isMap(value) ? 'map' : 'scalar');
  const added = new Set<string>();
  const read = new Set<string>();
  for (const { f, type, input, output } of operations) {
    if (f !== 'read' && f !== 'get') {
      added.add(kindOf(input));
      // A pair may be a key and its value, which ambiguity resolution decides later.
      if (isList(input) && input.length === 2) added.add(kindOf(input[1] ?? null));
    } else if (type === 'ok' && input === null && isList(output)) {
      for (const element of output) read.add(kindOf(element));
    }
  }
  return !areDisjoint([...added], [...read]);
}

/** Returns whether inserts return IDs. A result that repeats the row is only an acknowledgment. */
export function insertsReturnIds({ operations }: History): boolean {
  const inserts = operations.filter(({ f, type }) => f === 'insert' && type === 'ok');
  const returnsId = ({ input, output }: Operation): boolean => !isSameValue(input, output);
  return inserts.length === 0 || inserts.some(returnsId) || operations.some(({ f }) => f === 'look-up');
}

/** Returns whether reads return sets. A pair with an element that was never written is probably a value and its version. */
export function readsReturnSets({ operations }: History): boolean {
  const written = new Set(operations.filter(({ f }) => f !== 'read').map(({ input }) => scalarOf(input)));
  const lists = operations.flatMap(({ f, type, output }) =>
    f === 'read' && type === 'ok' && isList(output) ? [output.map(scalarOf)] : [],
  );
  const isSet = (items: readonly Scalar[]): boolean =>
    new Set(items).size === items.length && (items.length !== 2 || items.every((item) => written.has(item)));
  return lists.length > 0 && lists.every(isSet);
}

/** Returns whether polls return messages by offset. If all return `{}`, that means "no messages" unless `{}` was sent. */
export function pollsByOffset(operations: readonly Operation[]): boolean {
  const hasOffsets = ({ f, output }: Operation): boolean => {
    const [batch] = f === 'poll' && isMap(output) ? Object.values(output) : [];
    return isMap(batch) && 'from' in batch && 'messages' in batch;
  };
  if (operations.some(hasOffsets)) return true;
  const isEmptyMap = (value: Value): boolean => isMap(value) && Object.keys(value).length === 0;
  const polls = operations.filter(({ f, type }) => f === 'poll' && type === 'ok');
  return (
    polls.length > 0 &&
    polls.every(({ output }) => isEmptyMap(output)) &&
    !operations.some(({ f, input }) => f !== 'poll' && isEmptyMap(input))
  );
}

/**
 * Returns whether polls return batches of `[offset, message]` pairs that were never sent. That is a log in an unsupported
 * notation. Checked as a queue, every batch would be an unexpected item.
 */
export function pollsBatches({ operations }: History): boolean {
  const isEntry = (entry: Value): boolean =>
    isList(entry) && entry.length === 2 && Number.isInteger(entry[0]);
  const isBatch = (value: Value): boolean => isList(value) && value.length > 0 && value.every(isEntry);
  return (
    operations.some(({ f, output }) => f === 'poll' && isBatch(output)) &&
    !operations.some(({ input }) => isBatch(input))
  );
}
