// Decides a register with unique written values in O(n log n), after Gibbons and Korach ("Testing shared memories",
// SIAM J. Comput. 1997) and Golab, Li and Shah (PODC 2011).
//
// The write of a value and its reads form a cluster, which must be contiguous in any linearization. Compare-and-sets
// chain clusters into blocks. The zone of a block is the interval between its first return and its last call. It is a
// forward zone if the return comes first, and a backward zone otherwise. The history is linearizable unless two
// forward zones overlap, or a backward zone lies inside a forward zone.

import { countBelow } from '../core/arrays.js';
import { type Decision, type TimedOperation, violation } from '../core/model.js';
import type { RegisterInput, RegisterOutput } from './inputs.js';

type RegisterOperation<Value> = TimedOperation<RegisterInput<Value>, RegisterOutput<Value>>;

const METHOD = 'zones';
const NONE = -1;

/** The number of the initial value. */
const INITIAL = 0;

const violated = (...conflict: number[]): Decision => violation(METHOD, conflict);

/**
 * Decides a register by its zones. Returns undefined if a value is written twice or a compare-and-set failed, since
 * these cases need the search.
 */
export function decideByZones<Value>(
  initial: Value,
  operations: readonly RegisterOperation<Value>[],
): Decision | undefined {
  const values = new ValueNumbers(2 * operations.length + 16);
  values.add(initial);
  const writers = [NONE];
  for (let i = 0; i < operations.length; i++) {
    const { input, outcome, output } = operations[i] as RegisterOperation<Value>;
    if (input.f === 'read') continue;
    if (outcome === 'ok' && output === false) return undefined;
    if (!values.add(input.value)) return undefined;
    writers.push(i);
  }
  const clusters = new Clusters(operations, values, Int32Array.from(writers));
  const conflict = clusters.join();
  if (conflict) return violated(...conflict);
  const blocks = clusters.blocks();
  return blocks instanceof Blocks ? blocks.decide() : violated(...blocks);
}

/** The clusters of a history, indexed by value number. */
class Clusters<Value> {
  readonly #operations: readonly RegisterOperation<Value>[];
  readonly #values: ValueNumbers;
  readonly #writers: Int32Array;
  /** The first return and the last call of each cluster, and the indexes of those operations. */
  readonly #firstEnd: Float64Array;
  readonly #firstEndOf: Int32Array;
  readonly #lastCall: Float64Array;
  readonly #lastCallOf: Int32Array;
  /** For each value, the value that a compare-and-set replaced it with, and whether a compare-and-set wrote it. */
  readonly #next: Int32Array;
  readonly #isFromCas: Uint8Array;

  constructor(operations: readonly RegisterOperation<Value>[], values: ValueNumbers, writers: Int32Array) {
    const { count } = values;
    this.#operations = operations;
    this.#values = values;
    this.#writers = writers;
    this.#firstEnd = new Float64Array(count).fill(Infinity);
    this.#firstEndOf = new Int32Array(count).fill(NONE);
    this.#lastCall = new Float64Array(count).fill(-Infinity);
    this.#lastCallOf = new Int32Array(count).fill(NONE);
    this.#next = new Int32Array(count).fill(NONE);
    this.#isFromCas = new Uint8Array(count);
  }

