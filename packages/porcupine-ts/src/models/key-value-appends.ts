// Decides a key with puts, appends and gets by reduction to a register with unique values.
//
// Each string that was read reveals which operations produced it, and in which order. After numbering the strings, an
// observed append is a compare-and-set from the previous string, and an unobserved one writes a value that is never
// read. Zones then decide the history.

import { appendTo } from '../core/arrays.js';
import { type Decision, returnTime, type TimedOperation, violation } from '../core/model.js';
import type { KeyValueInput, KeyValueOutput, RegisterInput } from './inputs.js';
import { decideByZones } from './register-zones.js';

type KeyValueOperation = TimedOperation<KeyValueInput, KeyValueOutput>;
type NumberedOperation = TimedOperation<RegisterInput<number>, number | boolean | null>;

/** Number of the value of a missing key. */
const EMPTY = 0;
/** Used instead of a put for strings that were appended to a missing key. */
const NOTHING = -1;

/** Indexes of operations that contradict each other. */
type Contradiction = readonly number[];

/**
 * Decides a key with appends. Returns undefined if a string can be split in several ways or has several possible
 * writers, or if there are deletes or compare-and-sets.
 */
export function decideAppends(
  operations: readonly KeyValueOperation[],
  missing: string | null,
): Decision | undefined {
  if (missing !== null && missing !== '') return undefined;
  const parts = writtenParts(operations);
  if (!parts) return undefined;
  const violated = (conflict: Contradiction): Decision => violation('zones', conflict);
  const readsByPut = new Map<number, number[]>();
  for (const [index, { input, output, outcome }] of operations.entries()) {
    if (input.f !== 'get' || outcome !== 'ok' || output === missing) continue;
    const origins = typeof output === 'string' ? parts.originsOf(output, index) : [];
    if (origins.length === 0) return violated([index]);
    if (origins.length > 1) return undefined;
    appendTo(readsByPut, origins[0] as number, index);
  }
  const versions = new Versions(operations, parts);
  for (const [put, reads] of readsByPut) {
    const found = versions.follow(put, reads);
    if (found === 'ambiguous') return undefined;
    if (found) return violated(found);
  }
  return decideByZones(EMPTY, versions.onRegister());
}

/** Numbers the successive values of a key. */
class Versions {
  readonly #operations: readonly KeyValueOperation[];
  readonly #parts: WrittenParts;
  /** The register operation of each writer, and the number of the value that each read returned. */
  readonly #changes: (RegisterInput<number> | undefined)[];
  readonly #read: Int32Array;
  /** For each writer, the read that observed it. */
  readonly #observedBy: Int32Array;
  #count = EMPTY;

  constructor(operations: readonly KeyValueOperation[], parts: WrittenParts) {
    this.#operations = operations;
    this.#parts = parts;
    this.#changes = new Array<RegisterInput<number> | undefined>(operations.length);
    this.#read = new Int32Array(operations.length).fill(EMPTY);
    this.#observedBy = new Int32Array(operations.length);
  }

