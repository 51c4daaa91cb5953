import type { Decision } from './model.js';
import type { RegisterInput, RegisterOutput } from './inputs.js';
import type { TimedOperation } from './operation.js';
import { ValueNumbers } from './value-numbers.js';

type RegisterOperation<Value> = TimedOperation<RegisterInput<Value>, RegisterOutput<Value>>;

const METHOD = 'zones';
const NONE = -1;

/** The number of the initial value, which no operation wrote. */
const INITIAL = 0;

const violated = (...conflict: number[]): Decision => ({
  linearizable: false,
  method: METHOD,
  conflict: [...new Set(conflict.filter((at) => at >= 0))],
});

/**
 * Decides a register with unique written values in O(n log n), for reads, writes and compare-and-sets: Gibbons and
 * Korach, "Testing shared memories" (SIAM J. Comput. 1997), the cases with a read mapping; zones as in Golab, Li and
 * Shah (PODC 2011). Compare-and-sets join the clusters of values to blocks. Returns undefined if a value is written
 * twice, or if a compare-and-set is known to have found another value: these cases need the search.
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

/** Values with the operations that wrote and read them, by the value's number. */
class Clusters<Value> {
  readonly #operations: readonly RegisterOperation<Value>[];
  readonly #values: ValueNumbers;
  readonly #writers: Int32Array;
  /** The earliest return and the latest call among a value's operations, and the positions of these operations. */
  readonly #firstEnd: Float64Array;
  readonly #firstEndOf: Int32Array;
  readonly #lastCall: Float64Array;
  readonly #lastCallOf: Int32Array;
  /** For each value, the one by which a compare-and-set replaced it; and whether a compare-and-set wrote it. */
  readonly #next: Int32Array;
  readonly #wasMade: Uint8Array;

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
    this.#wasMade = new Uint8Array(count);
  }

  /**
   * Assigns each operation to its cluster; returns the positions of operations that contradict each other, if there are
   * any.
   */
  join(): number[] | undefined {
    const seen = this.#seen();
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
      if (!isKnown && !seen?.[cluster]) continue;
      this.#extend(cluster, i, call, isKnown ? (end as number) : Infinity);
      if (input.f === 'write') continue;
      const from = this.#values.of(input.expected);
      if (from < 0) return [i];
      const rival = this.#next[from] as number;
      if (rival >= 0) return [this.#writers[rival] as number, i];
      this.#next[from] = cluster;
      this.#wasMade[cluster] = 1;
    }
    return undefined;
  }

  /**
   * Returns which values were seen, by a read or by a compare-and-set that replaced them: their writes took effect,
   * even those of unknown outcome. Returns undefined if there are no writes of unknown outcome.
   */
  #seen(): Uint8Array | undefined {
    if (this.#operations.every(({ outcome }) => outcome === 'ok')) return undefined;
    const seen = new Uint8Array(this.#values.count);
    const queue: number[] = [];
    const see = (value: number): void => {
      if (value < 0 || seen[value]) return;
      seen[value] = 1;
      queue.push(value);
    };
    for (const { input, output, outcome } of this.#operations) {
      if (outcome === 'ok') see(this.#values.of(input.f === 'read' ? output : input.value));
    }
    for (let value = queue.pop(); value !== undefined; value = queue.pop()) {
      const writer = this.#writers[value] as number;
      const input = writer >= 0 ? this.#operation(writer).input : undefined;
      if (input?.f === 'cas') see(this.#values.of(input.expected));
    }
    return seen;
  }

  #extend(cluster: number, at: number, call: number, end: number): void {
    if (end < (this.#firstEnd[cluster] as number)) {
      this.#firstEnd[cluster] = end;
      this.#firstEndOf[cluster] = at;
    }
    if (call > (this.#lastCall[cluster] as number)) {
      this.#lastCall[cluster] = call;
      this.#lastCallOf[cluster] = at;
    }
  }

  /**
   * Joins clusters that follow each other through compare-and-sets; or returns the positions of operations that
   * contradict each other. Clusters of values that were never seen are left out.
   */
  blocks(): Blocks | number[] {
    const count = this.#values.count;
    const blocks = new Blocks(count);
    const chain: number[] = [];
    let joined = 0;
    for (let head = 0; head < count; head++) {
      if (this.#wasMade[head] || !this.#isAlive(head)) continue;
      chain.length = 0;
      for (let index = head; index >= 0; index = this.#next[index] as number) chain.push(index);
      joined += chain.length;
      // No operation of a later cluster may have returned before an operation of an earlier one was called.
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
    // Values that cannot be reached from the first value of a chain form a cycle: each replaced another of them.
    const alive = Array.from({ length: count }, (_, index) => index).filter((at) => this.#isAlive(at));
    if (joined === alive.length) return blocks;
    return alive
      .filter((index) => this.#wasMade[index] && (this.#next[index] as number) >= 0)
      .map((index) => this.#writers[index] as number);
  }

  #isAlive(cluster: number): boolean {
    return cluster === INITIAL || (this.#lastCallOf[cluster] as number) >= 0;
  }

  #operation(index: number): RegisterOperation<Value> {
    return this.#operations[index] as RegisterOperation<Value>;
  }
}

/**
 * Groups of clusters that follow each other without anything in between, as zones on the axis of time. A forward zone
 * lies between the first return and the last call among their operations; a backward zone is the other way round.
 */
class Blocks {
  readonly #first: Float64Array;
  readonly #firstOf: Int32Array;
  readonly #last: Float64Array;
  readonly #lastOf: Int32Array;
  #count = 0;

  constructor(most: number) {
    this.#first = new Float64Array(most);
    this.#firstOf = new Int32Array(most);
    this.#last = new Float64Array(most);
    this.#lastOf = new Int32Array(most);
  }

  add(first: number, firstOf: number, last: number, lastOf: number): void {
    this.#first[this.#count] = first;
    this.#firstOf[this.#count] = firstOf;
    this.#last[this.#count] = last;
    this.#lastOf[this.#count] = lastOf;
    this.#count++;
  }

  /**
   * Decides whether the blocks can be ordered. A block must come before another if it was first seen before the other
   * was last asked for.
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
      const around = forward[countBelow(begins, begin) - 1];
      if (around !== undefined && end < (last[around] as number)) return this.#conflict(around, block);
    }
    return { linearizable: true, method: METHOD };
  }

  /**
   * Returns the blocks that were first seen before they were last asked for, in order of the time at which they were
   * first seen.
   */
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

/** Returns how many of some sorted numbers are less than a limit. */
function countBelow(numbers: Float64Array, limit: number): number {
  let [low, high] = [0, numbers.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((numbers[middle] as number) < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
