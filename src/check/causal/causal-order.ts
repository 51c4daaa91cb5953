import { INITIAL, type Trace } from './trace.js';
import type { WriteIndex } from './write-index.js';

/**
 * The events before and after each write, by session order and reads-from, transitively closed. They are stored as
 * vectors of positions in each session (Fidge 1988, Mattern 1989), in flat arrays, so that the data of one write are
 * adjacent.
 */
export class CausalOrder {
  /** Length of a row: the number of sessions. */
  readonly sessions: number;
  /** Number of writes before each event; for a write, its index among the writes. */
  readonly placeOf: Int32Array;
  /** A row for each write: for each session, the first event that is not in the write's past. */
  readonly pasts: Int32Array;
  /**
   * A row for each write: for each session, the first event from which on its writes have this one in their past; the
   * number of all events if there is none.
   */
  readonly futures: Int32Array;

  constructor({ events, isWrite, sessionStart }: Trace) {
    this.sessions = sessionStart.length - 1;
    this.placeOf = new Int32Array(events + 1);
    for (let event = 0; event < events; event++) {
      this.placeOf[event + 1] = (this.placeOf[event] as number) + (isWrite[event] as number);
    }
    const cells = (this.placeOf[events] as number) * this.sessions;
    this.pasts = new Int32Array(cells);
    this.futures = new Int32Array(cells).fill(events);
  }

  /** Returns the maximum number of bytes that the order of a trace takes while it is computed. */
  static bytesFor({ isWrite, sessionStart }: Trace): number {
    let writes = 0;
    for (const write of isWrite) writes += write;
    // The two rows of each write, and the last write that each session has seen of each cell: there are no more cells
    // than writes.
    return 3 * writes * (sessionStart.length - 1) * Int32Array.BYTES_PER_ELEMENT;
  }

  /** Returns the index at which a write's rows begin. */
  rowOf(write: number): number {
    return (this.placeOf[write] as number) * this.sessions;
  }

  /** Returns the first event of a session from which on its writes have this write in their past. */
  firstAfter(write: number, session: number): number {
    return this.futures[this.rowOf(write) + session] as number;
  }

  /** Returns whether one write is in the past of another. Both are events, and `session` is that of the first. */
  isBefore(write: number, session: number, other: number): boolean {
    return (this.pasts[this.rowOf(other) + session] as number) > write;
  }
}

/**
 * Called for a read when its whole causal past has been visited. The value that the read itself returned belongs to
 * that past, unless the read is one of several in one operation.
 * @param lastSeen for each cell of the writes' index, the last of its writes in the past; -1 if there is none
 */
type Look = (read: number, lastSeen: Int32Array) => void;

/**
 * Computes the rows of all writes and visits all reads, in an order in which each event comes after its past. Causality
 * has no cycle here (CyclicCO): one of its reads would have ended before the write of its value began, and such reads
 * are not among the events.
 */
export function fillOrder(trace: Trace, order: CausalOrder, writes: WriteIndex, look: Look): void {
  const { sessionStart, session, source, isWrite, lastOfOperation } = trace;
  const walk = new Walk(trace, order, writes);
  const next = sessionStart.slice(0, order.sessions);
  /** For each session, the sessions that wait for one of its writes. */
  const waiting = Array.from(next, (): { at: number; write: number }[] => []);
  const ready = [...next.keys()];
  const unready = (first: number, last: number): number => {
    for (let one = first; one <= last; one++) {
      const from = source[one] as number;
      if (from !== INITIAL && from >= (next[session[from] as number] as number)) return from;
    }
    return INITIAL;
  };

  const advance = (index: number): void => {
    for (
      let event = next[index] as number;
      event < (sessionStart[index + 1] as number);
      event = next[index]
    ) {
      const last = lastOfOperation[event] as number;
      const missing = isWrite[event] ? INITIAL : unready(event, last);
      if (missing !== INITIAL) {
        waiting[session[missing] as number]?.push({ at: index, write: missing });
        return;
      }
      if (isWrite[event]) walk.write(index, event);
      else if (last === event) {
        walk.read(index, event, event);
        look(event, walk.lastSeen[index] as Int32Array);
      } else {
        // The reads of one operation on several keys have no order among themselves.
        for (let one = event; one <= last; one++) look(one, walk.lastSeen[index] as Int32Array);
        for (let one = event; one <= last; one++) walk.read(index, one, event);
      }
      next[index] = last + 1;
      const waiters = waiting[index] as { at: number; write: number }[];
      if (waiters.length === 0) continue;
      waiting[index] = waiters.filter(({ write }) => write > last);
      for (const waiter of waiters) if (waiter.write <= last) ready.push(waiter.at);
    }
  };
  for (let at = ready.pop(); at !== undefined; at = ready.pop()) advance(at);
}

/** The progress of a walk through all sessions, with what each has seen of the others. */
class Walk {
  /** For each session and cell, the last write in the session's past. */
  readonly lastSeen: readonly Int32Array[];
  readonly #past: readonly Int32Array[];
  readonly #order: CausalOrder;
  readonly #source: Int32Array;
  readonly #writes: WriteIndex;

  constructor({ sessionStart, source }: Trace, order: CausalOrder, writes: WriteIndex) {
    const { sessions } = order;
    this.#order = order;
    this.#writes = writes;
    this.#source = source;
    this.#past = Array.from({ length: sessions }, () => sessionStart.slice(0, sessions));
    this.lastSeen = Array.from({ length: sessions }, () => new Int32Array(writes.cells).fill(-1));
  }

  /** Processes a write of a session. */
  write(index: number, event: number): void {
    const { pasts, futures, placeOf } = this.#order;
    const past = this.#past[index] as Int32Array;
    past[index] = event + 1;
    const row = this.#order.rowOf(event);
    // Faster than `set` for rows as short as these.
    for (let session = 0; session < past.length; session++) pasts[row + session] = past[session] as number;
    futures[row + index] = event + 1;
    (this.lastSeen[index] as Int32Array)[this.#writes.cellInOrder[placeOf[event] as number] as number] =
      event;
  }

  /** Processes a read of a session: from this event on, its past includes that of the write whose value it read. */
  read(index: number, event: number, from: number): void {
    if (this.#source[event] === INITIAL) return;
    const { pasts, futures, placeOf, sessions } = this.#order;
    const { inOrder, cellInOrder } = this.#writes;
    const past = this.#past[index] as Int32Array;
    const lastSeen = this.lastSeen[index] as Int32Array;
    const row = this.#order.rowOf(this.#source[event] as number);
    for (let session = 0; session < sessions; session++) {
      const upTo = pasts[row + session] as number;
      const before = past[session] as number;
      if (upTo <= before) continue;
      past[session] = upTo;
      for (let place = placeOf[before] as number; place < (placeOf[upTo] as number); place++) {
        futures[place * sessions + index] = from;
        lastSeen[cellInOrder[place] as number] = inOrder[place] as number;
      }
    }
  }
}
