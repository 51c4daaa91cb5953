// Decides the weak isolation levels, which specify the writes that each read must see regardless of the version
// order. If a read must see a write but returns another version, that version must be newer. The level holds if these
// constraints are acyclic. The algorithms follow AWDIT (Møldrup and Pavlogiannis, "AWDIT: an optimal weak database
// isolation tester", PLDI 2025).

import { lowerBound } from '../../../base/binary-search.js';
import { groupBy } from '../../../base/collections.js';
import { type Graph, shortestPath, topologicalSort } from '../../../base/graph.js';
import { groupIndexes, IntList, zeros } from '../../../base/int-list.js';
import { cyclesIn } from '../model/cycles.js';
import { addOrder, Dependencies, type Dependency, PRECEDES, RW, WR, WW } from '../model/dependencies.js';
import { stepsByObject, type Transactions } from '../model/transactions.js';
import type { Rules } from './polygraph.js';
import { readsFrom, timelineOf, type Versions, versionsIn } from './reads-from.js';

/** Returns sets of transactions that violate a weak level, or none if it holds. */
export function conflictSetsIn(transactions: Transactions, { sees, order }: Rules): ReadonlySet<number>[] {
  const hasSessions = order === 'session' || sees === 'causes';
  const { txnOf, operations } = transactions;
  const { read } = versionsIn(transactions);
  const graph = new Dependencies(operations.length);
  for (let step = 0; step < read.length; step++) {
    const version = read[step] as number;
    if (version >= 0 && version < read.length)
      graph.add(txnOf[version] as number, txnOf[step] as number, WR, version);
  }
  const { previous, byEnd } = timelineOf(transactions);
  if (hasSessions) previous.forEach((before, txn) => before >= 0 && graph.add(before, txn, PRECEDES));
  if (order === 'time') addOrder(graph, transactions, byEnd.toSorted(), order);
  const observed = graph.edgeCount;
  const sorted = topologicalSort(graph);
  if (sorted.length === graph.size && sees !== 'nothing') {
    const onMiss = (writer: number, step: number): void => {
      const version = read[step] as number;
      if (version < read.length) graph.add(writer, txnOf[version] as number, WW, step);
      else graph.add(txnOf[step] as number, writer, RW, step);
    };
    if (sees === 'causes') findCausalMisses(transactions, versionsIn(transactions), graph, sorted, onMiss);
    else {
      findFracturedReads(transactions, sees === 'before', onMiss);
      if (order === 'session') findSessionMisses(transactions, read, onMiss);
      if (order === 'time') findRealTimeMisses(transactions, read, onMiss);
    }
  }
  if (sorted.length === graph.size && topologicalSort(graph).length === graph.size) return [];
  /** Returns the transactions that oblige a read to see a write. */
  const between = ({ from, to, kind, step }: Dependency): readonly number[] => {
    if (kind !== WW && kind !== RW) return [];
    const [writer, reader] = kind === RW ? [to, from] : [from, txnOf[step] as number];
    if (sees !== 'causes') return [reader];
    const path = shortestPath(graph, writer, reader, { follows: (edge) => edge < observed }) ?? [];
    const seen = path.map(({ edge }) => graph.target(edge)).filter((node) => node < operations.length);
    return [reader, ...shortcutSessions([writer, ...seen], transactions)];
  };
  return cyclesIn(graph, Int32Array.from(operations.keys()), 'g2').map((cycle) => {
    const all = cycle.map(({ from }) => from);
    const needed = new Set(hasSessions ? shortcutSessions(all, transactions) : all);
    const others = cycle.filter(({ from, to }) => needed.has(from) && needed.has(to)).flatMap(between);
    return new Set([...needed, ...others]);
  });
}

/** Shortcuts a path between transactions of the same session, which session order connects directly. */
function shortcutSessions(path: readonly number[], { operations }: Transactions): readonly number[] {
  const processOf = (index: number): number | undefined => operations[path[index] as number]?.process;
  const last = new Map(path.map((_, index) => [processOf(index), index]));
  const kept: number[] = [];
  for (let i = 0; i < path.length; i++) {
    kept.push(path[i] as number);
    const next = last.get(processOf(i)) as number;
    if (next === i || (path[next] as number) < (path[i] as number)) continue;
    kept.push(path[next] as number);
    i = next;
  }
  return kept;
}

/** Called for each read step that must see a write of `writer` but returns another version. */
type OnMiss = (writer: number, read: number) => void;

