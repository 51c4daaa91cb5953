import type { KeyValueInput, KeyValueOutput } from './inputs.js';
import type { TimedOperation } from './operation.js';

type KeyValueOperation = TimedOperation<KeyValueInput, KeyValueOutput>;

/** Represents a put that no client made. */
const NOTHING = -1;

const endOf = ({ outcome, return: end }: KeyValueOperation): number =>
  outcome === 'ok' ? (end as number) : Infinity;

/**
 * Returns the parts of which texts of a key consist: those that puts and appends wrote. Returns undefined if one part
 * begins with another, so that a text could be divided in several ways, and if there are deletes or compare-and-sets.
 */
export function writtenParts(operations: readonly KeyValueOperation[]): WrittenParts | undefined {
  const writers = new Map<string, number[]>();
  for (const [index, { input }] of operations.entries()) {
    if (input.f === 'get') continue;
    if (input.f !== 'put' && input.f !== 'append') return undefined;
    // Callers without type checks may pass numbers here, which are joined to texts.
    if (typeof input.value !== 'string' || input.value === '') return undefined;
    const known = writers.get(input.value);
    if (known) known.push(index);
    else writers.set(input.value, [index]);
  }
  // In sorted order, a text that begins with a part follows that part directly.
  const sorted = [...writers.keys()].sort();
  if (sorted.some((part, index) => index > 0 && part.startsWith(sorted[index - 1] as string)))
    return undefined;
  return new WrittenParts(operations, writers);
}

/** Texts that were written, with their writers. */
export class WrittenParts {
  readonly #operations: readonly KeyValueOperation[];
  readonly #writers: ReadonlyMap<string, readonly number[]>;
  readonly #lengths: readonly number[];
  /** For each put, and for the initial empty text, the time at which another put had certainly overwritten it. */
  readonly #overwrittenBy = new Map<number, number>();

  constructor(operations: readonly KeyValueOperation[], writers: ReadonlyMap<string, readonly number[]>) {
    this.#operations = operations;
    this.#writers = writers;
    this.#lengths = [...new Set(Array.from(writers.keys(), ({ length }) => length))];
    const puts = [...operations.keys()].filter((at) => this.#at(at).input.f === 'put');
    puts.sort((a, b) => this.#at(b).call - this.#at(a).call);
    const ends = [NOTHING, ...puts].sort((a, b) => this.#endOf(b) - this.#endOf(a));
    let [earliest, next] = [Infinity, 0];
    for (const put of ends) {
      for (; next < puts.length && this.#at(puts[next] as number).call > this.#endOf(put); next++) {
        earliest = Math.min(earliest, this.#endOf(puts[next] as number));
      }
      this.#overwrittenBy.set(put, earliest);
    }
  }

  /** Returns the part at a position of a text; undefined if no operation wrote the text there. */
  at(text: string, start: number): string | undefined {
    for (const length of this.#lengths) {
      const part = text.slice(start, start + length);
      if (this.#writers.has(part)) return part;
    }
    return undefined;
  }

  /** Returns the puts from which a text that was read can have grown; `-1` for a missing key. */
  beginningsOf(text: string, read: number): number[] {
    const { call, return: end } = this.#at(read);
    const writers = this.#writers.get(this.at(text, 0) ?? '') ?? [];
    const couldBe = (put: number): boolean => (this.#overwrittenBy.get(put) as number) >= call;
    const puts = writers.filter(
      (at) => this.#at(at).input.f === 'put' && this.#at(at).call <= (end as number) && couldBe(at),
    );
    const isAppended = writers.some((at) => this.#at(at).input.f === 'append');
    return isAppended && couldBe(NOTHING) ? [NOTHING, ...puts] : puts;
  }

  /** Returns the appends of a part that had not returned before one time, and were called by another. */
  appendsOf(part: string, from: number, to: number): number[] {
    return (this.#writers.get(part) ?? []).filter((at) => {
      const operation = this.#at(at);
      return operation.input.f === 'append' && endOf(operation) >= from && operation.call <= to;
    });
  }

  #at(position: number): KeyValueOperation {
    return this.#operations[position] as KeyValueOperation;
  }

  #endOf(put: number): number {
    return put === NOTHING ? -Infinity : endOf(this.#at(put));
  }
}
