import type { CausalAnalysis } from './analysis.js';
import { addSessionOrderAndReads } from './causal-convergence.js';
import { type Edge, Edges, type EdgesByEnd } from './edges.js';
import { INITIAL, type Trace } from './trace.js';

/** A reason why no order of the writes that some sessions know makes all their reads right. */
export type Contradiction =
  /**
   * A cycle of events that must come before one another. Steps between writes are labelled with their index in `edges`.
   */
  | { readonly cycle: readonly Edge[] }
  /** A read of the initial value, although a write of its key must come before it. */
  | { readonly read: number; readonly newer: number };

/** The order of events that is necessary for the reads of some sessions to be right together. */
export interface HappensBefore {
  /**
   * Edges in addition to session order and reads-from. If a write comes before a read of another write of its key, it
   * must come before that write; the edge is labelled with the read. Each follows from the edges before it.
   */
  readonly edges: Edges;
  readonly contradiction: Contradiction | undefined;
}

/**
 * Computes which events must happen before others for the readers (Bouajjani et al., POPL 2017: the relation HB). It
 * starts with causality. If a write happens before a read of another write of its key, it must also happen before that
 * write. This is repeated until there are no new edges. Edges that follow directly from causality are taken from the
 * analysis. Each round takes time proportional to operations times sessions.
 *
 * @param isReader says for each session whether its reads count; the reads of others only pass on causality
 * @param mayGoOn called before each round with the number of steps that it will take
 * @returns undefined if `mayGoOn` refused a round
 */
export function happensBefore(
  analysis: CausalAnalysis,
  isReader: (session: number) => boolean,
  mayGoOn: (steps: number) => boolean,
): HappensBefore | undefined {
  const { trace, order, conflicts } = analysis;
  const edges = new Edges();
  for (const { from, to, label } of conflicts) {
    if (isReader(trace.session[label] as number)) edges.add(from, to, label);
  }
  const steps = trace.events * order.sessions;
  const rounds = new Rounds(analysis, edges, isReader);
  for (;;) {
    if (!mayGoOn(steps)) return undefined;
    const known = edges.count;
    if (!rounds.goThrough()) return { edges, contradiction: { cycle: cycleWith(trace, edges) } };
    const { contradiction } = rounds;
    if (contradiction || edges.count === known) return { edges, contradiction };
  }
}

function cycleWith(trace: Trace, conflicts: Edges): Edge[] {
  const all = new Edges();
  addSessionOrderAndReads(trace, all);
  let number = 0;
  for (const { from, to } of conflicts) all.add(from, to, number++);
  return all.cycle(trace.events) ?? [];
}

/**
 * Visits all events, each after all events that are known to happen before it, and adds the edges that follow from the
 * reads.
 */
class Rounds {
  contradiction: Contradiction | undefined;
  readonly #analysis: CausalAnalysis;
  readonly #edges: Edges;
  /** The edges that were known before the round. */
  #known: EdgesByEnd;
  /** For each write and session, the first event that is not known to happen before the write. */
  readonly #pasts: Int32Array;
  /** The same for the current event of each session. */
  readonly #past: readonly Int32Array[];
  /** For each reader and cell, the last write that happens before the reader's current event. */
  readonly #lastSeen: readonly (Int32Array | undefined)[];
  readonly #next: Int32Array;

