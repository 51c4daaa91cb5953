import { memoize } from '../../base/memoize.js';
import type { Registers } from '../register/registers.js';
import { CausalOrder, fillOrder } from './causal-order.js';
import { Edges } from './edges.js';
import { INITIAL, type Trace, traceOf } from './trace.js';
import { WriteIndex } from './write-index.js';

/** A read of a version although a newer write of the key was in its causal past. */
export interface Overlooked {
  readonly read: number;
  /** The write whose value it returned, or `INITIAL`. */
  readonly returned: number;
  /** A write of the same key that is in the read's past, and has `returned` in its own. */
  readonly newer: number;
}

/** The facts that follow from session order and reads-from, for all causal checkers. */
export interface CausalAnalysis {
  readonly trace: Trace;
  readonly writes: WriteIndex;
  readonly order: CausalOrder;
  /** Overlooked writes, each after its causal past; at most `MOST_KEPT`. */
  readonly overlooked: readonly Overlooked[];
  /** All reads that overlooked a write, in the same order. */
  readonly overlookingReads: readonly number[];
  /**
   * Conflict order of causal convergence. If two concurrent writes of a key were both in the past of a read that
   * returned one of them, that one comes later in any order on which all sessions agree. The edge leads to it from the
   * other, and is labelled with the read.
   */
  readonly conflicts: Edges;
}

/** Maximum number of findings of one kind that are kept; all are counted. */
const MAX_KEPT = 1_000;

/** Maximum number of bytes for the causal order of all writes. */
const MAX_BYTES = 2 ** 30;

/**
 * Analyses a history once for all causal checkers, in time proportional to operations times sessions. Returns undefined
 * if the causal order of its writes would take more than a gibibyte: writes times sessions times twelve bytes.
 */
export const causalAnalysis = memoize((registers: Registers): CausalAnalysis | undefined =>
  analyse(traceOf(registers)),
);

function analyse(trace: Trace): CausalAnalysis | undefined {
  if (CausalOrder.bytesFor(trace) > MAX_BYTES) return undefined;
  const writes = new WriteIndex(trace);
  const order = new CausalOrder(trace);
  const looks = new Looks(trace, writes, order);
  fillOrder(trace, order, writes, (read, lastSeen) => {
    looks.at(read, lastSeen);
  });
  const { overlooked, overlookingReads, conflicts } = looks;
  return {
    trace,
    writes,
    order,
    overlooked,
    overlookingReads,
    conflicts,
  };
}

/** Examines each read, together with the writes that its session could know by then. */
class Looks {
  readonly overlooked: Overlooked[] = [];
  readonly overlookingReads: number[] = [];
  readonly conflicts = new Edges();
  readonly #latest = new LatestEdges();
  readonly #trace: Trace;
  readonly #writes: WriteIndex;
  readonly #order: CausalOrder;

  constructor(trace: Trace, writes: WriteIndex, order: CausalOrder) {
    this.#trace = trace;
    this.#writes = writes;
    this.#order = order;
  }

  at(read: number, lastSeen: Int32Array): void {
    const { key, source, firstOfOperation, lastOfOperation } = this.#trace;
    const { writer, cellStart } = this.#writes;
    const { pasts, futures } = this.#order;
    const returned = source[read] as number;
    const row = returned === INITIAL ? 0 : this.#order.rowOf(returned);
    const isOneOfSeveral = returned !== INITIAL && firstOfOperation[read] !== lastOfOperation[read];
    const end = cellStart[(key[read] as number) + 1] as number;
    let newest = -1;
    for (let cell = cellStart[key[read] as number] as number; cell < end; cell++) {
      const session = writer[cell] as number;
      let write = lastSeen[cell] as number;
      if (isOneOfSeveral) {
        write = Math.max(write, this.#writes.lastBefore(cell, pasts[row + session] as number));
      }
      if (write < 0 || write === returned) continue;
      if (returned === INITIAL || write >= (futures[row + session] as number)) newest = write;
      else if (write >= (pasts[row + session] as number) && this.#latest.isNew(row + session, write)) {
        this.conflicts.add(write, returned, read);
      }
    }
    if (newest < 0) return;
    this.overlookingReads.push(read);
    if (this.overlooked.length < MAX_KEPT) this.overlooked.push({ read, returned, newer: newest });
  }
}

/**
 * Recognises edges into a write that are new. Of the edges from one session the last implies the others, by session
 * order.
 */
class LatestEdges {
  readonly #latest = new Map<number, number>();

  /** @param cell index of the later write's row, plus the session of the earlier one */
  isNew(cell: number, from: number): boolean {
    if ((this.#latest.get(cell) ?? -1) >= from) return false;
    this.#latest.set(cell, from);
    return true;
  }
}
