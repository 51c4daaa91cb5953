/** An event with a virtual time, as the queue needs it. */
export interface Scheduled<Self> {
  /** Virtual time at which the event happens, in nanoseconds. */
  readonly at: number;
  /** Number of the event in the order of scheduling. It decides the order of events at the same time. */
  readonly sequence: number;
  /** The event's action; undefined once the event was cancelled. */
  readonly action: unknown;
  /** Next event of the same list. Only the queue sets it. */
  next?: Self | undefined;
}

function before(a: Scheduled<unknown>, b: Scheduled<unknown>): boolean {
  return a.at < b.at || (a.at === b.at && a.sequence < b.sequence);
}

/** Length of one slot of the timing wheel in nanoseconds: about two milliseconds, in which few events happen. */
export const STRETCH_NS = 2 ** 21;
/** Number of slots in the timing wheel, which together span about two seconds. */
export const STRETCHES = 1024;
/** Bits of a number that are its remainder when divided by `STRETCHES`; `&` is faster than `%`. */
const MASK = STRETCHES - 1;

/**
 * A priority queue by time, then by order of scheduling. A heap holds the events of the present slot. The events of
 * each later slot are in an unordered list, which is moved to the heap when time reaches the slot (a timing wheel;
 * Varghese and Lauck, "Hashed and hierarchical timing wheels", SOSP 1987).
 *
 * Most timers are cancelled before their time and never enter the heap, which therefore stays small. The heap is 4-ary,
 * because that is shallower than a binary one. Time never runs backwards: no event may be added before the last one
 * removed.
 */
export class EventQueue<E extends Scheduled<E>> {
  /** Events before `#until`, and events too far ahead for the wheel. */
  readonly #heap: E[] = [];
  /** Lists of the later slots, each at its slot's number modulo `STRETCHES`. */
  readonly #lists = new Array<E | undefined>(STRETCHES).fill(undefined);
  /** Number of lists that are not empty. */
  #filled = 0;
  /** End of the present slot, in virtual nanoseconds. */
  #until = STRETCH_NS;

  /** Adds an event. */
  push(event: E): void {
    const ahead = event.at - this.#until;
    if (ahead < 0 || ahead >= STRETCH_NS * (STRETCHES - 1)) {
      this.#rise(event);
      return;
    }
    const place = (event.at / STRETCH_NS) & MASK;
    const first = this.#lists[place];
    if (first === undefined) this.#filled++;
    event.next = first;
    this.#lists[place] = event;
  }

  /** Removes and returns the earliest event, which may have been cancelled. Returns undefined if the queue is empty. */
  pop(): E | undefined {
    const heap = this.#heap;
    while (this.#filled > 0 && !(heap.length > 0 && (heap[0] as E).at < this.#until)) this.#advance();
    const first = heap[0];
    if (first && first.at >= this.#until) this.#until = (Math.floor(first.at / STRETCH_NS) + 1) * STRETCH_NS;
    const last = heap.pop();
    if (last && heap.length > 0) this.#sink(last);
    return first;
  }

  /** Moves the events of the next slot that has any to the heap. */
  #advance(): void {
    const next = (this.#until / STRETCH_NS) & MASK;
    let skipped = 0;
    while (this.#lists[(next + skipped) & MASK] === undefined) skipped++;
    const place = (next + skipped) & MASK;
    this.#until += (skipped + 1) * STRETCH_NS;
    let event = this.#lists[place];
    this.#lists[place] = undefined;
    this.#filled--;
    while (event) {
      const { next }: { next?: E | undefined } = event;
      // Otherwise a dead event would keep later ones from early garbage collection.
      event.next = undefined;
      if (event.action !== undefined) this.#rise(event);
      event = next;
    }
  }

  /** Adds an event to the heap: puts it at the end and moves it up. */
  #rise(event: E): void {
    const heap = this.#heap;
    let hole = heap.length;
    heap.push(event);
    while (hole > 0) {
      const parent = (hole - 1) >> 2;
      const above = heap[parent] as E;
      if (!before(event, above)) break;
      heap[hole] = above;
      hole = parent;
    }
    heap[hole] = event;
  }

  /** Puts an event at the top of the heap and moves it down. */
  #sink(event: E): void {
    const heap = this.#heap;
    const size = heap.length;
    let hole = 0;
    for (;;) {
      const firstChild = (hole << 2) + 1;
      if (firstChild >= size) break;
      let least = firstChild;
      const end = Math.min(firstChild + 4, size);
      for (let child = firstChild + 1; child < end; child++) {
        if (before(heap[child] as E, heap[least] as E)) least = child;
      }
      const candidate = heap[least] as E;
      if (!before(candidate, event)) break;
      heap[hole] = candidate;
      hole = least;
    }
    heap[hole] = event;
  }
}
