// k-atomicity (Aiyer, Alvisi and Bazzi, "On the availability of non-strict quorum systems", DISC 2005). A key is
// k-atomic if, in some order that respects real time, every read returns one of the k latest values.

import type { Bounds } from '../../api/staleness.js';
import { upperBound } from '../../base/binary-search.js';
import { PrefixCounts } from './fenwick.js';
import { argsort, smallestGamma, type Zones } from './zones.js';

/**
 * Returns bounds on the smallest k for which a key is k-atomic. They are exact for 1 and 2. No polynomial algorithm
 * is known for larger k, so a search with a limited budget narrows the gap between two simple bounds.
 * @param zones zones by event index
 */
export function smallestK(zones: Zones): Bounds {
  if (smallestGamma(zones) === 0) return { atLeast: 1, atMost: 1 };
  let { atLeast, atMost } = simpleBounds(zones);
  // The lower bound is usually tight, so it is tried before bisecting.
  let untried = atLeast;
  for (let k = atLeast; k < atMost; k = (untried + atMost) >>> 1) {
    const exists = findOrder(zones, k);
    if (exists) atMost = k;
    else untried = k + 1;
    if (exists === false) atLeast = k + 1;
  }
  return { atLeast, atMost };
}

/**
 * The lower bound counts the values that definitely fall between a value and its last read. The upper bound is the
 * better of two simple orders: by `written` and by `firstEnd`.
 */
function simpleBounds({ written, firstEnd, lastRead }: Zones): Bounds {
  const byFirstEnd = argsort(firstEnd);
  const rankByFirstEnd = new Int32Array(byFirstEnd.length);
  for (const [rank, index] of byFirstEnd.entries()) rankByFirstEnd[index] = rank;

  const present = new PrefixCounts(written.length);
  let count = 0;
  let lastWritten = -1;
  let [lower, upperByFirstEnd, upperByWritten] = [2, 1, 1];
  for (const index of argsort(lastRead)) {
    const readAt = lastRead[index] as number;
    while (count < byFirstEnd.length && (firstEnd[byFirstEnd[count] as number] as number) < readAt) {
      const rank = byFirstEnd[count++] as number;
      present.add(rank);
      lastWritten = Math.max(lastWritten, rank);
    }
    const newer = count - present.ofFirst(upperBound(written, firstEnd[index] as number));
    lower = Math.max(lower, newer + 1);
    upperByFirstEnd = Math.max(upperByFirstEnd, count - (rankByFirstEnd[index] as number));
    upperByWritten = Math.max(upperByWritten, lastWritten - index + 1);
  }
  return { atLeast: lower, atMost: Math.min(upperByFirstEnd, upperByWritten) };
}

/** The budget of a search for k > 2: steps per value, and a minimum. */
const STEPS_PER_VALUE = 8;
const MIN_STEPS = 20_000;

/**
 * Returns whether a key is k-atomic, or undefined if the budget runs out, which happens only for k > 2.
 *
 * This generalizes LBT (Golab, Hurwitz and Li, "On the k-atomicity-verification problem", ICDCS 2013). Only the
 * writes need to be ordered. The order must respect zones, and a value may be at most k − 1 positions before any
 * value whose `firstEnd` precedes its last read.
 *
 * The order is built backward. Placing a value makes all values that were read after its `firstEnd` due within k − 1
 * steps. When nothing is due, an epoch ends: the remaining values are an independent problem, so the search never
 * backtracks beyond that point. Within an epoch it uses iterative deepening, so the cost is proportional to that of
 * the shortest successful attempt.
 */
export function findOrder(zones: Zones, k: number): boolean | undefined {
  const search = new Search(zones, k);
  let budget = k > 2 ? Math.max(MIN_STEPS, STEPS_PER_VALUE * zones.written.length) : Infinity;
  while (!search.isDone) {
    let limit = 16;
    for (let found = search.epoch(limit); found !== true; found = search.epoch(limit)) {
      if (found === false) return false;
      budget -= search.steps;
      if (budget < 0) return undefined;
      limit *= 2;
    }
    budget -= search.steps;
  }
  return true;
}

/** The placement of one value, with what is needed to undo it. */
interface Step {
  readonly value: number;
  /** The minimum `firstEnd` among the values placed earlier in this epoch. */
  readonly earliest: number;
  /** The candidates for the next step, and how many have been tried. */
  choices: readonly number[];
  tried: number;
}

class Search {
  readonly #k: number;
  readonly #zones: Zones;
  /** The remaining values, in three orders. */
  readonly #byWritten: DancingLinks;
  readonly #byFirstEnd: DancingLinks;
  readonly #byLastRead: DancingLinks;
  /** For each value that is due, the step by which it must be placed. */
  readonly #due: Int32Array;
  #earliest = Infinity;
  /** Number of steps in completed epochs. */
  #settled = 0;
  readonly #path: Step[] = [];
  /** Number of steps of the last `epoch` call, including those that were undone. */
  steps = 0;

  constructor(zones: Zones, k: number) {
    this.#k = k;
    this.#zones = zones;
    this.#byWritten = new DancingLinks(Int32Array.from(zones.written, (_, index) => index));
    this.#byFirstEnd = new DancingLinks(argsort(zones.firstEnd));
    this.#byLastRead = new DancingLinks(argsort(zones.lastRead));
    this.#due = new Int32Array(zones.written.length);
  }