  constructor(analysis: CausalAnalysis, edges: Edges, isReader: (session: number) => boolean) {
    const { trace, writes, order } = analysis;
    this.#analysis = analysis;
    this.#edges = edges;
    this.#known = edges.byEnd(trace.events);
    this.#pasts = new Int32Array(order.pasts.length);
    this.#next = trace.sessionStart.slice(0, order.sessions);
    this.#past = Array.from(this.#next, () => trace.sessionStart.slice(0, order.sessions));
    this.#lastSeen = Array.from(this.#next, (_, session) =>
      isReader(session) ? new Int32Array(writes.cells).fill(-1) : undefined,
    );
  }

  /** Runs one round; returns false if some events wait for each other. */
  goThrough(): boolean {
    const { events, sessionStart, session, lastOfOperation } = this.#analysis.trace;
    const next = this.#next;
    const starts = sessionStart.subarray(0, next.length);
    next.set(starts);
    for (const past of this.#past) past.set(starts);
    for (const seen of this.#lastSeen) seen?.fill(-1);
    this.#known = this.#edges.byEnd(events);
    /** For each session, the sessions that wait for it to continue. */
    const waiting = Array.from(next, (): number[] => []);
    const ready = [...next.keys()];
    for (let index = ready.pop(); index !== undefined; index = ready.pop()) {
      const from = next[index];
      while ((next[index] as number) < (sessionStart[index + 1] as number)) {
        const first = next[index] as number;
        const last = lastOfOperation[first] as number;
        const missing = this.#missing(first, last);
        if (missing !== INITIAL) {
          waiting[session[missing] as number]?.push(index);
          break;
        }
        this.#goOn(index, first, last);
        next[index] = last + 1;
      }
      if (next[index] === from) continue;
      const waiters = waiting[index] as number[];
      waiting[index] = [];
      ready.push(...waiters);
    }
    return next.every((event, index) => event === sessionStart[index + 1]);
  }

  /** Returns a write that must be visited before these events. */
  #missing(first: number, last: number): number {
    const { session, source, isWrite } = this.#analysis.trace;
    const isMissing = (write: number): boolean => write >= (this.#next[session[write] as number] as number);
    if (isWrite[first]) {
      const { last, before, from } = this.#known;
      for (let edge = last[first] as number; edge >= 0; edge = before[edge] as number) {
        if (isMissing(from[edge] as number)) return from[edge] as number;
      }
      return INITIAL;
    }
    for (let read = first; read <= last; read++) {
      const from = source[read] as number;
      if (from !== INITIAL && isMissing(from)) return from;
    }
    return INITIAL;
  }

  #goOn(index: number, first: number, last: number): void {
    const { trace, writes, order } = this.#analysis;
    if (!trace.isWrite[first]) {
      this.#read(index, first, last);
      return;
    }
    const known = this.#known;
    for (let edge = known.last[first] as number; edge >= 0; edge = known.before[edge] as number) {
      this.#join(index, known.from[edge] as number);
    }
    const past = this.#past[index] as Int32Array;
    past[index] = first + 1;
    const row = order.rowOf(first);
    for (let session = 0; session < past.length; session++) {
      this.#pasts[row + session] = past[session] as number;
    }
    const seen = this.#lastSeen[index];
    if (seen) seen[writes.cellInOrder[order.placeOf[first] as number] as number] = first;
  }

  #read(index: number, first: number, last: number): void {
    const { source } = this.#analysis.trace;
    const seen = this.#lastSeen[index];
    if (first === last) {
      this.#join(index, source[first] as number);
      if (seen) this.#look(first, seen);
      return;
    }
    // The reads of one operation on several keys have no order among themselves.
    if (seen) {
      for (let read = first; read <= last; read++)
        this.#look(read, this.#seenWith(source[read] as number, seen));
    }
    for (let read = first; read <= last; read++) this.#join(index, source[read] as number);
  }

  /** Adds a write, and everything that happens before it, to the past of a session. */
  #join(index: number, write: number): void {
    if (write === INITIAL) return;
    const { order, writes } = this.#analysis;
    const { inOrder, cellInOrder } = writes;
    const { placeOf } = order;
    const past = this.#past[index] as Int32Array;
    const seen = this.#lastSeen[index];
    const row = order.rowOf(write);
    for (let session = 0; session < past.length; session++) {
      const upTo = this.#pasts[row + session] as number;
      const before = past[session] as number;
      if (upTo <= before) continue;
      past[session] = upTo;
      if (!seen) continue;
      for (let place = placeOf[before] as number; place < (placeOf[upTo] as number); place++) {
        seen[cellInOrder[place] as number] = inOrder[place] as number;
      }
    }
  }

  /** Returns the last write of each cell after this write as well. */
  #seenWith(write: number, seen: Int32Array): Int32Array {
    if (write === INITIAL) return seen;
    const { order, writes } = this.#analysis;
    const row = order.rowOf(write);
    return seen.map((last, cell) =>
      Math.max(last, writes.lastBefore(cell, this.#pasts[row + (writes.writer[cell] as number)] as number)),
    );
  }

  #look(read: number, seen: Int32Array): void {
    const { trace, writes, order } = this.#analysis;
    const { cellStart, writer } = writes;
    const key = trace.key[read] as number;
    const returned = trace.source[read] as number;
    const row = returned === INITIAL ? 0 : order.rowOf(returned);
    for (let cell = cellStart[key] as number; cell < (cellStart[key + 1] as number); cell++) {
      const write = seen[cell] as number;
      if (write < 0 || write === returned) continue;
      const index = row + (writer[cell] as number);
      if (returned === INITIAL) this.contradiction ??= { read, newer: write };
      else if ((this.#pasts[index] as number) <= write) {
        this.#edges.add(write, returned, read);
        this.#pasts[index] = write + 1;
      }
    }
  }
}
