import type { Configurations } from './configurations.js';
import { type Layers, layersOf, type SearchOperation, slotRole } from './layers.js';
import { type CountField, Masks } from './masks.js';

/** The steps of an object, with states and operations as numbers (see `Transitions`). State 0 is the initial one. */
export interface Steps {
  next(state: number, operation: number): readonly number[];
  /** Approximate number of bytes that the known states take. */
  readonly bytes: number;
}

/** The moves from one configuration to the next ones: just-in-time linearization. */
export class Walk {
  readonly operations: readonly SearchOperation[];
  readonly steps: Steps;
  readonly layers: Layers;
  readonly masks: Masks;
  readonly #hasOptional: boolean;
  /** For each step, true if several operations share it. */
  readonly #isShared: readonly boolean[];
  /** For each operation, the word and the bit of a mask that say whether it was taken. */
  readonly #word: readonly number[];
  readonly #bit: readonly number[];
  /** Distance from the word that says whether an overwriter was taken to the one that says whether it is free. */
  readonly #toFree: number;
  readonly #mask: Int32Array;
  readonly #after: Int32Array;

  constructor(operations: readonly SearchOperation[], steps: Steps) {
    this.operations = operations;
    this.steps = steps;
    this.layers = layersOf(operations);
    this.masks = new Masks(this.layers);
    this.#hasOptional = operations.some(({ isOptional }) => isOptional);
    const isShared: boolean[] = [];
    for (const { step } of operations) isShared[step] = isShared[step] !== undefined;
    this.#isShared = isShared;
    const { slotOf } = this.layers;
    const firstWord = { updater: 0, reader: this.masks.readersAt, overwriter: this.masks.doneAt };
    const word = new Array<number>(operations.length);
    const bit = new Array<number>(operations.length);
    for (let i = 0; i < operations.length; i++) {
      const slot = slotOf[i] as number;
      word[i] = firstWord[slotRole(operations[i] as SearchOperation)] + (slot >>> 5);
      bit[i] = 1 << (slot & 31);
    }
    this.#word = word;
    this.#bit = bit;
    this.#toFree = this.masks.freeAt - this.masks.doneAt;
    this.#mask = new Int32Array(this.masks.words);
    this.#after = new Int32Array(this.masks.words);
  }

  /** Number of returns that a complete order has passed. */
  get depth(): number {
    return this.layers.returning.length;
  }

