// Preprocessing for the search: splits a history into layers at its returns, and lays out the bit masks that record
// which pending operations have taken effect.

import { appendTo, countBelow, indexesWhere } from '../core/arrays.js';

/** An operation encoded for the search. */
export interface SearchOperation {
  readonly call: number;
  /** `Infinity` if the outcome is unknown. */
  readonly return: number;
  /** Number of the operation in `Transitions`. */
  readonly step: number;
  readonly role: Role;
  /** True if it either took effect before its return or had no effect. */
  readonly isOptional?: boolean;
}

/**
 * What the search may assume about an operation:
 *
 * - `reader`: it never changes the state.
 * - `overwriter`: it is always legal, and its resulting state does not depend on the previous one.
 * - `updater`: nothing.
 */
export type Role = 'reader' | 'overwriter' | 'updater';

/** Returns the kind of slot that an operation occupies. Optional updaters need two bits, like overwriters. */
export const slotRole = ({ role, isOptional = false }: SearchOperation): Role =>
  isOptional && role === 'updater' ? 'overwriter' : role;

/** Identical operations with an unknown outcome. They are interchangeable, so the search only counts them. */
export interface Unknowns {
  readonly step: number;
  readonly role: Role;
  /** Indexes of the operations, in call order. */
  readonly operations: readonly number[];
  /** The first layer in which each of them is pending. */
  readonly since: readonly number[];
}

/**
 * A history split at its returns. Within a layer, any pending operation may take effect, and at its end the returning
 * one must have. Each pending operation occupies a slot, which is a bit in the masks and is reused after its return,
 * so the width of a mask depends on the concurrency of the history rather than its length. Each role has separate
 * slots.
 */
export interface Layers {
  /** The operation that returns at the end of each layer, in order. */
  readonly returning: readonly number[];
  readonly slots: Readonly<Record<Role, number>>;
  readonly slotOf: readonly number[];
  /** The pending readers of layer `l` are `readers[readersFrom[l]]` up to `readers[readersFrom[l + 1]]`, exclusive. */
  readonly readers: readonly number[];
  readonly readersFrom: readonly number[];
  /** The same for overwriters and updaters. */
  readonly writers: readonly number[];
  readonly writersFrom: readonly number[];
  readonly unknowns: readonly Unknowns[];
}

/**
 * Splits a history into layers. Calls sort before returns with the same time. It uses plain arrays, because most
 * histories are small and typed arrays are slow to allocate.
 */
export function layersOf(operations: readonly SearchOperation[]): Layers {
  const operationAt = (position: number): SearchOperation => operations[position] as SearchOperation;
  const calls = indexesWhere(operations, (operation) => operation.return < Infinity);
  const returning = calls.slice().sort((a, b) => operationAt(a).return - operationAt(b).return || a - b);
  calls.sort((a, b) => operationAt(a).call - operationAt(b).call || a - b);
  const slots = new Slots();
  const slotOf = new Array<number>(operations.length).fill(0);
  const [readers, writers] = [new PendingLists(), new PendingLists()];
  let called = 0;
  for (const returned of returning) {
    const end = operationAt(returned).return;
    for (; called < calls.length; called++) {
      const position = calls[called] as number;
      const operation = operationAt(position);
      if (operation.call > end) break;
      slotOf[position] = slots.take(slotRole(operation));
      (operation.role === 'reader' ? readers : writers).now.push(position);
    }
    readers.endLayer();
    writers.endLayer();
    (operationAt(returned).role === 'reader' ? readers : writers).leave(returned);
    slots.free(slotRole(operationAt(returned)), slotOf[returned] as number);
  }
  return {
    returning,
    slots: slots.counts,
    slotOf,
    readers: readers.all,
    readersFrom: readers.from,
    writers: writers.all,
    writersFrom: writers.from,
    unknowns: returning.length < operations.length ? unknownsOf(operations, returning) : [],
  };
}

/** Up to this many operations, the layers take at most 400 MB and are not measured. */
const MAX_UNMEASURED = 10_000;

/** Estimates the memory of the layers, which is quadratic if all operations overlap. Returns 0 for short histories. */
export function bytesOfLayers(operations: readonly SearchOperation[]): number {
  if (operations.length <= MAX_UNMEASURED) return 0;
  const returning = operations.filter((operation) => operation.return < Infinity);
  const calls = Float64Array.from(returning, ({ call }) => call).sort();
  const returns = Float64Array.from(returning, (operation) => operation.return).sort();
  let pending = 0;
  let called = 0;
  for (let returned = 0; returned < returns.length; returned++) {
    while (called < calls.length && (calls[called] as number) <= (returns[returned] as number)) called++;
    pending += called - returned;
  }
  return 8 * pending;
}

/** The pending operations of each layer. */
class PendingLists {
  readonly now: number[] = [];
  readonly all: number[] = [];
  readonly from: number[] = [0];

  endLayer(): void {
    for (const operation of this.now) this.all.push(operation);
    this.from.push(this.all.length);
  }

