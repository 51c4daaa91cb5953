import { IntList, zeros } from '../../base/int-list.js';
import { memoize } from '../../base/memoize.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/format-json.js';
import { type History, INSPECT, type Operation } from '../../history/operation.js';
import { stepsOf as stepsIn } from '../../history/steps.js';

/** Kinds of steps, as they are kept in `Transactions.does`. */
export const READ = 0;
export const WRITE = 1;
export const APPEND = 2;
export const ADD = 3;
export const REMOVE = 4;
/** A read of which nobody knows the result, because its transaction was not answered. */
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

/**
 * The transactions of a history in flat arrays, so that a million of them take little memory. A transaction, a step and an object
 * are each known by a number, in the order in which the history has them.
 */
export interface Transactions {
  /** Operation of each transaction. Those that failed are included. */
  readonly operations: readonly Operation[];
  /** First step of each transaction, and at the end the number of all steps. */
  readonly firstStep: Int32Array;
  /** Transaction of each step. */
  readonly by: Int32Array;
  /** Kind of each step: `READ`, `WRITE` and so on. */
  readonly does: Int32Array;
  /** Object of each step. */
  readonly object: Int32Array;
  /** Names of the objects. */
  readonly names: readonly string[];
  /** Value that each step wrote or read. */
  readonly values: readonly Value[];
  /** Initial value of each register. Default: null. */
  readonly initial?: readonly Value[];
}

/** Returns the transactions of a history in the order of their invocations; computed once. */
export const transactionsIn = memoize(flatten);

function flatten({ operations: all, initialValues }: History): Transactions {
  const operations = all.filter(({ f }) => f !== INSPECT);
  const firstStep = zeros(operations.length + 1);
  const [by, does, object] = [new IntList(all.length), new IntList(all.length), new IntList(all.length)];
  const values: Value[] = [];
  const objects = new Objects();
  for (let transaction = 0; transaction < operations.length; transaction++) {
    const { type, input, output } = operations[transaction] as Operation;
    const answered = type === 'ok' ? stepsIn(output) : [];
    // Of an answer without steps nobody knows what was read.
    const isAnswered = answered.length > 0;
    for (const step of isAnswered ? answered : stepsIn(input)) {
      // Taken apart by index, because that takes half as long as `[name, key, value]`.
      const kind = kinds.get(step[0]) ?? UNKNOWN_READ;
      by.push(transaction);
      does.push(kind === READ && !isAnswered ? UNKNOWN_READ : kind);
      object.push(objects.numberOf(step[1]));
      values.push(step[2] ?? null);
    }
    firstStep[transaction + 1] = values.length;
  }
  const { names, keys } = objects;
  const initial = initialValues && keys.map((key) => initialValues.get(key) ?? null);
  return {
    operations,
    firstStep,
    by: by.items,
    does: does.items,
    object: object.items,
    names,
    values,
    ...(initial && { initial }),
  };
}

/** Numbers of objects by their keys. The keys `1` and `"1"` name two objects. */
class Objects {
  readonly names: string[] = [];
  /** Key of each object, as `keyOfStep` returns it. */
  readonly keys: string[] = [];
  readonly #byKey = new Map<Value, number>();
  readonly #taken = new Set<string>();

  numberOf(key: Value): number {
    const identity = identityOf(key);
    const known = this.#byKey.get(identity);
    if (known !== undefined) return known;
    const text = typeof key === 'string' ? key : formatJson(key);
    const name = this.#taken.has(text) ? formatJson(key) : text;
    this.#taken.add(name);
    this.keys.push(text);
    const number = this.names.push(name) - 1;
    this.#byKey.set(identity, number);
    return number;
  }
}

/** Returns a scalar that is the same for equal values, so that a `Map` can find them. */
export const identityOf = (value: Value): null | boolean | number | bigint | string =>
  typeof value === 'object' && value !== null ? `\0${formatJson(sorted(value))}` : value;

/** Returns a value with the fields of objects in the order of their names, which databases do not keep. */
function sorted(value: Value): Value {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return (value as readonly Value[]).map(sorted);
  const fields = Object.entries(value as Readonly<Record<string, Value>>);
  fields.sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(fields.map(([name, one]) => [name, sorted(one)]));
}

/** Returns a function that returns the steps on an object, in the order of the history. */
export function stepsByObject({ object, names }: Transactions): (object: number) => Int32Array {
  const first = zeros(names.length + 1);
  for (const one of object) (first[one + 1] as number)++;
  for (let one = 0; one < names.length; one++) (first[one + 1] as number) += first[one] as number;
  const next = first.slice();
  const steps = zeros(object.length);
  for (let step = 0; step < object.length; step++) steps[(next[object[step] as number] as number)++] = step;
  return (one) => steps.subarray(first[one], first[one + 1]);
}

/** Returns the numbers of a transaction's steps. */
export function stepsOf({ firstStep }: Transactions, transaction: number): readonly number[] {
  const steps: number[] = [];
  const end = firstStep[transaction + 1] as number;
  for (let step = firstStep[transaction] as number; step < end; step++) steps.push(step);
  return steps;
}

const stepNames = ['read', 'write', 'append', 'add', 'remove', 'read'];

/** Returns the name of a step: `append`, `write`, `add` and so on. */
export const stepNameOf = ({ does }: Transactions, step: number): string =>
  stepNames[does[step] as number] as string;

/** Returns the number of reads of objects that some transaction changes: each could have shown an anomaly. */
export function chancesIn({ does, names, object }: Transactions): number {
  const isChanged = new Uint8Array(names.length);
  for (let step = 0; step < does.length; step++)
    if (does[step] !== READ && does[step] !== UNKNOWN_READ) isChanged[object[step] as number] = 1;
  let checked = 0;
  for (let step = 0; step < does.length; step++)
    if (does[step] === READ) checked += isChanged[object[step] as number] as number;
  return checked;
}
