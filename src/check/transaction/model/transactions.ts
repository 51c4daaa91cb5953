// A compact, columnar representation of a transaction history, and projections of it.

import { getOrInsert } from '../../../base/collections.js';
import { groupIndexes, IntList, zeros } from '../../../base/int-list.js';
import { memoize } from '../../../base/memoize.js';
import { isList, type Value } from '../../../history/event.js';
import { formatJson } from '../../../history/json.js';
import { type History, INSPECT, type Operation } from '../../../history/operation.js';
import { stepsOf as stepsIn } from '../../../history/steps.js';

/** The kinds of steps, as stored in `Transactions.action`. */
export const READ = 0;
export const WRITE = 1;
export const APPEND = 2;
export const ADD = 3;
export const REMOVE = 4;
/** A read whose result is unknown, because its transaction got no response. */
export const UNKNOWN_READ = 5;

const kinds: ReadonlyMap<string, number> = new Map([
  ['r', READ],
  ['read', READ],
  ['w', WRITE],
  ['write', WRITE],
  ['append', APPEND],
  ['add', ADD],
  ['remove', REMOVE],
]);

/** The transactions of a history, in flat arrays. Transactions, steps and objects are numbered in history order. */
export interface Transactions {
  /** The operation of each transaction, including failed ones. */
  readonly operations: readonly Operation[];
  /** The first step of each transaction, followed by the total number of steps. */
  readonly firstStep: Int32Array;
  /** Transaction of each step. */
  readonly txnOf: Int32Array;
  /** Kind of each step: `READ`, `WRITE` and so on. */
  readonly action: Int32Array;
  /** Object of each step. */
  readonly object: Int32Array;
  /** Names of the objects. */
  readonly names: readonly string[];
  /** Value that each step wrote or read. */
  readonly values: readonly Value[];
  /** Initial value of each register. Default: null. */
  readonly initial?: readonly Value[] | undefined;
}

/** Returns the transactions of a history in invocation order. Memoized. */
export const transactionsIn = memoize(({ operations: all, initialValues }: History): Transactions => {
  const operations = all.filter(({ f }) => f !== INSPECT);
  const firstStep = zeros(operations.length + 1);
  const [txnOf, action, object] = [new IntList(all.length), new IntList(all.length), new IntList(all.length)];
  const values: Value[] = [];
  const objects = new Map<Value, number>();
  /** The key of each object as text, and its unique name. The keys `1` and `"1"` are different objects. */
  const keys: string[] = [];
  const names: string[] = [];
  const taken = new Set<string>();
  const addObject = (key: Value): number => {
    const text = typeof key === 'string' ? key : formatJson(key);
    const name = taken.has(text) ? formatJson(key) : text;
    taken.add(name);
    keys.push(text);
    objects.set(identityOf(key), names.length);
    return names.push(name) - 1;
  };
  for (let transaction = 0; transaction < operations.length; transaction++) {
    const { type, input, output } = operations[transaction] as Operation;
    const results = type === 'ok' ? stepsIn(output) : [];
    // If the response has no steps, the results of the reads are unknown.
    const hasResults = results.length > 0;
    for (const step of hasResults ? results : stepsIn(input)) {
      // Indexing is twice as fast as destructuring here.
      const kind = kinds.get(step[0]) ?? UNKNOWN_READ;
      txnOf.push(transaction);
      action.push(kind === READ && !hasResults ? UNKNOWN_READ : kind);
      object.push(objects.get(identityOf(step[1])) ?? addObject(step[1]));
      values.push(step[2] ?? null);
    }
    firstStep[transaction + 1] = values.length;
  }
  const initial = initialValues && keys.map((key) => initialValues.get(key) ?? null);
  const columns = { txnOf: txnOf.items, action: action.items, object: object.items };
  return { operations, firstStep, ...columns, names, values, initial };
});

/** Maps equal values to the same scalar, for use as a `Map` key. */
export const identityOf = (value: Value): null | boolean | number | bigint | string =>
  typeof value === 'object' && value !== null ? `\0${formatJson(sorted(value))}` : value;

/** Compares two values structurally. */
export const isEqual = (a: Value | undefined, b: Value | undefined): boolean =>
  a === b || (typeof a === 'object' && identityOf(a) === identityOf(b ?? null));

/** Sorts the fields of objects by name, because databases do not preserve their order. */
function sorted(value: Value): Value {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return (value as readonly Value[]).map(sorted);
  const fields = Object.entries(value as Readonly<Record<string, Value>>);
  fields.sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(fields.map(([name, field]) => [name, sorted(field)]));
}

/** Returns a function that lists the steps on an object, in history order. */
export function stepsByObject({ object, names }: Transactions): (object: number) => Int32Array {
  const { first, indexes } = groupIndexes(object, names.length);
  return (number) => indexes.subarray(first[number], first[number + 1]);
}

