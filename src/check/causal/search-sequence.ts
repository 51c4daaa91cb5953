import { INITIAL, type Trace } from './trace.js';

/** Maximum work of the search: the number of steps times the number of items that each examines. */
const MAX_WORK = 5_000_000;

/** Result of the search: whether an order explains all events, or no answer within its limit. */
export type Sequence = boolean | 'unknown';

/**
 * Searches for one order of all events that keeps each session's own order and makes every read right. Reads are taken
 * as soon as they fit, because they change nothing. A write may only come when no read of the value that it overwrites
 * is left: values are unique, so that value would never return.
 */
export function searchSequence(trace: Trace, mostWork = MAX_WORK): Sequence {
  // A history that needs no choice takes as many steps as it has events.
  const { events, keys, sessionStart } = trace;
  return new Search(trace, events + mostWork / (keys + sessionStart.length)).run();
}

/** A write that was chosen, with the data for undoing it and all reads after it. */
interface Choice {
  /** Writes that were not tried yet. */
  readonly options: number[];
  readonly hasSeveral: boolean;
  /** Length of the trail before the choice. */
  readonly trail: number;
}

class Search {
  readonly #trace: Trace;
  readonly #mostSteps: number;
  /** The next event of each session. */
  readonly #next: Int32Array;
  /** For each key, the write whose value it holds. */
  readonly #holds: Int32Array;
  /** Number of reads still to come of each write, and behind the writes, of the initial value of each key. */
  readonly #readers: Int32Array;
  readonly #taken: Uint8Array;
  /** Events in the order in which they were taken; for a write, also the write that it overwrote. */
  readonly #trail: { readonly event: number; readonly overwrote: number }[] = [];
  /** States with a choice from which all continuations have failed. */
  readonly #dead = new Set<string>();
  #left: number;
  #steps = 0;

  constructor(trace: Trace, mostSteps: number) {
    this.#trace = trace;
    this.#mostSteps = mostSteps;
    const { events, keys, sessionStart, isWrite, source, key } = trace;
    this.#next = sessionStart.slice(0, -1);
    this.#holds = new Int32Array(keys).fill(INITIAL);
    this.#readers = new Int32Array(events + keys);
    this.#taken = new Uint8Array(events);
    this.#left = events;
    for (let event = 0; event < events; event++) {
      if (isWrite[event]) continue;
      const place = this.#place(source[event] as number, key[event] as number);
      this.#readers[place] = (this.#readers[place] as number) + 1;
    }
  }

  run(): Sequence {
    const stack: Choice[] = [];
    for (;;) {
      this.#takeReads();
      if (this.#left === 0) return true;
      if (++this.#steps > this.#mostSteps) return 'unknown';
      const options = this.#options();
      // Most histories need no second attempt, and then no state needs a name.
      if (options.length > 1 && this.#dead.size > 0 && this.#dead.has(this.#state())) options.length = 0;
      stack.push({ options, hasSeveral: options.length > 1, trail: this.#trail.length });
      let choice = stack.at(-1);
      while (choice && choice.options.length === 0) {
        if (choice.hasSeveral) this.#dead.add(this.#state());
        stack.pop();
        choice = stack.at(-1);
        if (choice) this.#undo(choice.trail);
      }
      if (!choice) return false;
      this.#take(this.#pick(choice.options));
    }
  }

  #place(write: number, key: number): number {
    return write === INITIAL ? this.#trace.events + key : write;
  }

  /**
   * Returns a name for the current state: the position in each session, the value of each key, and the finished reads
   * of an operation.
   */
  #state(): string {
    const { isWrite, lastOfOperation, sessionStart } = this.#trace;
    let begun = '';
    for (let session = 0; session < this.#next.length; session++) {
      const event = this.#next[session] as number;
      if (event >= (sessionStart[session + 1] as number) || isWrite[event]) continue;
      const last = lastOfOperation[event] as number;
      if (last > event) begun += ` ${this.#taken.subarray(event, last + 1).join('')}`;
    }
    return `${this.#next.join()} ${this.#holds.join()}${begun}`;
  }

  #takeReads(): void {
    const { sessionStart, isWrite, lastOfOperation, source, key } = this.#trace;
    for (let hasMoved = true; hasMoved;) {
      hasMoved = false;
      for (let session = 0; session < this.#next.length; session++) {
        for (;;) {
          const event = this.#next[session] as number;
          if (event >= (sessionStart[session + 1] as number) || isWrite[event]) break;
          const last = lastOfOperation[event] as number;
          let isComplete = true;
          for (let one = event; one <= last; one++) {
            if (this.#taken[one]) continue;
            if (this.#holds[key[one] as number] !== source[one]) isComplete = false;
            else {
              this.#take(one);
              hasMoved = true;
            }
          }
          if (!isComplete) break;
          this.#next[session] = last + 1;
        }
      }
    }
  }

  /** Returns the writes that may come next. */
  #options(): number[] {
    const { sessionStart, isWrite, key } = this.#trace;
    const options: number[] = [];
    for (let session = 0; session < this.#next.length; session++) {
      const event = this.#next[session] as number;
      if (event >= (sessionStart[session + 1] as number) || !isWrite[event]) continue;
      const overwritten = this.#place(this.#holds[key[event] as number] as number, key[event] as number);
      if (this.#readers[overwritten] === 0) options.push(event);
    }
    return options;
  }

  /**
   * Removes the write that was completed first from a list, and returns it. Most systems order writes roughly as they acknowledge
   * them, so the first choice is usually right.
   */
  #pick(options: number[]): number {
    const completed = (event: number): number => this.#trace.operationOf(event).completedIndex;
    const first = options.reduce((a, b) => (completed(b) < completed(a) ? b : a));
    options.splice(options.indexOf(first), 1);
    return first;
  }

  #take(event: number): void {
    const { isWrite, key, source, session } = this.#trace;
    const about = key[event] as number;
    this.#taken[event] = 1;
    this.#left--;
    this.#trail.push({ event, overwrote: this.#holds[about] as number });
    if (isWrite[event]) {
      this.#holds[about] = event;
      this.#next[session[event] as number] = event + 1;
    } else {
      const place = this.#place(source[event] as number, about);
      this.#readers[place] = (this.#readers[place] as number) - 1;
    }
  }

  #undo(length: number): void {
    const { isWrite, key, source, session, firstOfOperation } = this.#trace;
    while (this.#trail.length > length) {
      const { event, overwrote } = this.#trail.pop() as { event: number; overwrote: number };
      const about = key[event] as number;
      this.#taken[event] = 0;
      this.#left++;
      this.#next[session[event] as number] = firstOfOperation[event] as number;
      if (isWrite[event]) this.#holds[about] = overwrote;
      else {
        const place = this.#place(source[event] as number, about);
        this.#readers[place] = (this.#readers[place] as number) + 1;
      }
    }
  }
}
