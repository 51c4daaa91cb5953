// Memoized indexes of a register history, in flat arrays: the write that each read observed, the readers of each
// version, and the start and completion of each transaction. Also finds the anomalies that a single read proves.

import { getOrInsert } from '../../../base/collections.js';
import { groupIndexes, IntList, zeros } from '../../../base/int-list.js';
import { memoize } from '../../../base/memoize.js';
import type { Value } from '../../../history/event.js';
import { sortByCompletion } from '../model/dependencies.js';
import type { ReadAnomaly } from '../model/levels.js';
import {
  APPEND,
  identityOf,
  isEqual,
  READ,
  stepsOf,
  type Transactions,
  WRITE,
} from '../model/transactions.js';

/** Source of a read that returned the register's initial value. */
export const INITIAL = -1;
/** Source of a read whose value was never written. */
const UNWRITTEN = -2;
/** Source of a read whose value was written by several transactions. */
const AMBIGUOUS = -3;
/** Marks a step that is not a register read. */
const NO_READ = -4;

/** The reads-from relation of a register history. */
interface ReadsFrom {
  /** For each read, the step that wrote its value, or `INITIAL`, `UNWRITTEN` or `AMBIGUOUS`. */
  readonly source: Int32Array;
  /** For each step, 1 if it is its transaction's last write to the register. */
  readonly isLast: Uint8Array;
  /** For each transaction, 1 if it definitely committed: it was acknowledged, or another transaction read from it. */
  readonly isCommitted: Uint8Array;
  /** The first ambiguous read. */
  readonly ambiguous: number | undefined;
}

/** Computes the reads-from relation. */
export const readsFrom = memoize((transactions: Transactions): ReadsFrom => {
  const { txnOf, action, object, operations, values } = transactions;
  const isFailed = Uint8Array.from(operations, ({ type }) => (type === 'fail' ? 1 : 0));
  const isLast = new Uint8Array(values.length);
  const lastOf = zeros(transactions.names.length).fill(-1);
  const isList = new Uint8Array(transactions.names.length);
  const writes = indexWrites(transactions, isFailed);
  for (let step = 0; step < values.length; step++) {
    if (action[step] === APPEND) isList[object[step] as number] = 1;
    if (action[step] !== WRITE) continue;
    writes.add(step);
    const register = object[step] as number;
    const before = lastOf[register] as number;
    if (before >= 0 && txnOf[before] === txnOf[step]) isLast[before] = 0;
    isLast[step] = 1;
    lastOf[register] = step;
  }
  const source = zeros(values.length).fill(NO_READ);
  const isCommitted = Uint8Array.from(operations, ({ type }) => (type === 'ok' ? 1 : 0));
  const initial = transactions.initial?.map(identityOf);
  let ambiguous: number | undefined;
  for (let step = 0; step < values.length; step++) {
    const register = object[step] as number;
    if (action[step] !== READ || isList[register] === 1) continue;
    let from = writes.find(step);
    if (identityOf(values[step] as Value) === (initial?.[register] ?? null))
      from = from === UNWRITTEN ? INITIAL : AMBIGUOUS;
    source[step] = from;
    if (from >= 0 && isFailed[txnOf[from] as number] === 0) isCommitted[txnOf[from] as number] = 1;
    if (from === AMBIGUOUS) ambiguous ??= step;
  }
  return { source, isLast, isCommitted, ambiguous };
});

