/** An event's place in the order of all events. */
export interface Timed {
  /** Virtual time at which the event happens, in nanoseconds. */
  readonly at: number;
  /** Number of the event in the order of scheduling. It decides the order of events at the same time. */
  readonly sequence: number;
}

/** Returns whether an event happens before another one. */
export function before(a: Timed, b: Timed): boolean {
  return a.at < b.at || (a.at === b.at && a.sequence < b.sequence);
}

/** A heap of events, the earliest on top. It is 4-ary, because that is shallower than a binary one. */
export class EventHeap<E extends Timed> {
  readonly #heap: E[] = [];

  /** The earliest event; undefined if there is none. */
  get top(): E | undefined {
    return this.#heap.length > 0 ? this.#heap[0] : undefined;
  }

  /** Adds an event: puts it at the end and moves it up. */
  push(event: E): void {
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

  /** Removes the earliest event. */
  removeTop(): void {
    const last = this.#heap.pop();
    if (last && this.#heap.length > 0) this.#sink(last);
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