  get isDone(): boolean {
    return this.#byWritten.isEmpty;
  }

  /**
   * Places values until none is due.
   * @param limit maximum number of steps for each candidate first value
   * @returns false if there is no order, and undefined if more steps might find one
   */
  epoch(limit: number): boolean | undefined {
    this.steps = 0;
    let isInconclusive = false;
    for (const value of this.#choices()) {
      const found = this.#epochFrom(value, limit);
      if (found) return true;
      if (found === undefined) isInconclusive = true;
    }
    return isInconclusive ? undefined : false;
  }

  #epochFrom(first: number, limit: number): boolean | undefined {
    const path = this.#path;
    const until = this.steps + limit;
    if (!this.#place(first)) return false;
    for (let step = path.at(-1); step; step = path.at(-1)) {
      if (!this.#hasDue()) {
        this.#settled += path.length;
        path.length = 0;
        this.#earliest = Infinity;
        return true;
      }
      if (this.steps >= until) {
        while (path.length > 0) this.#undo();
        return undefined;
      }
      const next = step.choices[step.tried++];
      if (next === undefined) this.#undo();
      else this.#place(next);
    }
    return false;
  }

  /**
   * Places a value before all placed ones. If another value would then miss its deadline, undoes this and returns
   * false.
   */
  #place(value: number): boolean {
    this.steps++;
    const step: Step = { value, earliest: this.#earliest, choices: [], tried: 0 };
    this.#byWritten.remove(value);
    this.#byFirstEnd.remove(value);
    this.#byLastRead.remove(value);
    this.#path.push(step);
    const end = this.#zones.firstEnd[value] as number;
    if (end < this.#earliest) this.#earliest = end;
    const urgent = this.#urgent(step.earliest);
    if (urgent === undefined) {
      this.#undo();
      return false;
    }
    step.choices = urgent.length > 0 ? urgent.filter((next) => this.#mayBeLast(next)) : this.#choices();
    return true;
  }

  #undo(): void {
    const { value, earliest } = this.#path.pop() as Step;
    this.#earliest = earliest;
    this.#byLastRead.restore(value);
    this.#byFirstEnd.restore(value);
    this.#byWritten.restore(value);
  }

  /** Returns whether any remaining value is due. */
  #hasDue(): boolean {
    const { last } = this.#byLastRead;
    return last >= 0 && (this.#zones.lastRead[last] as number) > this.#earliest;
  }

  /**
   * Returns the values of which one must be placed next, an empty list if there is slack, or undefined if a deadline
   * cannot be met. Values become due in descending order of their last reads.
   * @param before the value of `#earliest` before the latest step
   */
  #urgent(before: number): readonly number[] | undefined {
    const { lastRead } = this.#zones;
    const now = this.#settled + this.#path.length;
    const due: number[] = [];
    let urgent = 0;
    for (let index = this.#byLastRead.last; index >= 0; index = this.#byLastRead.before(index)) {
      const read = lastRead[index] as number;
      if (read <= this.#earliest) break;
      if (read <= before) this.#due[index] = now + this.#k - 1;
      due.push(index);
      const slack = (this.#due[index] as number) - now - due.length;
      if (slack < 0) return undefined;
      if (slack === 0 && urgent === 0) urgent = due.length;
    }
    return due.slice(0, urgent);
  }

  /** Returns the remaining values that may come last, by descending `firstEnd`, which makes the fewest values due. */
  #choices(): readonly number[] {
    const choices: number[] = [];
    for (
      let value = this.#byFirstEnd.last;
      value >= 0 && this.#mayBeLast(value);
      value = this.#byFirstEnd.before(value)
    ) {
      choices.push(value);
    }
    return choices;
  }

  /** Returns whether no remaining value was written after the `firstEnd` of this one. */
  #mayBeLast(value: number): boolean {
    return (this.#zones.firstEnd[value] as number) >= (this.#zones.written[this.#byWritten.last] as number);
  }
}

/** A doubly linked list whose removals are undone in reverse order (Knuth's dancing links). */
class DancingLinks {
  readonly #end: number;
  readonly #next: Int32Array;
  readonly #previous: Int32Array;

  constructor(order: Int32Array) {
    this.#end = order.length;
    this.#next = new Int32Array(order.length + 1);
    this.#previous = new Int32Array(order.length + 1);
    let previous = this.#end;
    for (const index of order) {
      this.#previous[index] = previous;
      this.#next[previous] = index;
      previous = index;
    }
    this.#next[previous] = this.#end;
    this.#previous[this.#end] = previous;
  }

  get isEmpty(): boolean {
    return this.#next[this.#end] === this.#end;
  }

  /** The last value, or -1 if the list is empty. */
  get last(): number {
    return this.before(this.#end);
  }

  /** Returns the predecessor of a value, or -1. */
  before(value: number): number {
    const found = this.#previous[value] as number;
    return found === this.#end ? -1 : found;
  }

  remove(value: number): void {
    const [next, previous] = [this.#next[value] as number, this.#previous[value] as number];
    this.#next[previous] = next;
    this.#previous[next] = previous;
  }

  restore(value: number): void {
    this.#next[this.#previous[value] as number] = value;
    this.#previous[this.#next[value] as number] = value;
  }
}