  /** Assigns each operation to its cluster. Returns the indexes of conflicting operations, if it finds any. */
  join(): number[] | undefined {
    const observed = this.#observed();
    for (let i = 0; i < this.#operations.length; i++) {
      const { input, output, outcome, call, return: end } = this.#operations[i] as RegisterOperation<Value>;
      const isKnown = outcome === 'ok';
      if (input.f === 'read') {
        const cluster = this.#values.of(output);
        if (cluster < 0) return [i];
        const writer = this.#writers[cluster] as number;
        if (writer >= 0 && (end as number) < this.#operation(writer).call) return [writer, i];
        this.#extend(cluster, i, call, end as number);
        continue;
      }
      const cluster = this.#values.of(input.value);
      if (!isKnown && !observed?.[cluster]) continue;
      this.#extend(cluster, i, call, isKnown ? (end as number) : Infinity);
      if (input.f === 'write') continue;
      const from = this.#values.of(input.expected);
      if (from < 0) return [i];
      const rival = this.#next[from] as number;
      if (rival >= 0) return [this.#writers[rival] as number, i];
      this.#next[from] = cluster;
      this.#isFromCas[cluster] = 1;
    }
    return undefined;
  }

  /**
   * Marks the values that a read or a compare-and-set observed, whose writes therefore took effect. Returns undefined
   * if all outcomes are known.
   */
  #observed(): Uint8Array | undefined {
    if (this.#operations.every(({ outcome }) => outcome === 'ok')) return undefined;
    const observed = new Uint8Array(this.#values.count);
    const queue: number[] = [];
    const observe = (value: number): void => {
      if (value < 0 || observed[value]) return;
      observed[value] = 1;
      queue.push(value);
    };
    for (const { input, output, outcome } of this.#operations) {
      if (outcome === 'ok') observe(this.#values.of(input.f === 'read' ? output : input.value));
    }
    for (let value = queue.pop(); value !== undefined; value = queue.pop()) {
      const writer = this.#writers[value] as number;
      const input = writer >= 0 ? this.#operation(writer).input : undefined;
      if (input?.f === 'cas') observe(this.#values.of(input.expected));
    }
    return observed;
  }

  #extend(cluster: number, operation: number, call: number, end: number): void {
    if (end < (this.#firstEnd[cluster] as number)) {
      this.#firstEnd[cluster] = end;
      this.#firstEndOf[cluster] = operation;
    }
    if (call > (this.#lastCall[cluster] as number)) {
      this.#lastCall[cluster] = call;
      this.#lastCallOf[cluster] = operation;
    }
  }

  /** Chains the observed clusters into blocks, or returns the indexes of conflicting operations. */
  blocks(): Blocks | number[] {
    const count = this.#values.count;
    const blocks = new Blocks(count);
    const chain: number[] = [];
    let joined = 0;
    for (let head = 0; head < count; head++) {
      if (this.#isFromCas[head] || !this.#isAlive(head)) continue;
      chain.length = 0;
      for (let index = head; index >= 0; index = this.#next[index] as number) chain.push(index);
      joined += chain.length;
      // No operation of a later cluster may return before an operation of an earlier one is called.
      let [first, firstOf, last, lastOf] = [Infinity, NONE, -Infinity, NONE];
      for (let i = chain.length - 1; i >= 0; i--) {
        const cluster = chain[i] as number;
        if (first < (this.#lastCall[cluster] as number))
          return [this.#lastCallOf[cluster] as number, firstOf];
        if ((this.#firstEnd[cluster] as number) < first) {
          first = this.#firstEnd[cluster] as number;
          firstOf = this.#firstEndOf[cluster] as number;
        }
        if ((this.#lastCall[cluster] as number) > last) {
          last = this.#lastCall[cluster] as number;
          lastOf = this.#lastCallOf[cluster] as number;
        }
      }
      // The initial value was written before everything else.
      blocks.add(head === INITIAL ? -Infinity : first, firstOf, last, lastOf);
    }
    // Values that are not reachable from the head of a chain form a cycle of compare-and-sets.
    const alive = Array.from({ length: count }, (_, index) => index).filter((cluster) =>
      this.#isAlive(cluster),
    );
    if (joined === alive.length) return blocks;
    return alive
      .filter((index) => this.#isFromCas[index] && (this.#next[index] as number) >= 0)
      .map((index) => this.#writers[index] as number);
  }

  #isAlive(cluster: number): boolean {
    return cluster === INITIAL || (this.#lastCallOf[cluster] as number) >= 0;
  }

  #operation(index: number): RegisterOperation<Value> {
    return this.#operations[index] as RegisterOperation<Value>;
  }
}

/** The zones of all blocks. */
class Blocks {
  readonly #first: Float64Array;
  readonly #firstOf: Int32Array;
  readonly #last: Float64Array;
  readonly #lastOf: Int32Array;
  #count = 0;

  constructor(capacity: number) {
    this.#first = new Float64Array(capacity);
    this.#firstOf = new Int32Array(capacity);
    this.#last = new Float64Array(capacity);
    this.#lastOf = new Int32Array(capacity);
  }

  add(first: number, firstOf: number, last: number, lastOf: number): void {
    this.#first[this.#count] = first;
    this.#firstOf[this.#count] = firstOf;
    this.#last[this.#count] = last;
    this.#lastOf[this.#count] = lastOf;
    this.#count++;
  }

  /**
   * Decides whether the blocks can be ordered. A block must precede another if its first return precedes the other's
   * last call.
   */
  decide(): Decision {
    const [first, last] = [this.#first, this.#last];
    const forward = this.#forward();
    for (let i = 1; i < forward.length; i++) {
      const [before, after] = [forward[i - 1] as number, forward[i] as number];
      if ((first[after] as number) < (last[before] as number)) return this.#conflict(before, after);
    }
    const begins = Float64Array.from(forward, (block) => first[block] as number);
    for (let block = 0; block < this.#count; block++) {
      const [end, begin] = [first[block] as number, last[block] as number];
      if (end < begin) continue;
      const enclosing = forward[countBelow(begins, begin) - 1];
      if (enclosing !== undefined && end < (last[enclosing] as number))
        return this.#conflict(enclosing, block);
    }
    return { linearizable: true, method: METHOD };
  }

  /** Returns the blocks with forward zones, sorted by first return. */
  #forward(): Int32Array {
    const forward = new Int32Array(this.#count);
    let count = 0;
    for (let block = 0; block < this.#count; block++) {
      if ((this.#first[block] as number) < (this.#last[block] as number)) forward[count++] = block;
    }
    const first = this.#first;
    return forward.subarray(0, count).sort((a, b) => (first[a] as number) - (first[b] as number) || a - b);
  }

  #conflict(a: number, b: number): Decision {
    return violated(
      this.#firstOf[a] as number,
      this.#lastOf[a] as number,
      this.#firstOf[b] as number,
      this.#lastOf[b] as number,
    );
  }
}

/** Numbers values from 0 in insertion order, with a fast path for small integers. */
export class ValueNumbers {
  readonly #byInteger: Int32Array;
  readonly #byValue = new Map<unknown, number>();
  #count = 0;

  /** @param integers exclusive upper bound of small integers */
  constructor(integers: number) {
    this.#byInteger = new Int32Array(integers);
  }

  get count(): number {
    return this.#count;
  }

  /** Adds a value. Returns false if it is already present. */
  add(value: unknown): boolean {
    if (this.of(value) >= 0) return false;
    const number = this.#count++;
    if (this.#isSmall(value)) this.#byInteger[value] = number + 1;
    else this.#byValue.set(value, number);
    return true;
  }

  /** Returns the number of a value, or -1 if it is absent. */
  of(value: unknown): number {
    return this.#isSmall(value) ? (this.#byInteger[value] as number) - 1 : (this.#byValue.get(value) ?? -1);
  }

  #isSmall(value: unknown): value is number {
    return (
      typeof value === 'number' && value >= 0 && value < this.#byInteger.length && Number.isInteger(value)
    );
  }
}
