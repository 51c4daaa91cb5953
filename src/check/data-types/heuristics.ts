import type { Scalar } from 'porcupine-ts';
import { memoize } from '../../base/memoize.js';
import type { Value } from '../../history/event.js';
import { type History, INSPECT, type Operation } from '../../history/operation.js';
import { isListOfSteps } from '../../history/steps.js';
import { isFields, isList, scalarOf } from '../core/values.js';

/**
 * The kinds of values by which subjects of histories are distinguished. `gaps` is a list that contains null, and
 * `steps` a list of operations within a transaction, such as `[["r", "x", null], ["append", "y", 3]]`.
 */
export type Shape = 'null' | 'whole' | 'scalar' | 'list' | 'gaps' | 'map' | 'steps';

/** The operations of one name in a history, including those that failed, with the shapes of their values. */
export interface OperationUsage {
  /** `Operation.f`. */
  readonly name: string;
  /** Shapes of the arguments. */
  readonly takes: ReadonlySet<Shape>;
  /** Shapes of the answers of operations that are `ok`. */
  readonly answers: ReadonlySet<Shape>;
  /** Names of the steps of transactions, such as `r` and `append`. */
  readonly steps: ReadonlySet<string>;
}

/** Returns the operations of a history by name, except for inspections of replicas, which any subject can have. */
export const operationUsage = memoize(summarise);

interface Summary {
  readonly name: string;
  readonly takes: Set<Shape>;
  readonly answers: Set<Shape>;
  readonly steps: Set<string>;
}

function summarise({ operations }: History): readonly OperationUsage[] {
  const byName = new Map<string, Summary>();
  for (const { f, type, input, output } of operations) {
    if (f === INSPECT) continue;
    let usage = byName.get(f);
    if (!usage) {
      usage = { name: f, takes: new Set(), answers: new Set(), steps: new Set() };
      byName.set(f, usage);
    }
    usage.takes.add(noteShape(input, usage));
    if (type === 'ok') usage.answers.add(noteShape(output, usage));
  }
  return [...byName.values()];
}

function noteShape(value: Value, { name: operation, steps }: Summary): Shape {
  // A transaction may have no steps.
  if (operation === 'txn' && Array.isArray(value) && value.length === 0) return 'steps';
  const shape = shapeOf(value);
  if (shape === 'steps') for (const [name] of value as readonly (readonly [string])[]) steps.add(name);
  return shape;
}

/** Returns the shape of a value. */
export function shapeOf(value: Value): Shape {
  if (value === null) return 'null';
  if (Array.isArray(value)) return shapeOfList(value as readonly Value[]);
  if (typeof value === 'object') return 'map';
  return Number.isInteger(value) || typeof value === 'bigint' ? 'whole' : 'scalar';
}

function shapeOfList(items: readonly Value[]): Shape {
  if (isListOfSteps(items)) return 'steps';
  return items.includes(null) ? 'gaps' : 'list';
}

/** Returns whether operations name keys. */
export const hasKeys = ({
  operations,
}: {
  readonly operations: readonly { readonly key?: string | undefined }[];
}): boolean => operations.some(({ key }) => key !== undefined);

/** Returns whether operations have the names of a key-value store, and not those of a register. */
export const isTextStore = (usages: readonly OperationUsage[]): boolean =>
  usages.some(({ name }) => ['put', 'append', 'delete', 'del', 'remove'].includes(name));

/**
 * Returns whether reads answer the same kind of values as are written, if there are both. If numbers are written but
 * lists are read, the object is not a register.
 */
export function readsWhatIsWritten(usages: readonly OperationUsage[]): boolean {
  const shapesOf = (names: readonly string[], of: 'takes' | 'answers'): readonly Shape[] =>
    usages
      .filter(({ name }) => names.includes(name))
      .flatMap((usage) => [...usage[of]])
      .filter((shape) => shape !== 'null');
  const read = shapesOf(['read', 'get', 'r'], 'answers');
  const written = shapesOf(['write', 'put', 'set', 'w'], 'takes');
  return read.length === 0 || written.length === 0 || written.some((shape) => read.includes(shape));
}

/**
 * Returns whether reads show the same kind of elements as are added, if there are both. If lists are added but numbers
 * are shown, an operation probably adds several elements at once.
 */
