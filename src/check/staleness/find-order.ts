import { ranks } from './ranks.js';
import type { Zones } from './zones.js';

/** Maximum number of steps per value in a search for k > 2; and the minimum of the resulting limit, for few values. */
const STEPS_PER_VALUE = 8;
const LEAST_STEPS = 20_000;

/**
 * Searches for an order of a key's values in which every read returns one of the k latest: true if there is one, false
 * if there is none, undefined if reasonable effort does not decide it, which happens only for k > 2.
 *
 * Only the writes need an order. It must respect zones: a value that certainly existed before another one was written
 * comes before that one. The best place for a read is behind all values that certainly existed when it was invoked, so
 * its value may be at most k − 1 places before each of these.
 *
 * The order is built from its end, as by the algorithm LBT (Golab, Hurwitz and Li, "On the k-atomicity-verification
 * problem", ICDCS 2013), here for any k. When a value is put at the end, all values whose last read began after it
 * certainly existed become due within the next k − 1 steps. When none is due, the remaining values are a problem of
 * their own that does not depend on the steps so far, so these are never undone. For k = 2, each step that makes a
 * value due leaves only one next step. Attempts are abandoned when others may be shorter, and repeated with twice the
 * steps, so the total effort is proportional to that of the shortest.
 * @param zones zones by indexes of events
 */
export function findOrder(zones: Zones, k: number): boolean | undefined {
  const search = new Search(zones, k);
  let left = k > 2 ? Math.max(LEAST_STEPS, STEPS_PER_VALUE * zones.written.length) : Infinity;
  while (!search.isDone) {
    let limit = 16;
    for (let found = search.stretch(limit); found !== true; found = search.stretch(limit)) {
      if (found === false) return false;
      left -= search.steps;
      if (left < 0) return undefined;
      limit *= 2;
    }
    left -= search.steps;
  }
  return true;
}

/** A step of the search: a value that was put before those so far, and the data for undoing it. */
interface Step {
  readonly value: number;
  /** Before this step, the earliest time at which one of the values put so far certainly existed. */
  readonly earliest: number;
  /** Values that may come next, and the number of them that were tried. */
  choices: readonly number[];
  tried: number;
}

class Search {
  readonly #k: number;
  readonly #zones: Zones;
  /** The remaining values, in three orders. */
  readonly #byWritten: Ring;
  readonly #byFirstEnd: Ring;
  readonly #byLastRead: Ring;
  /**
   * For each value, the step by which it must have been put, if one of the values put so far certainly existed before
   * its last read.
   */
  readonly #due: Int32Array;
  #earliest = Infinity;
  /** Number of steps that can no longer be undone; and the steps that can. */
  #settled = 0;
  readonly #path: Step[] = [];
  /** Number of steps that the last call of `stretch` took, including those that were undone. */
  steps = 0;

  constructor(zones: Zones, k: number) {
    this.#k = k;
    this.#zones = zones;
    this.#byWritten = new Ring(Int32Array.from(zones.written, (_, index) => index));
    this.#byFirstEnd = new Ring(ranks(zones.firstEnd));
    this.#byLastRead = new Ring(ranks(zones.lastRead));
    this.#due = new Int32Array(zones.written.length);
  }

  get isDone(): boolean {
    return this.#byWritten.isEmpty;
  }

  /**
   * Continues until no value is due.
   * @param limit maximum number of steps for each value that may come first
   * @returns false if there is no order; undefined if there may be one with more steps
   */
  stretch(limit: number): boolean | undefined {
    this.steps = 0;
    let mayBe = false;
    for (const value of this.#choices()) {
      const found = this.#stretchFrom(value, limit);
      if (found) return true;
      if (found === undefined) mayBe = true;
    }
    return mayBe ? undefined : false;
  }

  #stretchFrom(first: number, limit: number): boolean | undefined {
    const path = this.#path;
    const until = this.steps + limit;
    if (!this.#put(first)) return false;
    for (let step = path.at(-1); step; step = path.at(-1)) {
      if (!this.#owes()) {
        this.#settled += path.length;
        path.length = 0;
        this.#earliest = Infinity;
        return true;
      }
      if (this.steps >= until) {
        while (path.length > 0) this.#takeBack();
        return undefined;
      }
      const next = step.choices[step.tried++];
      if (next === undefined) this.#takeBack();
      else this.#put(next);
    }
    return false;
  }

  /**
   * Puts a value before those so far. If another value could then no longer be put in time, undoes this and returns
   * false.
   */
  #put(value: number): boolean {
    this.steps++;
    const step: Step = { value, earliest: this.#earliest, choices: [], tried: 0 };
    this.#byWritten.remove(value);
    this.#byFirstEnd.remove(value);
    this.#byLastRead.remove(value);
    this.#path.push(step);
    const certain = this.#zones.firstEnd[value] as number;
    if (certain < this.#earliest) this.#earliest = certain;
    const urgent = this.#urgent(step.earliest);
    if (urgent === undefined) {
      this.#takeBack();
      return false;
    }
    step.choices = urgent.length > 0 ? urgent.filter((next) => this.#mayBeLast(next)) : this.#choices();
    return true;
  }

  #takeBack(): void {
    const { value, earliest } = this.#path.pop() as Step;
    this.#earliest = earliest;
    this.#byLastRead.restore(value);
    this.#byFirstEnd.restore(value);
    this.#byWritten.restore(value);
  }

  /** Returns whether any remaining value is due. */
  #owes(): boolean {
    const { last } = this.#byLastRead;
    return last >= 0 && (this.#zones.lastRead[last] as number) > this.#earliest;
  }

  /**
   * Returns the values of which one must be the next: none if there is still time, undefined if time is too short.
   * Values become due in the order of their last reads, the latest first.
   * @param before time before which values certainly existed before the latest step
   */
  #urgent(before: number): readonly number[] | undefined {
    const { lastRead } = this.#zones;
    const now = this.#settled + this.#path.length;
    const owed: number[] = [];
    let urgent = 0;
    for (let index = this.#byLastRead.last; index >= 0; index = this.#byLastRead.before(index)) {
      const read = lastRead[index] as number;
      if (read <= this.#earliest) break;
      if (read <= before) this.#due[index] = now + this.#k - 1;
      owed.push(index);
      const slack = (this.#due[index] as number) - now - owed.length;
      if (slack < 0) return undefined;
      if (slack === 0 && urgent === 0) urgent = owed.length;
    }
    return owed.slice(0, urgent);
  }

  /**
   * Returns the remaining values that may come last. Those that existed last come first, because they make the fewest
   * values due.
   */
  #choices(): readonly number[] {
    const choices: number[] = [];
    for (let at = this.#byFirstEnd.last; at >= 0 && this.#mayBeLast(at); at = this.#byFirstEnd.before(at)) {
      choices.push(at);
    }
    return choices;
  }

  /** Returns whether no remaining value was written after this one certainly existed. */
  #mayBeLast(value: number): boolean {
    return (this.#zones.firstEnd[value] as number) >= (this.#zones.written[this.#byWritten.last] as number);
  }
}

/** Values in a fixed order, some of which are removed. They are restored in reverse order (Knuth's dancing links). */
class Ring {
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

  /** The last value; -1 if there is none. */
  get last(): number {
    return this.before(this.#end);
  }

  /** Returns the value before another one; -1 if there is none. */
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