  /** Adds the initial configurations, in which no operation has taken effect. */
  begin(into: Configurations, states: readonly number[]): number[] {
    const found: number[] = [];
    for (const state of states) {
      this.#after.fill(0);
      push(found, this.#enter(into, 0, state, -1, -1));
    }
    return found;
  }

  /**
   * Adds the configurations that follow one at its next return.
   * @param onward receives them
   * @param found receives their rows, the most promising last
   */
  passReturn(from: Configurations, row: number, onward: Configurations, found: number[]): void {
    const layer = from.layer(row);
    const state = from.state(row);
    const ends = this.layers.returning[layer] as number;
    from.readMask(row, this.#mask);
    if (!this.#isTaken(ends)) this.#takeEnding(layer, state, row, onward, found);
    if (this.#isDone(ends)) {
      copy(this.#mask, this.#after);
      this.#pass(ends);
      push(found, this.#enter(onward, layer + 1, state, row, -1));
    }
  }

  /**
   * Adds the configurations that follow one when another operation takes effect before its next return.
   * @param here receives them
   * @param found receives their rows, the most promising last
   */
  takeOthers(from: Configurations, row: number, here: Configurations, found: number[]): void {
    const layer = from.layer(row);
    const state = from.state(row);
    from.readMask(row, this.#mask);
    // Otherwise they can wait until after the return.
    if (this.#isTaken(this.layers.returning[layer] as number)) return;
    this.#takeUnknowns(layer, state, row, here, found);
    this.#takeUnderWay(layer, state, row, here, found);
  }

  #takeUnknowns(layer: number, state: number, row: number, here: Configurations, found: number[]): void {
    for (const field of this.masks.counts) {
      const { since, step, operations } = field.unknowns;
      const used = ((this.#mask[field.word] as number) >>> field.shift) & field.bits;
      if ((since[used] ?? Infinity) > layer) continue;
      for (const next of this.steps.next(state, step)) {
        copy(this.#mask, this.#after);
        this.#takeUnknown(field, layer);
        push(found, this.#enter(here, layer, next, row, operations[used] as number));
      }
    }
  }

  /** Takes each operation under way that need not take effect yet. */
  #takeUnderWay(layer: number, state: number, row: number, here: Configurations, found: number[]): void {
    const { returning, writers, writersFrom } = this.layers;
    const first = writersFrom[layer] as number;
    // The loop runs backwards, so that the operation that was called first is tried first.
    for (let i = (writersFrom[layer + 1] as number) - 1; i >= first; i--) {
      const operation = writers[i] as number;
      if (operation === returning[layer] || this.#isTaken(operation)) continue;
      if (this.#isBehindTwin(layer, operation)) continue;
      for (const next of this.steps.next(state, (this.operations[operation] as SearchOperation).step)) {
        copy(this.#mask, this.#after);
        this.#take(operation, layer);
        push(found, this.#enter(here, layer, next, row, operation));
      }
    }
  }

  /** Takes the operation whose return ends the layer. A reader would have been taken already if it fitted. */
  #takeEnding(layer: number, state: number, row: number, onward: Configurations, found: number[]): void {
    const ends = this.layers.returning[layer] as number;
    const { role, step } = this.operations[ends] as SearchOperation;
    if (role === 'reader') return;
    for (const next of this.steps.next(state, step)) {
      copy(this.#mask, this.#after);
      this.#take(ends, layer);
      this.#pass(ends);
      push(found, this.#enter(onward, layer + 1, next, row, ends));
    }
  }

  /** Returns whether an operation under way has taken effect, or may have, in `#mask`. */
  #isDone(operation: number): boolean {
    return this.#isTaken(operation) || (this.#isSkippable(operation) && this.#isFree(operation));
  }

  #isTaken(operation: number): boolean {
    return ((this.#mask[this.#word[operation] as number] as number) & (this.#bit[operation] as number)) !== 0;
  }

  #isFree(operation: number): boolean {
    const word = (this.#word[operation] as number) + this.#toFree;
    return ((this.#mask[word] as number) & (this.#bit[operation] as number)) !== 0;
  }

  /** Returns whether an operation has a second bit, which says that it may be skipped. */
  #isSkippable(operation: number): boolean {
    return (this.#word[operation] as number) >= this.masks.doneAt;
  }

  /** Returns whether an equal operation that must return earlier has not been taken yet. */
  #isBehindTwin(layer: number, operation: number): boolean {
    const { writers, writersFrom } = this.layers;
    const { step, return: end, isOptional } = this.operations[operation] as SearchOperation;
    if (!this.#isShared[step]) return false;
    for (let i = writersFrom[layer] as number; i < (writersFrom[layer + 1] as number); i++) {
      const other = writers[i] as number;
      const twin = this.operations[other] as SearchOperation;
      if (twin.step !== step || twin.isOptional !== isOptional || other === operation) continue;
      if ((twin.return < end || (twin.return === end && other < operation)) && !this.#isTaken(other))
        return true;
    }
    return false;
  }

  /** Records in `#after` that an operation under way takes effect. */
  #take(operation: number, layer: number): void {
    const after = this.#after;
    const word = this.#word[operation] as number;
    const bit = this.#bit[operation] as number;
    after[word] = (after[word] as number) | bit;
    if ((this.operations[operation] as SearchOperation).role === 'overwriter') this.#freeOverwriters(layer);
    if (word >= this.masks.doneAt) after[word + this.#toFree] = (after[word + this.#toFree] as number) & ~bit;
  }

  #takeUnknown({ unknowns, word, shift }: CountField, layer: number): void {
    this.#after[word] = (this.#after[word] as number) + (1 << shift);
    if (unknowns.role === 'overwriter') this.#freeOverwriters(layer);
  }

  /** Records that an overwriter is taken: every other one under way may have taken effect just before it. */
  #freeOverwriters(layer: number): void {
    const { writers, writersFrom } = this.layers;
    const end = writersFrom[layer + 1] as number;
    for (let i = writersFrom[layer] as number; i < end; i++) {
      const operation = writers[i] as number;
      if ((this.operations[operation] as SearchOperation).role === 'overwriter') this.#free(operation);
    }
  }

  /** Records that optional operations may be skipped from the beginning. */
  #freeOptional(layer: number): void {
    const { writers, writersFrom } = this.layers;
    const end = writersFrom[layer + 1] ?? 0;
    for (let i = writersFrom[layer] as number; i < end; i++) {
      const operation = writers[i] as number;
      if ((this.operations[operation] as SearchOperation).isOptional) this.#free(operation);
    }
  }

  /** Records in `#after` that an operation may have taken effect unseen, unless it was taken. */
  #free(operation: number): void {
    const after = this.#after;
    const word = this.#word[operation] as number;
    const bit = this.#bit[operation] as number;
    if (((after[word] as number) & bit) === 0)
      after[word + this.#toFree] = (after[word + this.#toFree] as number) | bit;
  }

  /** Releases in `#after` the slot of an operation that has returned. */
  #pass(operation: number): void {
    const after = this.#after;
    const word = this.#word[operation] as number;
    const bit = this.#bit[operation] as number;
    after[word] = (after[word] as number) & ~bit;
    if (word >= this.masks.doneAt) after[word + this.#toFree] = (after[word + this.#toFree] as number) & ~bit;
  }

  /** Adds the configuration in `#after`, after taking every reader that fits. */
  #enter(into: Configurations, layer: number, state: number, parent: number, taken: number): number {
    const { readers, readersFrom } = this.layers;
    const after = this.#after;
    const end = readersFrom[layer + 1] ?? 0;
    for (let i = readersFrom[layer] as number; i < end; i++) {
      const operation = readers[i] as number;
      const word = this.#word[operation] as number;
      const bit = this.#bit[operation] as number;
      if (((after[word] as number) & bit) !== 0) continue;
      if (this.steps.next(state, (this.operations[operation] as SearchOperation).step).length > 0)
        after[word] = (after[word] as number) | bit;
    }
    if (this.#hasOptional) this.#freeOptional(layer);
    return into.add(layer, state, this.#after, parent, taken);
  }
}

function push(found: number[], row: number): void {
  if (row >= 0) found.push(row);
}

/** Copies a mask; for a few words a loop is faster than `set`. */
function copy(from: Int32Array, to: Int32Array): void {
  for (let word = 0; word < from.length; word++) to[word] = from[word] as number;
}
