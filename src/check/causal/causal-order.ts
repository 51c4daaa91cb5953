// The causal order of a register history: the transitive closure of session order and reads-from, represented by
// vector clocks (Fidge 1988; Mattern 1989). One traversal computes it and finds, for every read, the writes that it
// missed and the writes that conflict with the one it returned. All causal checkers share the result.

import { Graph, shortestPath, topologicalSort } from '../../base/graph.js';
import { IntList } from '../../base/int-list.js';
import { memoize } from '../../base/memoize.js';
import type { Registers } from '../register/registers.js';
import { INITIAL, type Trace, traceOf, WriteIndex } from './trace.js';

/** A directed edge between events. The label is a constant such as `SESSION_ORDER`, or the read that implies the edge. */
export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly label: number;
}

/** A compact list of labeled edges, in insertion order. */
export class Edges {
  readonly #from = new IntList();
  readonly #to = new IntList();
  readonly #label = new IntList();

  get count(): number {
    return this.#from.length;
  }

  *[Symbol.iterator](): Generator<Edge> {
    for (let edge = 0; edge < this.count; edge++) yield this.at(edge);
  }

  add(from: number, to: number, label: number): void {
    this.#from.push(from);
    this.#to.push(to);
    this.#label.push(label);
  }

  at(index: number): Edge {
    return { from: this.#from.at(index), to: this.#to.at(index), label: this.#label.at(index) };
  }

  /** Returns the graph of the first `limit` edges, with their directions reversed and their numbers preserved. */
  reversed(nodes: number, limit = this.count): Graph {
    const graph = new Graph(nodes);
    for (let edge = 0; edge < limit; edge++) graph.addEdge(this.#to.at(edge), this.#from.at(edge));
    return graph;
  }

  /** Returns a shortest cycle through some node, or undefined if the edges are acyclic. */
  cycle(nodes: number): Edge[] | undefined {
    const last = this.count - 1;
    const graph = new Graph(nodes);
    // Graph searches visit the newest edge first, and we prefer the oldest.
    for (let edge = last; edge >= 0; edge--) graph.addEdge(this.#from.at(edge), this.#to.at(edge));
    const sorted = topologicalSort(graph);
    if (sorted.length === nodes) return undefined;
    // Every unsorted node has an unsorted predecessor, so walking backward must eventually repeat a node.
    const unvisited = new Uint8Array(nodes).fill(1);
    for (const node of sorted) unvisited[node] = 0;
    const predecessor = new Int32Array(nodes);
    for (const { from, to } of this) if (unvisited[from]) predecessor[to] = from;
    let node = unvisited.indexOf(1);
    for (; unvisited[node]; node = predecessor[node] as number) unvisited[node] = 0;
    return shortestPath(graph, node, node)?.map(({ edge }) => this.at(last - edge));
  }
}

/** The label of a session-order edge. */
export const SESSION_ORDER = -1;
/** The label of a wr edge, from a write to a read that returned its value. */
export const READS_FROM = -2;
/** The label of an rw edge, from a read to a write that is newer than the version it returned. */
export const OVERWRITTEN_BY = -3;

/** Returns the session-order and reads-from edges of a trace. */
export function causalEdges({ events, session, source, isWrite, firstOfOperation }: Trace): Edges {
  const edges = new Edges();
  for (let event = 0; event < events; event++) {
    const before = (firstOfOperation[event] as number) - 1;
    if (before >= 0 && session[before] === session[event]) {
      for (let from = firstOfOperation[before] as number; from <= before; from++)
        edges.add(from, event, SESSION_ORDER);
    }
    const write = source[event] as number;
    if (!isWrite[event] && write !== INITIAL) edges.add(write, event, READS_FROM);
  }
  return edges;
}

/** The causal past and future of each write, as rows of two matrices with one column per session. */
class CausalOrder {
  readonly sessions: number;
  /** The number of writes before each event. For a write, this is its row. */
  readonly writesBefore: Int32Array;
  /** For each write and session, the first event that is not in the write's past. */
  readonly pasts: Int32Array;
  /**
   * For each write and session, the first event from which the session's writes have this write in their past, or the
   * total number of events if there is none.
   */
  readonly futures: Int32Array;

  constructor({ events, isWrite, sessionStart }: Trace) {
    this.sessions = sessionStart.length - 1;
    this.writesBefore = new Int32Array(events + 1);
    for (let event = 0; event < events; event++) {
      this.writesBefore[event + 1] = (this.writesBefore[event] as number) + (isWrite[event] as number);
    }
    const cells = (this.writesBefore[events] as number) * this.sessions;
    this.pasts = new Int32Array(cells);
    this.futures = new Int32Array(cells).fill(events);
  }

  /** Returns an upper bound on the memory needed to compute the order of a trace. */
  static bytesFor({ isWrite, sessionStart }: Trace): number {
    let writes = 0;
    for (const write of isWrite) writes += write;
    // Two rows per write, plus `VectorClocks.lastSeen`, which has at most one cell per write.
    return 3 * writes * (sessionStart.length - 1) * Int32Array.BYTES_PER_ELEMENT;
  }

  /** Returns the offset of a write's row. */
  rowOf(write: number): number {
    return (this.writesBefore[write] as number) * this.sessions;
  }

  /** Looks up `futures`. */
  firstAfter(write: number, session: number): number {
    return this.futures[this.rowOf(write) + session] as number;
  }

  /** Returns whether `write`, which belongs to `session`, is in the past of the write `other`. */
  isBefore(write: number, session: number, other: number): boolean {
    return (this.pasts[this.rowOf(other) + session] as number) > write;
  }
}

/**
 * Computes the order and visits each read after its entire causal past. The causal order cannot have a cycle
 * (CyclicCO): that would require a read that completed before its value was written, and the trace excludes such
 * reads.
 * @param visit gets the last write of each cell in the read's past, or -1. The read's own source counts, unless the
 * operation reads several keys.
 */
function fillOrder(
  trace: Trace,
  order: CausalOrder,
  writes: WriteIndex,
  visit: (read: number, lastSeen: Int32Array) => void,
): void {
  const { sessionStart, session, source, isWrite, lastOfOperation } = trace;
  const clocks = new VectorClocks({ trace, order, writes }, order.pasts, () => true, order.futures);
  const next = sessionStart.slice(0, order.sessions);
  /** For each session, the sessions that wait for one of its writes. */
  const waiting = Array.from(next, (): { waiter: number; write: number }[] => []);
  const ready = [...next.keys()];
  for (let current = ready.pop(); current !== undefined; current = ready.pop()) {
    const lastSeen = clocks.lastSeen[current] as Int32Array;
    while ((next[current] as number) < (sessionStart[current + 1] as number)) {
      const event = next[current] as number;
      const last = lastOfOperation[event] as number;
      const missing = unvisitedSource(trace, next, event);
      if (missing !== INITIAL) {
        waiting[session[missing] as number]?.push({ waiter: current, write: missing });
        break;
      }
      if (isWrite[event]) clocks.write(current, event);
      else if (last === event) {
        clocks.merge(current, source[event] as number, event);
        visit(event, lastSeen);
      } else {
        // The reads of a multi-key operation are not ordered among themselves.
        for (let read = event; read <= last; read++) visit(read, lastSeen);
        for (let read = event; read <= last; read++) clocks.merge(current, source[read] as number, event);
      }
      next[current] = last + 1;
      const waiters = waiting[current] ?? [];
      if (waiters.length === 0) continue;
      waiting[current] = waiters.filter(({ write }) => write > last);
      for (const { waiter, write } of waiters) if (write <= last) ready.push(waiter);
    }
  }
}

/**
 * Returns a write that the operation starting at `first` read and that a traversal has not visited yet, or `INITIAL`.
 * @param next the next event of each session in the traversal
 */
export function unvisitedSource(
  { session, source, lastOfOperation }: Trace,
  next: Int32Array,
  first: number,
): number {
  for (let read = first; read <= (lastOfOperation[first] as number); read++) {
    const write = source[read] as number;
    if (write !== INITIAL && write >= (next[session[write] as number] as number)) return write;
  }
  return INITIAL;
}

/** The vector clock of each session during a traversal of the events in causal order. */
export class VectorClocks {
  /** For each reading session and each cell of the write index, the last write in the session's past, or -1. */
  readonly lastSeen: readonly (Int32Array | undefined)[];
  readonly #clocks: readonly Int32Array[];
  readonly #order: CausalOrder;
  readonly #writes: WriteIndex;
  readonly #pasts: Int32Array;
  readonly #futures: Int32Array | undefined;

  /** `pasts` and `futures` receive the rows of each write, laid out as in `CausalOrder`. */
  constructor(
    { trace, order, writes }: Pick<CausalAnalysis, 'trace' | 'order' | 'writes'>,
    pasts: Int32Array,
    isReader: (session: number) => boolean,
    futures?: Int32Array,
  ) {
    this.#order = order;
    this.#writes = writes;
    this.#pasts = pasts;
    this.#futures = futures;
    this.#clocks = Array.from({ length: order.sessions }, () => trace.sessionStart.slice(0, order.sessions));
    this.lastSeen = this.#clocks.map((_, session) =>
      isReader(session) ? new Int32Array(writes.cells).fill(-1) : undefined,
    );
  }

  /** Advances a session's clock past one of its writes, and stamps the write with it. */
  write(session: number, event: number): void {
    const clock = this.#clocks[session] as Int32Array;
    clock[session] = event + 1;
    const row = this.#order.rowOf(event);
    // A loop is faster than `set` for rows this short.
    for (let column = 0; column < clock.length; column++) this.#pasts[row + column] = clock[column] as number;
    if (this.#futures) this.#futures[row + session] = event + 1;
    const lastSeen = this.lastSeen[session];
    if (lastSeen)
      lastSeen[this.#writes.cellInOrder[this.#order.writesBefore[event] as number] as number] = event;
  }

  /** Adds a write and its past to a session's past, as of the session's event `since`. */
  merge(session: number, write: number, since: number): void {
    if (write === INITIAL) return;
    const { writesBefore, sessions } = this.#order;
    const { inOrder, cellInOrder } = this.#writes;
    const futures = this.#futures;
    const clock = this.#clocks[session] as Int32Array;
    const lastSeen = this.lastSeen[session];
    const row = this.#order.rowOf(write);
    for (let column = 0; column < sessions; column++) {
      const upTo = this.#pasts[row + column] as number;
      const before = clock[column] as number;
      if (upTo <= before) continue;
      clock[column] = upTo;
      if (!lastSeen) continue;
      for (let index = writesBefore[before] as number; index < (writesBefore[upTo] as number); index++) {
        if (futures) futures[index * sessions + session] = since;
        lastSeen[cellInOrder[index] as number] = inOrder[index] as number;
      }
    }
  }
}

/** A read that returned an old version even though a newer write of the key was in its causal past. */
interface MissedWrite {
  readonly read: number;
  /** The write whose value it returned, or `INITIAL`. */
  readonly returned: number;
  /** A write of the same key that causally follows `returned` and precedes the read. */
  readonly newer: number;
}

/** Everything that follows from session order and reads-from. */
export interface CausalAnalysis {
  readonly trace: Trace;
  readonly writes: WriteIndex;
  readonly order: CausalOrder;
  /** The first `MAX_KEPT` reads that missed a write, in causal order. */
  readonly misses: readonly MissedWrite[];
  /** All reads that missed a write, in the same order. */
  readonly staleReads: readonly number[];
  /**
   * The conflict order (CF). If a read has two concurrent writes of a key in its past and returns one of them, that
   * one must be later in any order that all sessions agree on. Each edge is labeled with the read.
   */
  readonly conflicts: Edges;
}

/** Maximum number of missed writes to keep details for. All of them are counted. */
const MAX_KEPT = 1_000;

/** Memory limit for the causal order. */
const MAX_BYTES = 2 ** 30;

/** Analyzes a history in O(operations × sessions) time. Returns undefined if that would exceed the memory limit. Memoized. */
export const causalAnalysis = memoize((registers: Registers): CausalAnalysis | undefined => {
  const trace = traceOf(registers);
  if (CausalOrder.bytesFor(trace) > MAX_BYTES) return undefined;
  const writes = new WriteIndex(trace);
  const order = new CausalOrder(trace);
  const { key, source, firstOfOperation, lastOfOperation } = trace;
  const { writer, cellStart } = writes;
  const { pasts, futures } = order;
  const misses: MissedWrite[] = [];
  const staleReads: number[] = [];
  const conflicts = new Edges();
  /** The latest conflict edge into each write from each session. By session order, it implies the earlier ones. */
  const latestConflict = new Map<number, number>();
  fillOrder(trace, order, writes, (read, lastSeen) => {
    const returned = source[read] as number;
    const row = returned === INITIAL ? 0 : order.rowOf(returned);
    const isMultiKey = returned !== INITIAL && firstOfOperation[read] !== lastOfOperation[read];
    const end = cellStart[(key[read] as number) + 1] as number;
    let newest = -1;
    for (let cell = cellStart[key[read] as number] as number; cell < end; cell++) {
      const index = row + (writer[cell] as number);
      let write = lastSeen[cell] as number;
      if (isMultiKey) write = Math.max(write, writes.lastBefore(cell, pasts[index] as number));
      if (write < 0 || write === returned) continue;
      if (returned === INITIAL || write >= (futures[index] as number)) newest = write;
      else if (write >= (pasts[index] as number) && write > (latestConflict.get(index) ?? -1)) {
        latestConflict.set(index, write);
        conflicts.add(write, returned, read);
      }
    }
    if (newest < 0) return;
    staleReads.push(read);
    if (misses.length < MAX_KEPT) misses.push({ read, returned, newer: newest });
  });
  return { trace, writes, order, misses, staleReads, conflicts };
});