  /** Numbers the values that grew from one put, given all reads of them. */
  follow(put: number, reads: number[]): Contradiction | 'ambiguous' | undefined {
    const parts = this.#parts;
    reads.sort((a, b) => this.#text(a).length - this.#text(b).length || a - b);
    const longest = reads.at(-1) as number;
    const text = this.#text(longest);
    const diverging = reads.find((read) => !text.startsWith(this.#text(read)));
    if (diverging !== undefined) return [diverging, longest];
    const observedBefore = this.#firstReturns(reads);
    let [next, lastCall, before] = [0, put === NOTHING ? -Infinity : this.#operation(put).call, EMPTY];
    for (let end = 0; end < text.length;) {
      const part = parts.at(text, end);
      if (part === undefined) return [longest];
      const writers =
        end === 0 && put !== NOTHING
          ? [put]
          : parts.appendsOf(part, lastCall, observedBefore[next] as number);
      if (writers.length === 0) return [longest];
      if (writers.length > 1) return 'ambiguous';
      const [writer] = writers as [number];
      if (this.#changes[writer]) return [...new Set([longest, this.#observedBy[writer] as number])];
      const value = ++this.#count;
      this.#changes[writer] = writer === put ? { f: 'write', value } : { f: 'cas', expected: before, value };
      this.#observedBy[writer] = longest;
      lastCall = Math.max(lastCall, this.#operation(writer).call);
      end += part.length;
      for (; next < reads.length && this.#text(reads[next] as number).length <= end; next++) {
        const index = reads[next] as number;
        if (this.#text(index).length < end) return [index];
        this.#read[index] = value;
        lastCall = Math.max(lastCall, this.#operation(index).call);
      }
      before = value;
    }
    return undefined;
  }

  /** Returns the equivalent history of a register. */
  onRegister(): NumberedOperation[] {
    return this.#operations.map(({ input, call, return: end, outcome }, index) => {
      if (input.f === 'get')
        return { input: { f: 'read' }, output: this.#read[index], call, return: end, outcome };
      const write = this.#changes[index] ?? { f: 'write', value: ++this.#count };
      return { input: write, output: true, call, return: end, outcome };
    });
  }

  /** Returns for each read the earliest return among it and the reads of longer strings. */
  #firstReturns(reads: readonly number[]): Float64Array {
    const first = new Float64Array(reads.length);
    let earliest = Infinity;
    for (let rank = reads.length - 1; rank >= 0; rank--) {
      earliest = Math.min(earliest, this.#operation(reads[rank] as number).return as number);
      first[rank] = earliest;
    }
    return first;
  }

  #operation(position: number): KeyValueOperation {
    return this.#operations[position] as KeyValueOperation;
  }

  #text(read: number): string {
    return this.#operation(read).output as string;
  }
}

/**
 * Indexes the strings that puts and appends wrote. Returns undefined if one is a prefix of another, which makes
 * splitting ambiguous, or if there are deletes or compare-and-sets.
 */
function writtenParts(operations: readonly KeyValueOperation[]): WrittenParts | undefined {
  const writers = new Map<string, number[]>();
  for (const [index, { input }] of operations.entries()) {
    if (input.f === 'get') continue;
    if (input.f !== 'put' && input.f !== 'append') return undefined;
    // Untyped callers may pass numbers.
    if (typeof input.value !== 'string' || input.value === '') return undefined;
    appendTo(writers, input.value, index);
  }
  // In sorted order, a prefix directly precedes a string that starts with it.
  const sorted = [...writers.keys()].sort();
  if (sorted.some((part, index) => index > 0 && part.startsWith(sorted[index - 1] as string)))
    return undefined;
  return new WrittenParts(operations, writers);
}

/** The written strings and their writers. */
class WrittenParts {
  readonly #operations: readonly KeyValueOperation[];
  readonly #writers: ReadonlyMap<string, readonly number[]>;
  readonly #lengths: readonly number[];
  /** For each put and for the missing key, the time by which another put had definitely overwritten it. */
  readonly #overwrittenBy = new Map<number, number>();

  constructor(operations: readonly KeyValueOperation[], writers: ReadonlyMap<string, readonly number[]>) {
    this.#operations = operations;
    this.#writers = writers;
    this.#lengths = [...new Set(Array.from(writers.keys(), ({ length }) => length))];
    const puts = [...operations.keys()].filter((index) => this.#operation(index).input.f === 'put');
    puts.sort((a, b) => this.#operation(b).call - this.#operation(a).call);
    const ends = [NOTHING, ...puts].sort((a, b) => this.#endOf(b) - this.#endOf(a));
    let [earliest, next] = [Infinity, 0];
    for (const put of ends) {
      for (; next < puts.length && this.#operation(puts[next] as number).call > this.#endOf(put); next++) {
        earliest = Math.min(earliest, this.#endOf(puts[next] as number));
      }
      this.#overwrittenBy.set(put, earliest);
    }
  }

  /** Returns the written string that occurs at an offset of a text, if any. */
  at(text: string, start: number): string | undefined {
    for (const length of this.#lengths) {
      const part = text.slice(start, start + length);
      if (this.#writers.has(part)) return part;
    }
    return undefined;
  }

  /** Returns the puts from which a read value can have grown, with `NOTHING` for a missing key. */
  originsOf(text: string, read: number): number[] {
    const { call, return: end } = this.#operation(read);
    const writers = this.#writers.get(this.at(text, 0) ?? '') ?? [];
    const couldBe = (put: number): boolean => (this.#overwrittenBy.get(put) as number) >= call;
    const puts = writers.filter(
      (index) =>
        this.#operation(index).input.f === 'put' &&
        this.#operation(index).call <= (end as number) &&
        couldBe(index),
    );
    const isAppended = writers.some((index) => this.#operation(index).input.f === 'append');
    return isAppended && couldBe(NOTHING) ? [NOTHING, ...puts] : puts;
  }

  /** Returns the appends of a string that overlap an interval. */
  appendsOf(part: string, from: number, to: number): number[] {
    return (this.#writers.get(part) ?? []).filter((index) => {
      const operation = this.#operation(index);
      return operation.input.f === 'append' && returnTime(operation) >= from && operation.call <= to;
    });
  }

  #operation(position: number): KeyValueOperation {
    return this.#operations[position] as KeyValueOperation;
  }

  #endOf(put: number): number {
    return put === NOTHING ? -Infinity : returnTime(this.#operation(put));
  }
}
