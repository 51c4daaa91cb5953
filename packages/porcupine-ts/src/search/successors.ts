// The successor function of the search. Masks are modified in two scratch buffers, so that nothing is allocated.

import type { Configurations } from './configurations.js';
import { type CountField, type Layers, layersOf, Masks, type SearchOperation, slotRole } from './layers.js';

/** A transition function on numbered states and operations (see `Transitions`). The initial state is 0. */
export interface Steps {
  next(state: number, operation: number): readonly number[];
  /** Approximate memory used by the known states. */
  readonly bytes: number;
}

/** Generates the successors of configurations. */
export class Successors {
  readonly operations: readonly SearchOperation[];
  readonly steps: Steps;
  readonly layers: Layers;
  readonly masks: Masks;
  readonly #hasOptional: boolean;
  /** For each step, true if several operations share it. */
  readonly #isShared: readonly boolean[];
  /** For each operation, the word and bit of a mask that record whether it was taken. */
  readonly #word: readonly number[];
  readonly #bit: readonly number[];
  /** Distance in words from the "taken" bit of an overwriter to its "free" bit. */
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

  /** Number of returns in the history. */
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
   * Adds the successors of a configuration that get past its next return.
   * @param onward receives the configurations
   * @param found receives their rows, the most promising last
   */
  passReturn(from: Configurations, row: number, onward: Configurations, found: number[]): void {
    const layer = from.layer(row);
    const state = from.state(row);
    const returning = this.layers.returning[layer] as number;
    from.readMask(row, this.#mask);
    if (!this.#isTaken(returning)) this.#takeReturning(layer, state, row, onward, found);
    if (this.#isDone(returning)) {
      copy(this.#mask, this.#after);
      this.#release(returning);
      push(found, this.#enter(onward, layer + 1, state, row, -1));
    }
  }

  /**
   * Adds the successors of a configuration in which another operation takes effect before the next return.
   * @param here receives the configurations
   * @param found receives their rows, the most promising last
   */
  takeOthers(from: Configurations, row: number, here: Configurations, found: number[]): void {
    const layer = from.layer(row);
    const state = from.state(row);
    from.readMask(row, this.#mask);
    // If the returning operation has been taken, the others can wait until the next layer.
    if (this.#isTaken(this.layers.returning[layer] as number)) return;
    this.#takeUnknowns(layer, state, row, here, found);
    this.#takePending(layer, state, row, here, found);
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

  /** Takes each pending writer other than the returning one. */
  #takePending(layer: number, state: number, row: number, here: Configurations, found: number[]): void {
    const { returning, writers, writersFrom } = this.layers;
    const first = writersFrom[layer] as number;
    // The loop runs backward, so that the operation that was called first is tried first.
    for (let i = (writersFrom[layer + 1] as number) - 1; i >= first; i--) {
      const operation = writers[i] as number;
      if (operation === returning[layer] || this.#isTaken(operation)) continue;
      if (this.#hasEarlierDuplicate(layer, operation)) continue;
      for (const next of this.steps.next(state, (this.operations[operation] as SearchOperation).step)) {
        copy(this.#mask, this.#after);
        this.#take(operation, layer);
        push(found, this.#enter(here, layer, next, row, operation));
      }
    }
  }

  /** Takes the returning operation. A reader would already have been taken if it were legal. */
  #takeReturning(layer: number, state: number, row: number, onward: Configurations, found: number[]): void {
    const returning = this.layers.returning[layer] as number;
    const { role, step } = this.operations[returning] as SearchOperation;
    if (role === 'reader') return;
    for (const next of this.steps.next(state, step)) {
      copy(this.#mask, this.#after);
      this.#take(returning, layer);
      this.#release(returning);
      push(found, this.#enter(onward, layer + 1, next, row, returning));
    }
  }

  /** Returns whether a pending operation has taken effect in `#mask`, or may be skipped. */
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

  /** Returns whether an operation has a "free" bit. */
  #isSkippable(operation: number): boolean {
    return (this.#word[operation] as number) >= this.masks.doneAt;
  }

  /** Symmetry reduction: returns whether an identical operation that returns earlier has not been taken yet. */
  #hasEarlierDuplicate(layer: number, operation: number): boolean {
    const { writers, writersFrom } = this.layers;
    const { step, return: end, isOptional } = this.operations[operation] as SearchOperation;
    if (!this.#isShared[step]) return false;
    for (let i = writersFrom[layer] as number; i < (writersFrom[layer + 1] as number); i++) {
      const other = writers[i] as number;
      const candidate = this.operations[other] as SearchOperation;
      if (candidate.step !== step || candidate.isOptional !== isOptional || other === operation) continue;
      if (
        (candidate.return < end || (candidate.return === end && other < operation)) &&
        !this.#isTaken(other)
      )
        return true;
    }
    return false;
  }

  /** Marks a pending operation as taken in `#after`. */
  #take(operation: number, layer: number): void {
    const after = this.#after;
    const word = this.#word[operation] as number;
    const bit = this.#bit[operation] as number;
    after[word] = (after[word] as number) | bit;
    if ((this.operations[operation] as SearchOperation).role === 'overwriter')
      this.#freeWriters(layer, 'overwriters');
    if (word >= this.masks.doneAt) after[word + this.#toFree] = (after[word + this.#toFree] as number) & ~bit;
  }

  #takeUnknown({ unknowns, word, shift }: CountField, layer: number): void {
    this.#after[word] = (this.#after[word] as number) + (1 << shift);
    if (unknowns.role === 'overwriter') this.#freeWriters(layer, 'overwriters');
  }

  /**
   * Marks pending writers that have not been taken as free in `#after`. Overwriters become free when another one is
   * taken, because they may have taken effect just before it. Optional operations are always free.
   */
  #freeWriters(layer: number, which: 'overwriters' | 'optional'): void {
    const { writers, writersFrom } = this.layers;
    const after = this.#after;
    const end = writersFrom[layer + 1] ?? 0;
    for (let i = writersFrom[layer] as number; i < end; i++) {
      const operation = writers[i] as number;
      const { role, isOptional } = this.operations[operation] as SearchOperation;
      if (which === 'optional' ? !isOptional : role !== 'overwriter') continue;
      const word = this.#word[operation] as number;
      const bit = this.#bit[operation] as number;
      if (((after[word] as number) & bit) === 0)
        after[word + this.#toFree] = (after[word + this.#toFree] as number) | bit;
    }
  }

  /** Releases the slot of a returned operation in `#after`. */
  #release(operation: number): void {
    const after = this.#after;
    const word = this.#word[operation] as number;
    const bit = this.#bit[operation] as number;
    after[word] = (after[word] as number) & ~bit;
    if (word >= this.masks.doneAt) after[word + this.#toFree] = (after[word + this.#toFree] as number) & ~bit;
  }

  /** Takes every legal reader, and adds the configuration in `#after`. */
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
    if (this.#hasOptional) this.#freeWriters(layer, 'optional');
    return into.add(layer, state, this.#after, parent, taken);
  }
}

function push(found: number[], row: number): void {
  if (row >= 0) found.push(row);
}

/** For a few words, a loop is faster than `TypedArray.set`. */
function copy(from: Int32Array, to: Int32Array): void {
  for (let word = 0; word < from.length; word++) to[word] = from[word] as number;
}