/**
 * Finds reads that miss a write of a transaction that their own transaction read from.
 * @param isBefore true if only earlier reads of the transaction count
 */
function findFracturedReads(transactions: Transactions, isBefore: boolean, onMiss: OnMiss): void {
  const { read } = versionsIn(transactions);
  const { txnOf, firstStep, names, object, operations } = transactions;
  const { isLast } = readsFrom(transactions);
  let stepsOn: ((register: number) => Int32Array) | undefined;
  /** Returns whether a transaction wrote a register, in logarithmic time. */
  const wrote = (writer: number, register: number): boolean => {
    stepsOn ??= stepsByObject(transactions);
    const steps = stepsOn(register);
    for (let i = lowerBound(steps, firstStep[writer] as number); i < steps.length; i++) {
      const step = steps[i] as number;
      if (step >= (firstStep[writer + 1] as number)) return false;
      if (isLast[step] === 1) return true;
    }
    return false;
  };
  /** The latest read of each register, and for each read the previous one. */
  const latest = zeros(names.length).fill(-1);
  const earlier = zeros(read.length);
  /** For each transaction, the latest transaction that read from it. */
  const reader = zeros(operations.length).fill(-1);
  for (let txn = 0; txn < operations.length; txn++) {
    const start = firstStep[txn] as number;
    const reads: number[] = [];
    for (let step = start; step < (firstStep[txn + 1] as number); step++) {
      if ((read[step] as number) < 0) continue;
      reads.push(step);
      earlier[step] = latest[object[step] as number] as number;
      latest[object[step] as number] = step;
    }
    for (const first of reads) {
      const writer = txnOf[read[first] as number];
      if (writer === undefined || reader[writer] === txn) continue;
      reader[writer] = txn;
      const since = isBefore ? first + 1 : start;
      const from = firstStep[writer] as number;
      const to = firstStep[writer + 1] as number;
      if (to - from > 8 * reads.length) {
        for (const step of reads) {
          if (step < since || txnOf[read[step] as number] === writer) continue;
          if (wrote(writer, object[step] as number)) onMiss(writer, step);
        }
      } else {
        for (let write = from; write < to; write++) {
          let step = isLast[write] === 1 ? (latest[object[write] as number] as number) : -1;
          for (; step >= since; step = earlier[step] as number)
            if (read[step] !== write) onMiss(writer, step);
        }
      }
    }
  }
}

/** Finds reads that miss a write of an earlier transaction in their session. */
function findSessionMisses(transactions: Transactions, read: Int32Array, onMiss: OnMiss): void {
  const { txnOf, firstStep, names, object, operations } = transactions;
  const { isCommitted, isLast } = readsFrom(transactions);
  const committed = [...operations.keys()].filter((txn) => isCommitted[txn] === 1);
  const sessions = groupBy(committed, (txn) => operations[txn]?.process);
  const latest = zeros(names.length);
  for (const session of sessions.values()) {
    latest.fill(-1);
    for (const txn of session) {
      const [start, end] = [firstStep[txn] as number, firstStep[txn + 1] as number];
      for (let step = start; step < end; step++) {
        const write = latest[object[step] as number] as number;
        if ((read[step] as number) >= 0 && write >= 0 && write !== read[step])
          onMiss(txnOf[write] as number, step);
      }
      for (let step = start; step < end; step++) {
        if (isLast[step] === 1) latest[object[step] as number] = step;
      }
    }
  }
}

/** Finds reads that miss a write of a transaction that completed before theirs started. */
function findRealTimeMisses(transactions: Transactions, read: Int32Array, onMiss: OnMiss): void {
  const { txnOf, object } = transactions;
  const { begins, ends } = timelineOf(transactions);
  const { first, writes } = writesByEnd(transactions);
  const writeEnds = Float64Array.from(writes, (write) => ends[txnOf[write] as number] as number);
  for (let step = 0; step < read.length; step++) {
    const version = read[step] as number;
    if (version < 0) continue;
    const reader = txnOf[step] as number;
    const begin = begins[reader] as number;
    const register = object[step] as number;
    const end = first[register + 1] as number;
    const writer = txnOf[version] ?? -1;
    // Writes that completed before this version's writer started are known to be older.
    let index = first[register] as number;
    if (writer >= 0) index = lowerBound(writeEnds, begins[writer] as number, index, end);
    for (; index < end && (writeEnds[index] as number) < begin; index++) {
      const missed = txnOf[writes[index] as number] as number;
      if (missed === writer) continue;
      onMiss(missed, step);
      // If this write started after the version was written, that already closes a cycle.
      if (writer < 0 || (begins[missed] as number) > (ends[writer] as number)) break;
    }
  }
}