/** Returns the steps of a transaction. */
export function stepsOf({ firstStep }: Transactions, transaction: number): readonly number[] {
  const steps: number[] = [];
  const end = firstStep[transaction + 1] as number;
  for (let step = firstStep[transaction] as number; step < end; step++) steps.push(step);
  return steps;
}

/** The kind of object that transactions access. */
export type ObjectType = 'lists' | 'sets' | 'registers';

/** Detects the kind of object from the writes or, if there are none, from the results of reads. */
export function objectTypeOf({ action, values }: Transactions): ObjectType {
  if (action.includes(ADD) || action.includes(REMOVE)) return 'sets';
  if (action.includes(WRITE)) return 'registers';
  const hasLists =
    action.includes(APPEND) || values.some((value, step) => action[step] === READ && Array.isArray(value));
  return hasLists ? 'lists' : 'registers';
}

/** Counts the reads that could reveal an anomaly: those of objects that some transaction writes. */
export const countEvidence = memoize(({ action, names, object }: Transactions): number => {
  const isChanged = new Uint8Array(names.length);
  for (let step = 0; step < action.length; step++)
    if (action[step] !== READ && action[step] !== UNKNOWN_READ) isChanged[object[step] as number] = 1;
  let checked = 0;
  for (let step = 0; step < action.length; step++)
    if (action[step] === READ) checked += isChanged[object[step] as number] as number;
  return checked;
});

/**
 * Returns the history that consists of the given steps only. Transactions, steps and objects are renumbered.
 * @param steps the steps, in ascending order
 * @param isVisible returns whether a read keeps an element of its result
 */
export function projectionOf(
  transactions: Transactions,
  steps: ArrayLike<number>,
  isVisible?: (read: number, element: Value) => boolean,
): Transactions {
  const operations: Operation[] = [];
  const firstStep: number[] = [];
  const values: Value[] = [];
  const txnOf = new Int32Array(steps.length);
  const action = new Int32Array(steps.length);
  const object = new Int32Array(steps.length);
  const objects = new Map<number, number>();
  let last = -1;
  for (let index = 0; index < steps.length; index++) {
    const step = steps[index] as number;
    if (transactions.txnOf[step] !== last) {
      last = transactions.txnOf[step] as number;
      operations.push(transactions.operations[last] as Operation);
      firstStep.push(index);
    }
    const original = transactions.object[step] as number;
    object[index] = getOrInsert(objects, original, () => objects.size);
    txnOf[index] = operations.length - 1;
    action[index] = transactions.action[step] as number;
    const value = transactions.values[step] ?? null;
    const isFiltered = isVisible && action[index] === READ && isList(value);
    values.push(isFiltered ? value.filter((element) => isVisible(step, element)) : value);
  }
  firstStep.push(steps.length);
  const originals = [...objects.keys()];
  const names = originals.map((original) => transactions.names[original] as string);
  const initial =
    transactions.initial && originals.map((original) => transactions.initial?.[original] ?? null);
  return { operations, firstStep: Int32Array.from(firstStep), txnOf, action, object, names, values, initial };
}

/** Returns a predicate: did one of `steps` write this value to the object that this step accesses? */
function writtenBy(
  { action, object, values }: Transactions,
  steps: Iterable<number>,
): (step: number, value: Value) => boolean {
  const written = new Map<number, Set<Value>>();
  for (const step of steps) {
    if (action[step] === READ || action[step] === UNKNOWN_READ) continue;
    getOrInsert(written, object[step] as number, () => new Set()).add(identityOf(values[step] ?? null));
  }
  return (step, value) => written.get(object[step] as number)?.has(identityOf(value)) === true;
}

/**
 * Restricts a list or set history to the given transactions. Reads keep only the elements that these transactions wrote.
 * @param members the transactions, in ascending order
 */
export function restrictTo(transactions: Transactions, members: readonly number[]): Transactions {
  const steps = members.flatMap((member) => stepsOf(transactions, member));
  return projectionOf(transactions, steps, writtenBy(transactions, steps));
}

/**
 * Removes from a list or register history the transactions that may have aborted, and every value they wrote. That
 * includes a value that a successful retry wrote again, because a dirty read may have seen either attempt. Memoized.
 */
export const acknowledgedPartOf = memoize((transactions: Transactions): Transactions => {
  const { txnOf, action, operations, values } = transactions;
  const all = [...values.keys()];
  const isAcknowledged = (step: number): boolean => operations[txnOf[step] as number]?.type === 'ok';
  const unacknowledged = all.filter((step) => !isAcknowledged(step));
  const isDirty = writtenBy(transactions, unacknowledged);
  const steps = all.filter((step) => isAcknowledged(step) && !isDirty(step, values[step] ?? null));
  if (steps.length === all.length) return transactions;
  if (action.includes(WRITE)) return projectionOf(transactions, steps);
  return projectionOf(transactions, steps, (step, element) => !isDirty(step, element));
});
