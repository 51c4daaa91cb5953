import type { Decision } from './model.js';
import type { KeyValueInput, KeyValueOutput } from './inputs.js';
import type { RegisterInput } from './inputs.js';
import type { TimedOperation } from './operation.js';
import { decideByZones } from './register-zones.js';
import { writtenParts, type WrittenParts } from './written-parts.js';

type KeyValueOperation = TimedOperation<KeyValueInput, KeyValueOutput>;
type OnNumbers = TimedOperation<RegisterInput<number>, number | boolean | null>;

/** Number of the text that a missing key has. */
const EMPTY = 0;
/** Represents a put that no client made: texts that begin with an append grew from nothing. */
const NOTHING = -1;

/** Positions of operations that contradict each other. */
type Contradiction = readonly number[];

/**
 * Decides a key whose text is put, appended to and read. Each text that was read shows which operations made it, and in
 * which order. If every text gets a number, an append that a read showed is a compare-and-set from the text before it,
 * and one that no read showed writes a value that was never read. So the zones of registers with unique values also
 * decide these histories.
 *
 * Returns undefined if a text can be divided in several ways or has several possible writers, and if there are deletes
 * or compare-and-sets.
 */
export function decideAppends(
  operations: readonly KeyValueOperation[],
  missing: string | null,
): Decision | undefined {
  if (missing !== null && missing !== '') return undefined;
  const parts = writtenParts(operations);
  if (!parts) return undefined;
  const violated = (conflict: Contradiction): Decision => ({
    linearizable: false,
    method: 'zones',
    conflict,
  });
  const growths = new Map<number, number[]>();
  for (const [index, { input, output, outcome }] of operations.entries()) {
    if (input.f !== 'get' || outcome !== 'ok' || output === missing) continue;
    const beginnings = typeof output === 'string' ? parts.beginningsOf(output, index) : [];
    if (beginnings.length === 0) return violated([index]);
    if (beginnings.length > 1) return undefined;
    const [put] = beginnings as [number];
    const reads = growths.get(put);
    if (reads) reads.push(index);
    else growths.set(put, [index]);
  }
  const numbers = new Numbers(operations, parts);
  for (const [put, reads] of growths) {
    const found = numbers.follow(put, reads);
    if (found === 'ambiguous') return undefined;
    if (found) return violated(found);
  }
  return decideByZones(EMPTY, numbers.onRegister());
}

/** Assigns numbers to the texts that a key has had. */
class Numbers {
  readonly #operations: readonly KeyValueOperation[];
  readonly #parts: WrittenParts;
  /** For an operation that wrote, its change; for a read, the number of its text. */
  readonly #changes: (RegisterInput<number> | undefined)[];
  readonly #read: Int32Array;
  /** For each operation, the read that showed what it wrote. */
  readonly #shownBy: Int32Array;
  #count = EMPTY;

  constructor(operations: readonly KeyValueOperation[], parts: WrittenParts) {
    this.#operations = operations;
    this.#parts = parts;
    this.#changes = new Array<RegisterInput<number> | undefined>(operations.length);
    this.#read = new Int32Array(operations.length).fill(EMPTY);
    this.#shownBy = new Int32Array(operations.length);
  }

  /** Follows a text as it grew from one put, through all reads of it. */
  follow(put: number, reads: number[]): Contradiction | 'ambiguous' | undefined {
    const parts = this.#parts;
    reads.sort((a, b) => this.#text(a).length - this.#text(b).length || a - b);
    const longest = reads.at(-1) as number;
    const text = this.#text(longest);
    const other = reads.find((at) => !text.startsWith(this.#text(at)));
    if (other !== undefined) return [other, longest];
    const shownBy = this.#firstReturns(reads);
    let [next, lastCall, before] = [0, put === NOTHING ? -Infinity : this.#at(put).call, EMPTY];
    for (let end = 0; end < text.length;) {
      const part = parts.at(text, end);
      if (part === undefined) return [longest];
      const writers =
        end === 0 && put !== NOTHING ? [put] : parts.appendsOf(part, lastCall, shownBy[next] as number);
      if (writers.length === 0) return [longest];
      if (writers.length > 1) return 'ambiguous';
      const [writer] = writers as [number];
      if (this.#changes[writer]) return [...new Set([longest, this.#shownBy[writer] as number])];
      const value = ++this.#count;
      this.#changes[writer] = writer === put ? { f: 'write', value } : { f: 'cas', expected: before, value };
      this.#shownBy[writer] = longest;
      lastCall = Math.max(lastCall, this.#at(writer).call);
      end += part.length;
      for (; next < reads.length && this.#text(reads[next] as number).length <= end; next++) {
        const index = reads[next] as number;
        if (this.#text(index).length < end) return [index];
        this.#read[index] = value;
        lastCall = Math.max(lastCall, this.#at(index).call);
      }
      before = value;
    }
    return undefined;
  }

  /** Returns the operations with numbers instead of texts. */
  onRegister(): OnNumbers[] {
    return this.#operations.map(({ input, call, return: end, outcome }, index) =>
      input.f === 'get'
        ? { input: { f: 'read' }, output: this.#read[index] as number, call, return: end, outcome }
        : {
            input: this.#changes[index] ?? { f: 'write', value: ++this.#count },
            output: true,
            call,
            return: end,
            outcome,
          },
    );
  }

  /** Returns, for each read, the time at which it or a read of a longer text first returned. */
  #firstReturns(reads: readonly number[]): Float64Array {
    const first = new Float64Array(reads.length);
    let earliest = Infinity;
    for (let place = reads.length - 1; place >= 0; place--) {
      earliest = Math.min(earliest, this.#at(reads[place] as number).return as number);
      first[place] = earliest;
    }
    return first;
  }

  #at(position: number): KeyValueOperation {
    return this.#operations[position] as KeyValueOperation;
  }

  #text(read: number): string {
    return this.#at(read).output as string;
  }
}
