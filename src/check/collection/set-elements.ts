import type { Scalar } from 'porcupine-ts';
import { completionPositionOf, HistoryError, isList, type Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { scalarOf } from '../core/values.js';

/** Names of operations that add an element. The order of a log is judged separately (`log-prefix`). */
export const adding = ['add', 'append', 'broadcast'];
export const removing = ['remove', 'delete'];
export const reading = ['read', 'get'];

/** The operations on one element of a set. */
export interface SetElement {
  readonly value: Value;
  /** Its first add that did not fail. */
  add?: Operation;
  /** Its add that was acknowledged first. */
  acknowledged?: Operation;
  /** An add that failed, if all did. */
  failed?: Operation;
  /** True if a client tried to remove it, and was not refused. */
  isRemoved: boolean;
  /** The first completed removal that was acknowledged and began after all adds had ended. */
  gone?: Operation;
  /** The first completed read that shows the element, of those that ended after its add had begun. */
  firstSeen?: Operation;
  /** The last-invoked read that shows the element, and the last completed one. */
  lastSeenBegun?: Operation;
  lastSeenEnded?: Operation;
  /** The last-invoked read that lacks the element. */
  lastMissed?: Operation;
  /**
   * The first read that shows the element although no successful or uncertain add of it had begun when the read ended.
   */
  unexpected?: Operation;
  /** The first read that shows the element more than once, and the number of copies. */
  repeated?: { readonly read: Operation; copies: number };
}

/** The operations on one set, by element. */
export interface SetHistory {
  /** The set's key, if it has one. */
  readonly about: { readonly key?: string };
  readonly elements: readonly SetElement[];
  /** Reads that were answered, in order of invocation. */
  readonly reads: readonly Operation[];
}

/**
 * Sorts a history of sets by key and by element, in time linear in the total length of all answers.
 * @throws HistoryError when a read did not answer a list
 */
export function setsOf({ operations }: History): SetHistory[] {
  const sets = new Map<string | undefined, SetBuilder>();
  const setOf = ({ key }: Operation): SetBuilder => {
    const set = sets.get(key) ?? new SetBuilder(key);
    sets.set(key, set);
    return set;
  };
  for (const operation of operations) {
    if (adding.includes(operation.f)) setOf(operation).added(operation);
    if (removing.includes(operation.f)) setOf(operation).removed(operation);
  }
  for (const operation of operations) {
    if (operation.type === 'ok' && reading.includes(operation.f)) setOf(operation).read(operation);
  }
  return [...sets.values()].map((set) => set.finish());
}

/** An element while reads are processed in order of invocation. */
interface Followed extends SetElement {
  /** Positions of the last read that showed it, and of the last one before that which did not; -1 if there is none. */
  seenAt: number;
  missedAt: number;
  /** Time at which its last add that did not fail ended; infinite if unknown. */
  addedBy: number;
}

class SetBuilder {
  readonly #about: { readonly key?: string };
  readonly #elements = new Map<Scalar, Followed>();
  readonly #reads: Operation[] = [];

  constructor(key: string | undefined) {
    this.#about = key === undefined ? {} : { key };
  }

  added(operation: Operation): void {
    const element = this.#element(operation.input);
    if (operation.type === 'fail') {
      element.failed ??= operation;
      return;
    }
    element.add ??= operation;
    element.addedBy = Math.max(element.addedBy, operation.completedIndex);
    delete element.gone;
    if (operation.type !== 'ok') return;
    if (operation.completedIndex < (element.acknowledged?.completedIndex ?? Infinity)) {
      element.acknowledged = operation;
    }
  }

  removed(operation: Operation): void {
    if (operation.type === 'fail') return;
    const element = this.#element(operation.input);
    element.isRemoved = true;
    if (operation.type !== 'ok' || operation.index < element.addedBy) return;
    if (operation.completedIndex < (element.gone?.completedIndex ?? Infinity)) element.gone = operation;
  }

  read(read: Operation): void {
    const position = this.#reads.push(read) - 1;
    for (const value of elementsOf(read)) {
      const element = this.#element(value);
      if (element.seenAt === position) repeat(element, read);
      else see(element, read, position);
    }
  }

  finish(): SetHistory {
    const reads = this.#reads;
    for (const element of this.#elements.values()) {
      const last = reads.length - 1;
      const missed = reads[element.seenAt === last ? element.missedAt : last];
      if (missed) element.lastMissed = missed;
    }
    return { about: this.#about, elements: [...this.#elements.values()], reads };
  }

  #element(value: Value): Followed {
    const name = scalarOf(value);
    let element = this.#elements.get(name);
    if (!element) {
      element = { value, isRemoved: false, seenAt: -1, missedAt: -1, addedBy: -1 };
      this.#elements.set(name, element);
    }
    return element;
  }
}

function see(element: Followed, read: Operation, position: number): void {
  if (position > element.seenAt + 1) element.missedAt = position - 1;
  element.seenAt = position;
  element.lastSeenBegun = read;
  if (read.completedIndex > (element.lastSeenEnded?.completedIndex ?? -1)) element.lastSeenEnded = read;
  if (!element.add || element.add.index > read.completedIndex) element.unexpected ??= read;
  else if (read.completedIndex < (element.firstSeen?.completedIndex ?? Infinity)) element.firstSeen = read;
}

function repeat(element: SetElement, read: Operation): void {
  element.repeated ??= { read, copies: 1 };
  if (element.repeated.read === read) element.repeated.copies++;
}

/**
 * Returns the answer of a read of a whole set.
 * @throws HistoryError when it is not a list
 */
export function elementsOf(operation: Operation): readonly Value[] {
  const { f, output } = operation;
  if (isList(output)) return output;
  // The set does not exist yet.
  if (output === null) return [];
  throw new HistoryError(
    completionPositionOf(operation),
    `expected the answer of this ${f} to be a list of the elements of a set, but it is ${formatJson(output)}.`,
  );
}

/**
 * Returns whether clients add elements and read lists of all of them. Elements that are appended to a log must be
 * unique.
 */
export function isSetHistory({ operations }: History): boolean {
  const isFit = ({ f, type, input, output }: Operation): boolean =>
    type !== 'ok' || !reading.includes(f) || (isList(output ?? []) && !Number.isInteger(input));
  return (
    operations.some(({ f }) => adding.includes(f)) && operations.every(isFit) && appendsAreUnique(operations)
  );
}

function appendsAreUnique(operations: readonly Operation[]): boolean {
  const appended = operations.filter(({ f, type }) => f === 'append' && type !== 'fail');
  const names = appended.map(({ key, input }) => formatJson([key ?? null, scalarOf(input)]));
  return new Set(names).size === names.length;
}
