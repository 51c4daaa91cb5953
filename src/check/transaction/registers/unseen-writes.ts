import { lowerBound } from '../../../base/binary-search.js';
import { zeros } from '../../../base/int-list.js';
import type { Order } from '../order-of-transactions.js';
import { stepsByObject, type Transactions } from '../transactions.js';
import { readsFrom } from './reads-from.js';
import { timelineOf } from './timeline.js';
import type { Versions } from './versions.js';

/**
 * Called for each read that misses a write that it must not miss, with the transaction that wrote it and the step that read. The level
 * holds only if the version that was read is the later one.
 */
export type Unseen = (writer: number, read: number) => void;

/**
 * Finds reads that miss a write of a transaction from which their own one has read, as in AWDIT (Møldrup and Pavlogiannis, "AWDIT: an
 * optimal weak database isolation tester", PLDI 2025).
 * @param isBefore true if only earlier reads of the transaction count
 */
export function forUnseenSources(
  transactions: Transactions,
  { read }: Versions,
  isBefore: boolean,
  found: Unseen,
): void {
  const { by, firstStep, names, object, operations } = transactions;
  const { isLast } = readsFrom(transactions);
  let stepsOn: ((register: number) => Int32Array) | undefined;
  /** Returns whether a transaction wrote a register, quickly even if it wrote all. */
  const wrote = (writer: number, register: number): boolean => {
    stepsOn ??= stepsByObject(transactions);
    const steps = stepsOn(register);
    for (let i = lowerBound(steps, firstStep[writer] as number, 0, steps.length); i < steps.length; i++) {
      const step = steps[i] as number;
      if (step >= (firstStep[writer + 1] as number)) return false;
      if (isLast[step] === 1) return true;
    }
    return false;
  };
  /** For each register its latest read, and for each read the one before it. */
  const latest = zeros(names.length).fill(-1);
  const earlier = zeros(read.length);
  /** For each transaction the latest one that has read from it. */
  const reader = zeros(operations.length).fill(-1);
  for (let one = 0; one < operations.length; one++) {
    const start = firstStep[one] as number;
    const reads: number[] = [];
    for (let step = start; step < (firstStep[one + 1] as number); step++) {
      if ((read[step] as number) < 0) continue;
      reads.push(step);
      earlier[step] = latest[object[step] as number] as number;
      latest[object[step] as number] = step;
    }
    for (const first of reads) {
      const writer = by[read[first] as number];
      if (writer === undefined || reader[writer] === one) continue;
      reader[writer] = one;
      const since = isBefore ? first + 1 : start;
      const from = firstStep[writer] as number;
      const to = firstStep[writer + 1] as number;
      if (to - from > 8 * reads.length) {
        for (const step of reads) {
          if (step >= since && by[read[step] as number] !== writer && wrote(writer, object[step] as number))
            found(writer, step);
        }
      } else {
        for (let write = from; write < to; write++) {
          let step = isLast[write] === 1 ? (latest[object[write] as number] as number) : -1;
          for (; step >= since; step = earlier[step] as number) if (read[step] !== write) found(writer, step);
        }
      }
    }
  }
}

/** Finds reads that miss a write of a transaction that came before, in the same session or in time. */
export function forUnseenPast(
  transactions: Transactions,
  { read }: Versions,
  order: Order,
  found: Unseen,
): void {
  if (order === 'session') forUnseenInSession(transactions, read, found);
  if (order === 'time') forUnseenInTime(transactions, read, found);
}

function forUnseenInSession(transactions: Transactions, read: Int32Array, found: Unseen): void {
  const { by, firstStep, names, object, operations } = transactions;
  const { isCommitted, isLast } = readsFrom(transactions);
  const sessions = new Map<number, number[]>();
  for (const [one, { process }] of operations.entries()) {
    if (isCommitted[one] === 0) continue;
    const session = sessions.get(process);
    if (session) session.push(one);
    else sessions.set(process, [one]);
  }
  const latest = zeros(names.length);
  for (const session of sessions.values()) {
    latest.fill(-1);
    for (const one of session) {
      const [start, end] = [firstStep[one] as number, firstStep[one + 1] as number];
      for (let step = start; step < end; step++) {
        const write = latest[object[step] as number] as number;
        if ((read[step] as number) >= 0 && write >= 0 && write !== read[step])
          found(by[write] as number, step);
      }
      for (let step = start; step < end; step++) {
        if (isLast[step] === 1) latest[object[step] as number] = step;
      }
    }
  }
}

function forUnseenInTime(transactions: Transactions, read: Int32Array, found: Unseen): void {
  const { by, object } = transactions;
  const { begins, ends } = timelineOf(transactions);
  const { first, writes } = writesByEnd(transactions);
  const writeEnds = Float64Array.from(writes, (write) => ends[by[write] as number] as number);
  for (let step = 0; step < read.length; step++) {
    const version = read[step] as number;
    if (version < 0) continue;
    const reader = by[step] as number;
    const begin = begins[reader] as number;
    const register = object[step] as number;
    const end = first[register + 1] as number;
    const writer = by[version] ?? -1;
    // Those that ended before the version's writer began came before it anyway.
    let index = first[register] as number;
    if (writer >= 0) index = lowerBound(writeEnds, begins[writer] as number, index, end);
    for (; index < end && (writeEnds[index] as number) < begin; index++) {
      const other = by[writes[index] as number] as number;
      if (other === writer) continue;
      found(other, step);
      // If this one began after the version was written, there is a circle already.
      if (writer < 0 || (begins[other] as number) > (ends[writer] as number)) break;
    }
  }
}

/** Returns the last writes of the transactions that ended, sorted by register and end. */
function writesByEnd(transactions: Transactions): {
  readonly first: Int32Array;
  readonly writes: Int32Array;
} {
  const { firstStep, names, object } = transactions;
  const { isLast } = readsFrom(transactions);
  const { byEnd, ends } = timelineOf(transactions);
  const forWrites = (call: (step: number) => void): void => {
    for (const one of byEnd) {
      if (ends[one] === Infinity) return;
      for (let step = firstStep[one] as number; step < (firstStep[one + 1] as number); step++) {
        if (isLast[step] === 1) call(step);
      }
    }
  };
  const first = zeros(names.length + 1);
  forWrites((step) => (first[(object[step] as number) + 1] as number)++);
  for (let register = 0; register < names.length; register++) {
    (first[register + 1] as number) += first[register] as number;
  }
  const next = first.slice();
  const writes = zeros(first[names.length] as number);
  forWrites((step) => (writes[(next[object[step] as number] as number)++] = step));
  return { first, writes };
}
