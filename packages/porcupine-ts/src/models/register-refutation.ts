// A quick test for impossible reads of a register, in O(n log n). Unlike zones, it allows repeated values.

import { countBelow } from '../core/arrays.js';
import { type Operations, returnTime, type TimedOperation } from '../core/model.js';
import { ValueNumbers } from './register-zones.js';

const NONE = -1;
/** Maximum number of passes to resolve chains of compare-and-sets that were called out of order. */
const MAX_PASSES = 8;

/**
 * Finds an operation that observed a value too early or too late: either nothing could have written it yet, or
 * another value was observed or written after all of its writers had returned. Finding none proves nothing.
 *
 * @param observedBy returns the value that an operation observed, or undefined if unknown
 * @param writtenBy returns the value that an operation wrote if it took effect, or undefined if none
 * @returns the indexes of one or two conflicting operations
 */
export function impossibleValue<Operation extends TimedOperation<unknown, unknown>>(
  initial: unknown,
  operations: readonly Operation[],
  observedBy: (operation: Operation) => unknown,
  writtenBy: (operation: Operation) => unknown,
): readonly number[] | undefined {
  const values = new ValueNumbers(64);
  values.add(initial);
  const numberOf = (value: unknown): number => {
    if (value === undefined) return NONE;
    values.add(value);
    return values.of(value);
  };
  // `Int32Array.from` with a callback is several times slower.
  const observed = new Int32Array(operations.map((operation) => numberOf(observedBy(operation))));
  const written = new Int32Array(operations.map((operation) => numberOf(writtenBy(operation))));
  const register = new Accesses(operations, observed, written, values.count);
  return register.propagate() ? (register.tooEarly() ?? register.tooLate()) : undefined;
}

/** The numbers of the values that each operation observed and wrote. The initial value is 0. */
class Accesses {
  readonly #observed: Int32Array;
  readonly #written: Int32Array;
  readonly #calls: Float64Array;
  /** `Infinity` for an unknown outcome. */
  readonly #ends: Float64Array;
  /** For each value, the earliest time at which the register could have contained it, or `Infinity`. */
  readonly #earliest: Float64Array;

  constructor(operations: Operations, observed: Int32Array, written: Int32Array, values: number) {
    this.#observed = observed;
    this.#written = written;
    this.#calls = new Float64Array(operations.map(({ call }) => call));
    this.#ends = new Float64Array(operations.map(returnTime));
    this.#earliest = new Float64Array(values).fill(Infinity);
    this.#earliest[0] = -Infinity;
  }

  /** Iterates `#earliest` to a fixed point. Returns false if that takes too many passes. */
  propagate(): boolean {
    for (let pass = 0; pass < MAX_PASSES; pass++) {
      let hasChanged = false;
      for (let i = 0; i < this.#written.length; i++) {
        const value = this.#written[i] as number;
        if (value === NONE) continue;
        const since = this.#since(i);
        if (since >= (this.#earliest[value] as number)) continue;
        this.#earliest[value] = since;
        hasChanged = true;
      }
      if (!hasChanged) return true;
    }
    return false;
  }

  /** Returns an operation that returned before its value could have been written. */
  tooEarly(): number[] | undefined {
    const index = this.#observed.findIndex(
      (value, position) =>
        value !== NONE && (this.#ends[position] as number) < (this.#earliest[value] as number),
    );
    return index < 0 ? undefined : [index];
  }

  /** Returns an operation that was called after its value had definitely been overwritten, and a witness of that. */
  tooLate(): number[] | undefined {
    const [calls, ends] = [this.#calls, this.#ends];
    const byCall = sortedByTime(
      calls,
      (index) => this.#written[index] !== NONE || this.#observed[index] !== NONE,
    );
    const byEnd = sortedByTime(
      ends,
      (index) => this.#observed[index] !== NONE && (ends[index] as number) < Infinity,
    );
    const others = new WitnessIndex(byCall, calls, ends, this.#observed, this.#written);
    // For each value, the last return among its writers that have been called so far.
    const lastWriteReturn = new Float64Array(this.#earliest.length).fill(-Infinity);
    let next = 0;
    for (const index of byEnd) {
      for (; next < byCall.length; next++) {
        const writer = byCall[next] as number;
        if ((calls[writer] as number) > (ends[index] as number)) break;
        const value = this.#written[writer] as number;
        if (value === NONE || this.#since(writer) === Infinity) continue;
        lastWriteReturn[value] = Math.max(lastWriteReturn[value] as number, ends[writer] as number);
      }
      const value = this.#observed[index] as number;
      if ((lastWriteReturn[value] as number) >= (calls[index] as number)) continue;
      const other = others.after(lastWriteReturn[value] as number, value);
      if (other >= 0 && (ends[other] as number) < (calls[index] as number)) return [other, index];
    }
    return undefined;
  }

  /** Returns the earliest time at which an operation could have taken effect. */
  #since(index: number): number {
    const needs = this.#observed[index] as number;
    const call = this.#calls[index] as number;
    return needs === NONE ? call : Math.max(call, this.#earliest[needs] as number);
  }
}

/** Among the operations called after a time, finds the first to return that observes or writes a different value. */
class WitnessIndex {
  readonly #sortedCalls: Float64Array;
  readonly #values: Int32Array;
  /**
   * For each suffix of the operations in call order, the first to return, and the first with a different value than
   * that one.
   */
  readonly #first: Int32Array;
  readonly #second: Int32Array;

  constructor(
    byCall: Int32Array,
    calls: Float64Array,
    ends: Float64Array,
    observed: Int32Array,
    written: Int32Array,
  ) {
    this.#sortedCalls = new Float64Array(byCall.length);
    this.#values = written.map((value, index) => (value === NONE ? (observed[index] as number) : value));
    this.#first = new Int32Array(byCall.length + 1).fill(NONE);
    this.#second = new Int32Array(byCall.length + 1).fill(NONE);
    const endOf = (index: number): number => (index === NONE ? Infinity : (ends[index] as number));
    let [first, second] = [NONE, NONE];
    for (let rank = byCall.length - 1; rank >= 0; rank--) {
      const index = byCall[rank] as number;
      const isSame = first !== NONE && this.#values[index] === this.#values[first];
      if (endOf(index) < endOf(first)) {
        if (!isSame) second = first;
        first = index;
      } else if (!isSame && endOf(index) < endOf(second)) second = index;
      this.#first[rank] = first;
      this.#sortedCalls[rank] = calls[index] as number;
      this.#second[rank] = second;
    }
  }

  /** Returns the index of that operation, or -1. */
  after(time: number, value: number): number {
    const start = countBelow(this.#sortedCalls, time, true);
    const first = this.#first[start] as number;
    return first !== NONE && this.#values[first] === value ? (this.#second[start] as number) : first;
  }
}

/** Returns the wanted indexes, sorted by time. */
function sortedByTime(times: Float64Array, isWanted: (index: number) => boolean): Int32Array {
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
