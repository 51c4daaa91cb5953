import { zeros } from '../../../base/int-list.js';
import { memoize } from '../../../base/memoize.js';
import type { Value } from '../../../history/event.js';
import { APPEND, identityOf, READ, type Transactions, WRITE } from '../transactions.js';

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
export const readsFrom = memoize(findSources);

function findSources(transactions: Transactions): ReadsFrom {
  const { by, does, object, operations, values } = transactions;
  const isFailed = Uint8Array.from(operations, ({ type }) => (type === 'fail' ? 1 : 0));
  const isLast = new Uint8Array(values.length);
  const lastOf = zeros(transactions.names.length).fill(-1);
  const isList = new Uint8Array(transactions.names.length);
  const writes = new WrittenValues(transactions, isFailed);
  for (let step = 0; step < values.length; step++) {
    if (does[step] === APPEND) isList[object[step] as number] = 1;
    if (does[step] !== WRITE) continue;
    writes.add(step);
    const one = object[step] as number;
    const before = lastOf[one] as number;
    if (before >= 0 && by[before] === by[step]) isLast[before] = 0;
    isLast[step] = 1;
    lastOf[one] = step;
  }
  const source = zeros(values.length).fill(NO_READ);
  const isCommitted = Uint8Array.from(operations, ({ type }) => (type === 'ok' ? 1 : 0));
  const initial = transactions.initial?.map(identityOf);
  let unclear: number | undefined;
  for (let step = 0; step < values.length; step++) {
    const one = object[step] as number;
    if (does[step] !== READ || isList[one] === 1) continue;
    let from = writes.find(step);
    if (identityOf(values[step] as Value) === (initial?.[one] ?? null))
      from = from === NOBODY ? INITIAL : SEVERAL;
    source[step] = from;
    if (from >= 0 && isFailed[by[from] as number] === 0) isCommitted[by[from] as number] = 1;
    if (from === SEVERAL) unclear ??= step;
  }
  return { source, isLast, isCommitted, ...(unclear !== undefined && { unclear }) };
}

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