/** Returns the final writes of completed transactions, grouped by register and sorted by completion. */
function writesByEnd(transactions: Transactions): { first: Int32Array; writes: Int32Array } {
  const { firstStep, names, object } = transactions;
  const { isLast } = readsFrom(transactions);
  const { byEnd, ends } = timelineOf(transactions);
  const writes = new IntList();
  for (const txn of byEnd) {
    if (ends[txn] === Infinity) break;
    for (let step = firstStep[txn] as number; step < (firstStep[txn + 1] as number); step++) {
      if (isLast[step] === 1) writes.push(step);
    }
  }
  const registers = writes.items.map((step) => object[step] as number);
  const { first, indexes } = groupIndexes(registers, names.length);
  return { first, writes: indexes.map((index) => writes.at(index)) };
}

/** Maximum number of integers in the table of vector clocks. */
const MAX_TABLE_SIZE = 2 ** 25;

/**
 * Finds reads that miss a write in their causal past. It computes a vector clock for each transaction, for a batch of
 * sessions at a time.
 * @param causes the causal order; the transactions are its first nodes
 * @param sorted its nodes in topological order
 * @param maxTableSize determines the number of sessions per batch
 */
export function findCausalMisses(
  transactions: Transactions,
  { read }: Versions,
  causes: Graph,
  sorted: Int32Array,
  onMiss: OnMiss,
  maxTableSize = MAX_TABLE_SIZE,
): void {
  const { txnOf, firstStep, names, object, operations } = transactions;
  const { isCommitted, isLast } = readsFrom(transactions);
  const { last, target, previous } = causes.arrays;
  /** For each transaction, its session and its position in that session, from 1. */
  const session = zeros(operations.length).fill(-1);
  const position = zeros(operations.length);
  let sessions = 0;
  for (const [txn, earlier] of timelineOf(transactions).previous.entries()) {
    if (isCommitted[txn] === 0) continue;
    session[txn] = earlier < 0 ? sessions++ : (session[earlier] as number);
    position[txn] = earlier < 0 ? 1 : (position[earlier] as number) + 1;
  }
  const batchSize = Math.max(1, Math.floor(maxTableSize / Math.max(causes.size, names.length)));
  /** For each write, the previous write to the same register in the same session. */
  const before = zeros(read.length);
  for (let first = 0; first < sessions; first += batchSize) {
    const width = Math.min(batchSize, sessions - first);
    const clocks = zeros(causes.size * width);
    const latest = zeros(names.length * width).fill(-1);
    for (const node of sorted) {
      const row = node * width;
      if (node < operations.length && isCommitted[node] === 1) {
        const [start, end] = [firstStep[node] as number, firstStep[node + 1] as number];
        for (let step = start; step < end; step++) {
          const version = read[step] as number;
          if (version < 0) continue;
          const writer = txnOf[version] ?? -1;
          const column = (object[step] as number) * width;
          for (let lane = 0; lane < width; lane++) {
            const count = clocks[row + lane] as number;
            let write = latest[column + lane] as number;
            while (write >= 0 && (position[txnOf[write] as number] as number) > count)
              write = before[write] as number;
            if (write < 0 || write === version) continue;
            const missed = txnOf[write] as number;
            // If the version that was read causally follows this write, their order is already known.
            if (writer < 0 || (clocks[writer * width + lane] as number) < (position[missed] as number))
              onMiss(missed, step);
          }
        }
        const own = (session[node] as number) - first;
        if (own >= 0 && own < width) {
          for (let step = start; step < end; step++) {
            if (isLast[step] === 0) continue;
            const cell = (object[step] as number) * width + own;
            before[step] = latest[cell] as number;
            latest[cell] = step;
          }
          clocks[row + own] = position[node] as number;
        }
      }
      for (let edge = last[node] as number; edge >= 0; edge = previous[edge] as number) {
        const targetRow = (target[edge] as number) * width;
        for (let lane = 0; lane < width; lane++) {
          if ((clocks[row + lane] as number) > (clocks[targetRow + lane] as number))
            clocks[targetRow + lane] = clocks[row + lane] as number;
        }
      }
    }
  }
}
