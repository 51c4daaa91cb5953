import { zeros } from '../../numbers.js';
import type { Value } from '../../../history/event.js';
import { identityOf, READ, type Transactions, WRITE } from '../transactions.js';
import { onceFor } from '../../once-for.js';

/** Instead of the step that wrote a value that was read: the object had it at first. */
export const INITIAL = -1;
/** Nobody wrote the value. */
export const NOBODY = -2;
/** Nobody can tell who wrote the value, because several transactions did. */
export const SEVERAL = -3;
/** The step is no read, or its object is no register. */
const NO_READ = -4;

/** Sources of all reads in a history of registers. Steps, objects and transactions are known by their numbers. */
export interface ReadsFrom {
  /** For each read the step that wrote the value, or `INITIAL`, `NOBODY` or `SEVERAL`. */
  readonly source: Int32Array;
  /** For each step 1 if it is the last write of its transaction to the object. */
  readonly isLast: Uint8Array;
  /** For each transaction 1 if it certainly took effect: it was answered, or somebody read from it. */
  readonly isCommitted: Uint8Array;
  /** First read of a value that several transactions wrote. */
  readonly unclear?: number;
}

/** Returns who read from whom; computed once. */
export const readsFrom = onceFor(findSources);

function findSources(transactions: Transactions): ReadsFrom {
  const { by, does, object, operations, values } = transactions;
  const isFailed = Uint8Array.from(operations, ({ type }) => (type === 'fail' ? 1 : 0));
  const isLast = new Uint8Array(values.length);
  const lastOf = zeros(transactions.names.length).fill(-1);
  const writes = new WrittenValues(transactions, isFailed);
  for (let step = 0; step < values.length; step++) {
    if (does[step] !== WRITE) continue;
    writes.add(step);
    const one = object[step] as number;
    const before = lastOf[one] as number;
    if (before >= 0 && by[before] === by[step]) isLast[before] = 0;
    isLast[step] = 1;
    lastOf[one] = step;
  }
  const source = zeros(values.length).fill(NO_READ);
  let hasUnwritten = false;
  for (let step = 0; step < values.length; step++) {
    // A list that nobody wrote belongs to another kind of object.
    if (does[step] !== READ || (lastOf[object[step] as number] === -1 && Array.isArray(values[step])))
      continue;
    const found = writes.find(step);
    source[step] = found;
    hasUnwritten ||= found === NOBODY;
  }
  const initial = hasUnwritten ? initialValue(transactions, source) : null;
  const isCommitted = Uint8Array.from(operations, ({ type }) => (type === 'ok' ? 1 : 0));
  let unclear: number | undefined;
  for (let step = 0; step < values.length; step++) {
    let from = source[step] as number;
    if (from === NO_READ) continue;
    if (identityOf(values[step] as Value) === initial)
      source[step] = from = from === NOBODY ? INITIAL : SEVERAL;
    if (from >= 0 && isFailed[by[from] as number] === 0) isCommitted[by[from] as number] = 1;
    if (from === SEVERAL) unclear ??= step;
  }
  return { source, isLast, isCommitted, ...(unclear !== undefined && { unclear }) };
}

/**
 * Returns the value that all registers had at first: null, or if nobody read null, a value that nobody wrote and that was the first
 * one read of more registers than any other, if it is plausible.
 */
function initialValue(transactions: Transactions, source: Int32Array): Value {
  const { by, names, object, operations, values } = transactions;
  const ends = Float64Array.from(operations, ({ completedIndex }) => completedIndex);
  const firstRead = zeros(names.length).fill(-1);
  for (let step = 0; step < values.length; step++) {
    const from = source[step] as number;
    if (from === NO_READ) continue;
    if (from === NOBODY && values[step] === null) return null;
    const first = firstRead[object[step] as number] as number;
    if (first < 0 || (ends[by[step] as number] as number) < (ends[by[first] as number] as number)) {
      firstRead[object[step] as number] = step;
    }
  }
  const counts = new Map<Value, number>();
  for (const step of firstRead) {
    const value = identityOf(values[step] ?? null);
    if (source[step] === NOBODY) counts.set(value, (counts.get(value) ?? 0) + 1);
  }
  let initial: Value = null;
  for (const [value, count] of counts) if (count > (counts.get(initial) ?? 0)) initial = value;
  // A value that only one register showed may as well have come from nowhere, unless it is empty.
  return (counts.get(initial) ?? 0) > 1 || isEmpty(initial) ? initial : null;
}

const isEmpty = (value: Value): boolean => value === 0 || value === '' || value === false;

/** The writes of a history by object and value, in a hash table without objects, because there can be millions. */
class WrittenValues {
  readonly #transactions: Transactions;
  readonly #isFailed: Uint8Array;
  /** For each place a step, or -1. */
  readonly #table: Int32Array;
  /** For each step 1 if another transaction wrote the same. */
  readonly #isRepeated: Uint8Array;
  /** Numbers of values that are no small integers. */
  readonly #numbers = new Map<Value, number>();

  constructor(transactions: Transactions, isFailed: Uint8Array) {
    this.#transactions = transactions;
    this.#isFailed = isFailed;
    const steps = transactions.values.length;
    this.#table = zeros(2 ** Math.ceil(Math.log2(2 * steps + 2))).fill(-1);
    this.#isRepeated = new Uint8Array(steps);
  }

  add(step: number): void {
    const { by } = this.#transactions;
    const place = this.#placeOf(step);
    const before = this.#table[place] as number;
    const isFailed = (one: number): boolean => this.#isFailed[by[one] as number] === 1;
    // Of a transaction that failed and was tried again, only the second attempt can have been read.
    if (before >= 0 && isFailed(step) && !isFailed(before)) return;
    this.#table[place] = step;
    if (before >= 0 && by[before] !== by[step] && isFailed(before) === isFailed(step))
      this.#isRepeated[step] = 1;
    else if (before >= 0 && by[before] === by[step])
      this.#isRepeated[step] = this.#isRepeated[before] as number;
  }

  /** Returns the step that wrote what another one read, or `NOBODY` or `SEVERAL`. */
  find(step: number): number {
    const found = this.#table[this.#placeOf(step)] as number;
    if (found < 0) return NOBODY;
    return this.#isRepeated[found] === 1 ? SEVERAL : found;
  }

  #placeOf(step: number): number {
    const { object, values } = this.#transactions;
    const one = object[step] as number;
    const value = values[step] as Value;
    const mask = this.#table.length - 1;
    let hash = Math.imul(this.#numberOf(value), 0x9e3779b1) ^ Math.imul(one + 1, 0x85ebca6b);
    hash ^= hash >>> 15;
    for (let place = hash & mask; ; place = (place + 1) & mask) {
      const found = this.#table[place] as number;
      if (found < 0) return place;
      if (object[found] !== one) continue;
      const other = values[found] as Value;
      if (other === value || (typeof value === 'object' && identityOf(other) === identityOf(value)))
        return place;
    }
  }

  #numberOf(value: Value): number {
    if (typeof value === 'number' && (value | 0) === value) return value;
    const name = identityOf(value);
    let number = this.#numbers.get(name);
    if (number === undefined) this.#numbers.set(name, (number = this.#numbers.size));
    return number;
  }
}