  /** Removes an operation, preserving call order. */
  leave(operation: number): void {
    const { now: current } = this;
    for (let i = current.indexOf(operation) + 1; i < current.length; i++)
      current[i - 1] = current[i] as number;
    current.pop();
  }
}

/** A slot allocator for each role. */
class Slots {
  readonly counts: Record<Role, number> = { reader: 0, overwriter: 0, updater: 0 };
  readonly #free: Record<Role, number[]> = { reader: [], overwriter: [], updater: [] };

  take(role: Role): number {
    return this.#free[role].pop() ?? this.counts[role]++;
  }

  free(role: Role, slot: number): void {
    this.#free[role].push(slot);
  }
}

/** Groups the operations with an unknown outcome, ignoring readers and those called after the last return. */
function unknownsOf(operations: readonly SearchOperation[], returning: readonly number[]): Unknowns[] {
  const ends = returning.map((position) => (operations[position] as SearchOperation).return);
  const last = ends.at(-1) ?? -Infinity;
  const byStep = new Map<number, number[]>();
  for (let position = 0; position < operations.length; position++) {
    const { call, return: end, step, role } = operations[position] as SearchOperation;
    if (end < Infinity || role === 'reader' || call > last) continue;
    appendTo(byStep, step, position);
  }
  return [...byStep].map(([step, group]) => {
    const callOf = (position: number): number => (operations[position] as SearchOperation).call;
    group.sort((a, b) => callOf(a) - callOf(b) || a - b);
    const { role } = operations[group[0] as number] as SearchOperation;
    const since = group.map((position) => countBelow(ends, callOf(position)));
    return { step, role, operations: group, since };
  });
}

/** The bit field of a mask that counts one group of `Unknowns`. */
export interface CountField {
  readonly unknowns: Unknowns;
  readonly word: number;
  readonly shift: number;
  /** The mask of the field, shifted down to bit 0. */
  readonly bits: number;
}

/**
 * The layout of a mask, in 32-bit words:
 *
 * 1. A "taken" bit for each updater slot.
 * 2. A "taken" bit for each reader slot.
 * 3. A "taken" bit for each overwriter slot.
 * 4. A "free" bit for each overwriter slot: the operation may have taken effect unobserved, just before the last
 *    overwriter that was taken. It can still be taken, but does not have to be. Optional operations are always free.
 * 5. For each group of `Unknowns`, the number that have taken effect.
 */
export class Masks {
  readonly words: number;
  readonly readersAt: number;
  readonly doneAt: number;
  readonly freeAt: number;
  readonly counts: readonly CountField[];
  readonly #countsAt: number;
  /** For each word of counts, a guard bit above each field, so that one subtraction compares all fields. */
  readonly #guards: Int32Array;

  constructor({ slots, unknowns }: Layers) {
    this.readersAt = wordsFor(slots.updater);
    this.doneAt = this.readersAt + wordsFor(slots.reader);
    this.freeAt = this.doneAt + wordsFor(slots.overwriter);
    this.#countsAt = this.freeAt + wordsFor(slots.overwriter);
    const counts: CountField[] = [];
    const guards: number[] = [];
    let used = 32;
    for (const group of unknowns) {
      const width = 32 - Math.clz32(group.operations.length);
      if (used + width + 1 > 32) {
        guards.push(0);
        used = 0;
      }
      const word = guards.length - 1;
      counts.push({ unknowns: group, word: this.#countsAt + word, shift: used, bits: 2 ** width - 1 });
      used += width + 1;
      guards[word] = (guards[word] as number) | (1 << (used - 1));
    }
    this.counts = counts;
    this.#guards = Int32Array.from(guards);
    this.words = this.#countsAt + guards.length;
  }

  /**
   * Returns whether mask `b` dominates mask `a`, meaning that in the same state it allows everything that `a` allows.
   * That is the case if the updaters are equal, and `b` has at least the same readers taken, overwriters free, and
   * unknown operations remaining.
   */
  dominates(b: Int32Array, bOffset: number, a: Int32Array, aOffset: number): boolean {
    let word = 0;
    for (; word < this.readersAt; word++) {
      if (a[aOffset + word] !== b[bOffset + word]) return false;
    }
    for (; word < this.doneAt; word++) {
      if ((a[aOffset + word] as number) & ~(b[bOffset + word] as number)) return false;
    }
    const toFree = this.freeAt - this.doneAt;
    for (; word < this.freeAt; word++) {
      const differs = (a[aOffset + word] as number) ^ (b[bOffset + word] as number);
      const aFree = a[aOffset + word + toFree] as number;
      if (~(b[bOffset + word + toFree] as number) & (differs | aFree)) return false;
    }
    for (let index = 0; index < this.#guards.length; index++) {
      const guards = this.#guards[index] as number;
      const more = ((a[aOffset + this.#countsAt + index] as number) | guards) >>> 0;
      const fewer = (b[bOffset + this.#countsAt + index] as number) >>> 0;
      if (((more - fewer) & guards) !== guards) return false;
    }
    return true;
  }
}

const wordsFor = (slots: number): number => (slots + 31) >>> 5;
