import type { TimedOperation } from './operation.js';
import { ValueNumbers } from './value-numbers.js';

const NONE = -1;
/** Maximum number of passes for chains of compare-and-sets that were called in another order than they took effect. */
const MAX_PASSES = 8;

/**
 * Finds an answer of a register that is impossible whatever other operations took effect. Either no operation can have
 * left the value there by then, or it was certainly gone: an operation found or left another value after all operations
 * that could have left this one had returned. Values may be written repeatedly. This takes O(n log n); finding none
 * proves nothing.
 *
 * @param foundBy returns the value that an operation must have found; undefined if that is unknown
 * @param leftBy returns the value that an operation left if it took effect; undefined if it changed nothing
 * @returns positions of the one or two operations that contradict each other
 */
export function impossibleValue<Operation extends TimedOperation<unknown, unknown>>(
  initial: unknown,
  operations: readonly Operation[],
  foundBy: (operation: Operation) => unknown,
  leftBy: (operation: Operation) => unknown,
): readonly number[] | undefined {
  const values = new ValueNumbers(64);
  values.add(initial);
  const numberOf = (value: unknown): number => {
    if (value === undefined) return NONE;
    values.add(value);
    return values.of(value);
  };
  // `from` with a function takes several times as long.
  const found = new Int32Array(operations.map((operation) => numberOf(foundBy(operation))));
  const left = new Int32Array(operations.map((operation) => numberOf(leftBy(operation))));
  const register = new Touched(operations, found, left, values.count);
  return register.isReached() ? (register.tooEarly() ?? register.tooLate()) : undefined;
}

/** The values that operations found in a register and left there, as numbers; 0 is the initial value. */
class Touched {
  readonly #found: Int32Array;
  readonly #left: Int32Array;
  readonly #calls: Float64Array;
  /** `Infinity` for an operation of unknown outcome. */
  readonly #ends: Float64Array;
  /** For each value, the earliest time at which it can have been there; `Infinity` for never. */
  readonly #reached: Float64Array;

  constructor(
    operations: readonly TimedOperation<unknown, unknown>[],
    found: Int32Array,
    left: Int32Array,
    values: number,
  ) {
    this.#found = found;
    this.#left = left;
    this.#calls = new Float64Array(operations.map(({ call }) => call));
    this.#ends = new Float64Array(
      operations.map(({ outcome, return: end }) => (outcome === 'ok' ? (end as number) : Infinity)),
    );
    this.#reached = new Float64Array(values).fill(Infinity);
    this.#reached[0] = -Infinity;
  }

  /** Computes when each value can first have been there; returns false if that takes too long. */
  isReached(): boolean {
    for (let pass = 0; pass < MAX_PASSES; pass++) {
      let isNew = false;
      for (let i = 0; i < this.#left.length; i++) {
        const value = this.#left[i] as number;
        if (value === NONE) continue;
        const since = this.#since(i);
        if (since >= (this.#reached[value] as number)) continue;
        this.#reached[value] = since;
        isNew = true;
      }
      if (!isNew) return true;
    }
    return false;
  }

  /** Returns an operation that had returned before the value that it found can have been there. */
  tooEarly(): number[] | undefined {
    const index = this.#found.findIndex(
      (value, position) =>
        value !== NONE && (this.#ends[position] as number) < (this.#reached[value] as number),
    );
    return index < 0 ? undefined : [index];
  }

  /** Returns an operation that was called when the value that it found was certainly gone, and one that proves this. */
  tooLate(): number[] | undefined {
    const [calls, ends] = [this.#calls, this.#ends];
    const byCall = inOrderOf(calls, (index) => this.#left[index] !== NONE || this.#found[index] !== NONE);
    const byEnd = inOrderOf(
      ends,
      (index) => this.#found[index] !== NONE && (ends[index] as number) < Infinity,
    );
    const others = new FirstShown(byCall, calls, ends, this.#found, this.#left);
    // For each value, the time at which all operations called so far that can have left it had returned.
    const leftBy = new Float64Array(this.#reached.length).fill(-Infinity);
    let next = 0;
    for (const index of byEnd) {
      for (
        ;
        next < byCall.length && (calls[byCall[next] as number] as number) <= (ends[index] as number);
        next++
      ) {
        const writer = byCall[next] as number;
        const value = this.#left[writer] as number;
        if (value === NONE || this.#since(writer) === Infinity) continue;
        leftBy[value] = Math.max(leftBy[value] as number, ends[writer] as number);
      }
      const value = this.#found[index] as number;
      if ((leftBy[value] as number) >= (calls[index] as number)) continue;
      const other = others.after(leftBy[value] as number, value);
      if (other >= 0 && (ends[other] as number) < (calls[index] as number)) return [other, index];
    }
    return undefined;
  }

  /** Returns the earliest time at which an operation can have taken effect. */
  #since(index: number): number {
    const needs = this.#found[index] as number;
    const call = this.#calls[index] as number;
    return needs === NONE ? call : Math.max(call, this.#reached[needs] as number);
  }
}

/** Finds, of the operations called after a time, the first to return that shows a value other than a given one. */
class FirstShown {
  readonly #byCall: Int32Array;
  readonly #calls: Float64Array;
  readonly #shown: Int32Array;
  /**
   * For each index in `byCall`: of the operations from there on, the first to return, and the first that shows another
   * value.
   */
  readonly #first: Int32Array;
  readonly #second: Int32Array;

  constructor(
    byCall: Int32Array,
    calls: Float64Array,
    ends: Float64Array,
    found: Int32Array,
    left: Int32Array,
  ) {
    this.#byCall = byCall;
    this.#calls = calls;
    this.#shown = left.map((value, index) => (value === NONE ? (found[index] as number) : value));
    this.#first = new Int32Array(byCall.length + 1).fill(NONE);
    this.#second = new Int32Array(byCall.length + 1).fill(NONE);
    const endOf = (index: number): number => (index === NONE ? Infinity : (ends[index] as number));
    let [first, second] = [NONE, NONE];
    for (let place = byCall.length - 1; place >= 0; place--) {
      const index = byCall[place] as number;
      const isSame = first !== NONE && this.#shown[index] === this.#shown[first];
      if (endOf(index) < endOf(first)) {
        if (!isSame) second = first;
        first = index;
      } else if (!isSame && endOf(index) < endOf(second)) second = index;
      this.#first[place] = first;
      this.#second[place] = second;
    }
  }

  /** Returns the position of that operation; -1 if there is none. */
  after(moment: number, value: number): number {
    let [low, high] = [0, this.#byCall.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#calls[this.#byCall[middle] as number] as number) > moment) high = middle;
      else low = middle + 1;
    }
    const first = this.#first[low] as number;
    return first !== NONE && this.#shown[first] === value ? (this.#second[low] as number) : first;
  }
}

/** Returns the positions of some times, the earliest first. */
function inOrderOf(times: Float64Array, isWanted: (at: number) => boolean): Int32Array {
  const positions = new Int32Array(times.length);
  let count = 0;
  let isSorted = true;
  for (let i = 0; i < times.length; i++) {
    if (!isWanted(i)) continue;
    if (count > 0 && (times[positions[count - 1] as number] as number) > (times[i] as number))
      isSorted = false;
    positions[count++] = i;
  }
  const wanted = positions.subarray(0, count);
  return isSorted ? wanted : wanted.sort((a, b) => (times[a] as number) - (times[b] as number) || a - b);
}
