/** An event's position in the total order of events. */
interface Timed {
  /** The virtual time of the event, in nanoseconds. */
  readonly at: number;
  /** The order in which the event was scheduled, which breaks ties. */
  readonly sequence: number;
}

function before(a: Timed, b: Timed): boolean {
  return a.at < b.at || (a.at === b.at && a.sequence < b.sequence);
}

/** A min-heap of events. It is 4-ary, which makes it half as deep as a binary heap. */
class EventHeap<E extends Timed> {
  readonly #heap: E[] = [];

  get all(): readonly E[] {
    return this.#heap;
  }

  get top(): E | undefined {
    return this.#heap.length > 0 ? this.#heap[0] : undefined;
  }

  push(event: E): void {
    const heap = this.#heap;
    let hole = heap.length;
    heap.push(event);
    while (hole > 0) {
      const parent = (hole - 1) >> 2;
      const parentEvent = heap[parent] as E;
      if (!before(event, parentEvent)) break;
      heap[hole] = parentEvent;
      hole = parent;
    }
    heap[hole] = event;
  }

  removeTop(): void {
    const last = this.#heap.pop();
    if (last && this.#heap.length > 0) this.#siftDown(last);
  }

  /** Sifts an event down from the root. */
  #siftDown(event: E): void {
    const heap = this.#heap;
    const size = heap.length;
    let hole = 0;
    for (;;) {
      const firstChild = (hole << 2) + 1;
      if (firstChild >= size) break;
      let smallest = firstChild;
      const end = Math.min(firstChild + 4, size);
      for (let child = firstChild + 1; child < end; child++) {
        if (before(heap[child] as E, heap[smallest] as E)) smallest = child;
      }
      const candidate = heap[smallest] as E;
      if (!before(candidate, event)) break;
      heap[hole] = candidate;
      hole = smallest;
    }
    heap[hole] = event;
  }
}

/** What the queue needs to know about an event. */
export interface Scheduled<Self> extends Timed {
  /** Undefined once the event has been canceled. */
  readonly action: unknown;
  /** The link of an intrusive list, which belongs to the queue. */
  next?: Self | undefined;
}

/** The width of a slot of the timing wheel: about 2 ms, which usually contain few events. */
export const SLOT_NS = 2 ** 21;
/** The number of slots, which together span about 2 s. */
export const SLOTS = 1024;
/** `& MASK` is a faster `% SLOTS`. */
const MASK = SLOTS - 1;

/** Maximum number of events that an insertion scans, so that a crowded slot does not take quadratic time. */
export const MAX_SCAN = 24;

/**
 * A priority queue ordered by time and then by sequence number, implemented as a timing wheel (Varghese and Lauck,
 * "Hashed and Hierarchical Timing Wheels", SOSP 1987). The current slot is a sorted list. Later slots are unsorted
 * until time reaches them, and most timers are canceled before that.
 *
 * An event must not be earlier than the last one that was popped.
 */
export class EventQueue<E extends Scheduled<E>> {
  /** The head of the current slot's list. */
  #first: E | undefined;
  /** The lists of later slots, indexed by slot number modulo `SLOTS`. */
  readonly #wheel = new Array<E | undefined>(SLOTS).fill(undefined);
  #usedSlots = 0;
  /** The end of the current slot, in virtual nanoseconds. */
  #slotEnd = SLOT_NS;
  /** Events beyond the wheel's horizon, or too deep in the current slot's list. */
  readonly #overflow = new EventHeap<E>();

  push(event: E): void {
    const ahead = event.at - this.#slotEnd;
    if (ahead < 0) this.#insert(event);
    else if (ahead >= SLOT_NS * (SLOTS - 1)) this.#overflow.push(event);
    else {
      const slot = (event.at / SLOT_NS) & MASK;
      event.next = this.#wheel[slot];
      if (event.next === undefined) this.#usedSlots++;
      this.#wheel[slot] = event;
    }
  }

  /** Removes and returns the earliest event, which may be canceled, or undefined if the queue is empty. */
  pop(): E | undefined {
    while (
      this.#first === undefined &&
      this.#usedSlots > 0 &&
      (this.#overflow.top?.at ?? Infinity) >= this.#slotEnd
    ) {
      this.#advance();
    }
    const first = this.#first;
    const overflow = this.#overflow.top;
    if (overflow !== undefined && (first === undefined || before(overflow, first))) {
      if (overflow.at >= this.#slotEnd) this.#slotEnd = (Math.floor(overflow.at / SLOT_NS) + 1) * SLOT_NS;
      this.#overflow.removeTop();
      return overflow;
    }
    if (first === undefined) return undefined;
    this.#first = first.next;
    // Unlink it, or a promoted dead event would keep its successors out of minor garbage collections.
    first.next = undefined;
    return first;
  }

  /** Returns all events, including canceled ones, in no particular order. */
  *all(): Generator<E> {
    for (const head of [this.#first, ...this.#wheel])
      for (let event = head; event !== undefined; event = event.next) yield event;
    yield* this.#overflow.all;
  }

  /** Advances to the next nonempty slot and sorts its events. */
  #advance(): void {
    const from = (this.#slotEnd / SLOT_NS) & MASK;
    let skipped = 0;
    while (this.#wheel[(from + skipped) & MASK] === undefined) skipped++;
    const slot = (from + skipped) & MASK;
    this.#slotEnd += (skipped + 1) * SLOT_NS;
    let event = this.#wheel[slot];
    this.#wheel[slot] = undefined;
    this.#usedSlots--;
    while (event !== undefined) {
      const { next }: { next?: E | undefined } = event;
      event.next = undefined;
      if (event.action !== undefined) this.#insert(event);
      event = next;
    }
  }

  /** Inserts an event into the current slot. */
  #insert(event: E): void {
    let earlier: E | undefined;
    let later = this.#first;
    for (let scanned = 0; later !== undefined && before(later, event); scanned++) {
      if (scanned === MAX_SCAN) {
        this.#overflow.push(event);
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

/** Nanoseconds per millisecond. Virtual time is an integer number of nanoseconds. */
export const NS_PER_MS = 1_000_000;

/** Converts a delay to virtual nanoseconds. */
export const toDelayNs = (delayMs: number): number => Math.max(0, Math.round(delayMs * NS_PER_MS));