/** Maps a register and a value to the write. An open-addressing hash table, because there can be millions of writes. */
function indexWrites({ txnOf, object, values }: Transactions, isFailed: Uint8Array) {
  /** The step in each slot, or -1. */
  const table = zeros(2 ** Math.ceil(Math.log2(2 * values.length + 2))).fill(-1);
  /** For each step, 1 if another transaction wrote the same value. */
  const isRepeated = new Uint8Array(values.length);
  /** Hash codes of the values that are not 32-bit integers. */
  const codes = new Map<Value, number>();
  const nextCode = (): number => codes.size;
  const hasFailed = (step: number): boolean => isFailed[txnOf[step] as number] === 1;

  function slotOf(step: number): number {
    const register = object[step] as number;
    const value = values[step] as Value;
    const isInt32 = typeof value === 'number' && (value | 0) === value;
    const code = isInt32 ? value : getOrInsert(codes, identityOf(value), nextCode);
    const hash = Math.imul(code, 0x9e3779b1) ^ Math.imul(register + 1, 0x85ebca6b);
    const mask = table.length - 1;
    for (let slot = (hash ^ (hash >>> 15)) & mask; ; slot = (slot + 1) & mask) {
      const found = table[slot] as number;
      if (found < 0 || (object[found] === register && isEqual(value, values[found]))) return slot;
    }
  }

  return {
    add(step: number): void {
      const slot = slotOf(step);
      const before = table[slot] as number;
      // If a transaction failed and was retried, only the retry could have been read.
      if (before >= 0 && hasFailed(step) && !hasFailed(before)) return;
      table[slot] = step;
      if (before < 0) return;
      if (txnOf[before] === txnOf[step]) isRepeated[step] = isRepeated[before] as number;
      else if (hasFailed(before) === hasFailed(step)) isRepeated[step] = 1;
    },
    /** Returns the write that a read observed, or `UNWRITTEN` or `AMBIGUOUS`. */
    find(step: number): number {
      const found = table[slotOf(step)] as number;
      if (found < 0) return UNWRITTEN;
      return isRepeated[found] === 1 ? AMBIGUOUS : found;
    },
  };
}

/** Finds aborted, intermediate, garbage, future, internally inconsistent and non-repeatable reads. */
export function registerReadAnomalies(transactions: Transactions): readonly ReadAnomaly[] {
  const { txnOf, action, firstStep, names, object, operations, values } = transactions;
  const { source, isLast } = readsFrom(transactions);
  const found: ReadAnomaly[] = [];
  /** The latest read of each register. */
  const latest = zeros(names.length).fill(-1);
  /** The latest write of each register. */
  const written = zeros(names.length).fill(-1);
  for (let step = 0; step < values.length; step++) {
    const from = source[step] as number;
    const register = object[step] as number;
    if (action[step] === WRITE) written[register] = step;
    if (from < AMBIGUOUS) continue;
    const reader = txnOf[step] as number;
    const start = firstStep[reader] as number;
    const [before, ownWrite] = [latest[register] as number, written[register] as number];
    latest[register] = step;
    const value = values[step] as Value;
    if (ownWrite >= start && isEqual(value, values[ownWrite])) continue;
    const isOwn = from >= 0 && txnOf[from] === reader;
    const isWrittenEarlier = (): boolean =>
      stepsOf(transactions, reader)
        .filter((own) => own < step && action[own] === WRITE && object[own] === register)
        .some((own) => isEqual(value, values[own]));
    if (from === UNWRITTEN) found.push({ kind: 'garbage-read', step, value });
    else if (from >= 0 && operations[txnOf[from] as number]?.type === 'fail') {
      found.push({ kind: 'aborted-read', step, other: from, value });
    } else if (from > INITIAL && !isOwn && isLast[from] === 0) {
      found.push({ kind: 'intermediate-read', step, other: from, value });
    } else if (isOwn && !isWrittenEarlier()) found.push({ kind: 'future-read', step, other: from, value });
    else if (ownWrite >= start) {
      const isOverwritten = from !== INITIAL && !isOwn;
      const kind = 'internal-inconsistency';
      found.push({ kind, step, other: ownWrite, value, ...(isOverwritten && { isOverwritten }) });
    } else if (before >= start && !isEqual(value, values[before])) {
      found.push({ kind: 'non-repeatable-read', step, other: before, value });
    }
  }
  return found;
}

/**
 * The versions of all registers and their readers. A version is numbered by the step that wrote it. A register's
 * initial version is numbered by the total number of steps plus the register's number.
 */