export function showsWhatIsAdded(operations: readonly Operation[]): boolean {
  const kindOf = (value: Value): string => (isList(value) ? 'list' : isFields(value) ? 'map' : 'scalar');
  const added = new Set<string>();
  const shown = new Set<string>();
  for (const { f, type, input, output } of operations) {
    if (f !== 'read' && f !== 'get') {
      added.add(kindOf(input));
      // A pair may be a key with its value, which is asked about elsewhere.
      if (isList(input) && input.length === 2) added.add(kindOf(input[1] ?? null));
    } else if (type === 'ok' && input === null && isList(output))
      for (const element of output) shown.add(kindOf(element));
  }
  return added.size === 0 || shown.size === 0 || [...shown].some((kind) => added.has(kind));
}

/**
 * Returns whether a read answers a map with more names than any that was written: then writes change only a part of it,
 * and it is not the value of one register.
 */
export function joinsMaps(operations: readonly Operation[], usages: readonly OperationUsage[]): boolean {
  if (!usages.some(({ name, takes }) => name !== 'read' && takes.has('map'))) return false;
  const sizeOf = (value: Operation['input']): number => (isFields(value) ? Object.keys(value).length : 0);
  let [written, read] = [0, 0];
  for (const { f, type, input, output } of operations) {
    if (f !== 'read' && f !== 'get') written = Math.max(written, sizeOf(input));
    else if (type === 'ok') read = Math.max(read, sizeOf(output));
  }
  return read > written;
}

/** Returns whether rows get ids. An answer that repeats the row is only an acknowledgement. */
export function givesIds(operations: readonly Operation[]): boolean {
  const answered = operations.filter(({ f, type }) => f === 'insert' && type === 'ok');
  const isId = ({ input, output }: Operation): boolean => scalarOf(output) !== scalarOf(input);
  return answered.length === 0 || answered.some(isId) || operations.some(({ f }) => f === 'look-up');
}

/**
 * Returns whether reads answer sets of written values. A list of two items of which one was never written is probably a
 * value with its version.
 */
export function readsComments(operations: readonly Operation[]): boolean {
  const written = new Set(operations.filter(({ f }) => f !== 'read').map(({ input }) => scalarOf(input)));
  const lists = operations.flatMap(({ f, type, output }) =>
    f === 'read' && type === 'ok' && isList(output) ? [output.map(scalarOf)] : [],
  );
  const isSet = (items: readonly Scalar[]): boolean =>
    new Set(items).size === items.length && (items.length !== 2 || items.every((item) => written.has(item)));
  return lists.length > 0 && lists.every(isSet);
}

/**
 * Returns whether polls return messages by log and offset. If all of them return an empty map, it stands for "no messages", unless
 * that is what somebody sent to a queue.
 */
export function pollsByOffset(operations: readonly Operation[]): boolean {
  if (operations.some(isPollByOffset)) return true;
  const isEmptyMap = (value: Value): boolean => isFields(value) && Object.keys(value).length === 0;
  const polls = operations.filter(({ f, type }) => f === 'poll' && type === 'ok');
  return (
    polls.length > 0 &&
    polls.every(({ output }) => isEmptyMap(output)) &&
    !operations.some(({ f, input }) => f !== 'poll' && isEmptyMap(input))
  );
}

/** Returns whether the answer of a poll contains offsets. */
function isPollByOffset({ f, output }: Operation): boolean {
  const [polled = null] = f === 'poll' && isFields(output) ? Object.values(output) : [];
  return isFields(polled) && 'from' in polled && 'messages' in polled;
}

/**
 * Returns whether polls return batches of `[offset, message]` pairs although no such batch was sent. That is a log in
 * an unknown notation; as a queue, every batch would look like an item that nobody enqueued.
 */
export function pollsBatches(operations: readonly Operation[]): boolean {
  const isEntry = (entry: Value): boolean =>
    isList(entry) && entry.length === 2 && Number.isInteger(entry[0]);
  const isBatch = (value: Value): boolean => isList(value) && value.length > 0 && value.every(isEntry);
  return (
    operations.some(({ f, output }) => f === 'poll' && isBatch(output)) &&
    !operations.some(({ input }) => isBatch(input))
  );
}
