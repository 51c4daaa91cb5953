import { before, EventHeap, type Timed } from './event-heap.js';

/** An event with a virtual time, as the queue needs it. */
export interface Scheduled<Self> extends Timed {
  /** The event's action; undefined once the event was cancelled. */
  readonly action: unknown;
  /** Next event of the same list. Only the queue sets it. */
  next?: Self | undefined;
}

/** Length of one slot of the timing wheel in nanoseconds: about two milliseconds, in which few events happen. */
export const STRETCH_NS = 2 ** 21;
/** Number of slots in the timing wheel, which together span about two seconds. */
export const STRETCHES = 1024;
/** Bits of a number that are its remainder when divided by `STRETCHES`; `&` is faster than `%`. */
const MASK = STRETCHES - 1;

/** Maximum number of events that a new one passes in the sorted list, so that crowded slots do not take quadratic time. */
export const MAX_PASSED = 24;

/**
 * A priority queue by time, then by order of scheduling. The events of the present slot are in a sorted list. Those of each
 * later slot are in an unordered one, which is sorted when time reaches the slot (a timing wheel; Varghese and Lauck, "Hashed
 * and hierarchical timing wheels", SOSP 1987). Most timers are cancelled before that, and are never sorted.
 *
 * Time never runs backwards: no event may be added before the last one removed.
 */
export class EventQueue<E extends Scheduled<E>> {
  /** First event of the present slot's list. */
  #first: E | undefined;
  /** Lists of the later slots, each at its slot's number modulo `STRETCHES`. */
  readonly #lists = new Array<E | undefined>(STRETCHES).fill(undefined);
  /** Number of these lists that are not empty. */
  #filled = 0;
  /** End of the present slot, in virtual nanoseconds. */
  #until = STRETCH_NS;
  /** Events that are too far ahead for the wheel, or too far back in the present slot's list. */
  readonly #others = new EventHeap<E>();

  /** Adds an event. */
  push(event: E): void {
    const ahead = event.at - this.#until;
    if (ahead < 0) this.#insert(event);
    else if (ahead >= STRETCH_NS * (STRETCHES - 1)) this.#others.push(event);
    else {
      const place = (event.at / STRETCH_NS) & MASK;
      event.next = this.#lists[place];
      if (event.next === undefined) this.#filled++;
      this.#lists[place] = event;
    }
  }

  /** Removes and returns the earliest event, which may have been cancelled. Returns undefined if the queue is empty. */
  pop(): E | undefined {
    while (
      this.#first === undefined &&
      this.#filled > 0 &&
      (this.#others.top?.at ?? Infinity) >= this.#until
    ) {
      this.#advance();
    }
    const first = this.#first;
    const other = this.#others.top;
    if (other !== undefined && (first === undefined || before(other, first))) {
      if (other.at >= this.#until) this.#until = (Math.floor(other.at / STRETCH_NS) + 1) * STRETCH_NS;
      this.#others.removeTop();
      return other;
    }
    if (first === undefined) return undefined;
    this.#first = first.next;
    // Otherwise a dead event would keep later ones from early garbage collection.
    first.next = undefined;
    return first;
  }

  /** Goes on to the next slot that has events, and sorts them. */
  #advance(): void {
    const from = (this.#until / STRETCH_NS) & MASK;
    let skipped = 0;
    while (this.#lists[(from + skipped) & MASK] === undefined) skipped++;
    const place = (from + skipped) & MASK;
    this.#until += (skipped + 1) * STRETCH_NS;
    let event = this.#lists[place];
    this.#lists[place] = undefined;
    this.#filled--;
    while (event !== undefined) {
      const { next }: { next?: E | undefined } = event;
      event.next = undefined;
      if (event.action !== undefined) this.#insert(event);
      event = next;
    }
  }

  /** Adds an event of the present slot. */
  #insert(event: E): void {
    let earlier: E | undefined;
    let later = this.#first;
    for (let passed = 0; later !== undefined && before(later, event); passed++) {
      if (passed === MAX_PASSED) {
        this.#others.push(event);
        return;
      }
      earlier = later;
      later = later.next;
    }
    event.next = later;
    if (earlier === undefined) this.#first = event;
    else earlier.next = event;
  }
}