export interface Versions {
  /** For each read of an initial version or of another transaction's write, that version. Otherwise -1. */
  readonly read: Int32Array;
  /** Like `read`, but only for a transaction's first read of a version that must stay current until it starts. */
  readonly pinned: Int32Array;
  /** For each version, the position of its first reader in `readers`, followed by the total. */
  readonly first: Int32Array;
  /** The transactions that pin each version, in ascending order. */
  readonly readers: Int32Array;
}

const ofAll = memoize((transactions: Transactions) => indexVersions(transactions, false));
const ofUpdates = memoize((transactions: Transactions) => indexVersions(transactions, true));

/**
 * Returns the versions of a history.
 * @param onlyUpdates true if a reader pins a version only if it also writes the register
 */
export function versionsIn(transactions: Transactions, onlyUpdates = false): Versions {
  return onlyUpdates ? ofUpdates(transactions) : ofAll(transactions);
}

function indexVersions(transactions: Transactions, onlyUpdates: boolean): Versions {
  const { txnOf, firstStep, names, object, values } = transactions;
  const steps = values.length;
  const found = readsFrom(transactions);
  const read = zeros(steps).fill(-1);
  const pinned = zeros(steps).fill(-1);
  const lastWrite = zeros(names.length).fill(-1);
  const lastReader = zeros(steps + names.length).fill(-1);
  for (let txn = 0; txn + 1 < firstStep.length; txn++) {
    const [start, end] = [firstStep[txn] as number, firstStep[txn + 1] as number];
    for (let step = start; onlyUpdates && step < end; step++) {
      if (found.isLast[step] === 1) lastWrite[object[step] as number] = step;
    }
    for (let step = start; step < end; step++) {
      const version = versionRead(transactions, found, step);
      read[step] = version;
      if (version < 0 || lastReader[version] === txn) continue;
      lastReader[version] = txn;
      if (onlyUpdates && (lastWrite[object[step] as number] as number) < start) continue;
      pinned[step] = version;
    }
  }
  const { first, indexes } = groupIndexes(pinned, steps + names.length);
  return { read, pinned, first, readers: indexes.map((step) => txnOf[step] as number) };
}

/** Returns the version that a step read, or -1 if the step does not constrain the transaction order. */
function versionRead(
  { txnOf, firstStep, object, operations, values }: Transactions,
  { source, isLast }: ReadsFrom,
  step: number,
): number {
  const from = source[step] as number;
  const register = object[step] as number;
  if (from === INITIAL) return values.length + register;
  if (from < 0) return -1;
  const writer = txnOf[from] as number;
  if (writer === txnOf[step] || operations[writer]?.type === 'fail') return -1;
  // An intermediate read counts as a read of the writer's final value.
  let last = from;
  const end = firstStep[writer + 1] as number;
  while (last < end && !(isLast[last] === 1 && object[last] === register)) last++;
  return last;
}

/** The real-time and session order of transactions. */
export interface Timeline {
  /** For each transaction, the event index of its invocation and of its completion (`Infinity` if it has none). */
  readonly begins: Float64Array;
  readonly ends: Float64Array;
  /** The committed transactions in completion order, with indeterminate ones last. */
  readonly byEnd: Int32Array;
  /** For each transaction, the previous committed transaction of its session, or -1. */
  readonly previous: Int32Array;
}

/** Computes the timeline of a history. */
export const timelineOf = memoize((transactions: Transactions): Timeline => {
  const { operations } = transactions;
  const { isCommitted } = readsFrom(transactions);
  const begins = new Float64Array(operations.length);
  const ends = new Float64Array(operations.length);
  const previous = zeros(operations.length).fill(-1);
  const last = new Map<number, number>();
  const committed = new IntList(operations.length);
  for (const [txn, { index, completedIndex, process }] of operations.entries()) {
    begins[txn] = index;
    ends[txn] = completedIndex;
    if (isCommitted[txn] === 0) continue;
    previous[txn] = last.get(process) ?? -1;
    last.set(process, txn);
    committed.push(txn);
  }
  return { begins, ends, byEnd: sortByCompletion(operations, committed.items), previous };
});
