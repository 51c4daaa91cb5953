// Finds transactions that miss an append which they are required to see. The search runs backward from each reader,
// along wr edges and session or real-time order. Topological ranks bound it: a transaction that ranks below
// everything the reader missed is irrelevant.

import { lowerBound } from '../../../base/binary-search.js';
import { getOrInsert } from '../../../base/collections.js';
import type { Operation } from '../../../history/operation.js';
import { searchBudget } from '../model/cycles.js';
import { type Cycle, type Dependency, PRECEDES, RW, sortByCompletion, WR } from '../model/dependencies.js';
import type { Order } from '../model/levels.js';
import { APPEND, READ, stepsOf, type Transactions } from '../model/transactions.js';
import { analyzeLists } from './version-order.js';

/**
 * The transactions whose writes a reader must see:
 * - `read before`: those it read from earlier in the same transaction
 * - `read`: all those it read from
 * - `causes`: its causal past, the transitive closure of wr edges and session order
 * - a route: those reached by following exactly these edges backward
 */
export type Visibility = 'read before' | 'read' | 'causes' | Route;

type Route = readonly ('read' | 'before')[];

/** A dependency on a transaction that must be visible. */
interface Cause extends Dependency {
  /** The reader's first step that must see it. */
  readonly since: number;
}

/**
 * Returns a cycle for each reader that misses a required append, within `searchBudget`. Each cycle starts with the rw edge.
 * @param members the transactions to examine, in ascending order
 * @param rankOf returns the topological rank of a member
 */
export function findMissedAppends(
  transactions: Transactions,
  members: Int32Array,
  rankOf: (txn: number) => number,
  visibility: Visibility,
  order: Order,
): readonly Cycle[] {
  const { txnOf, action, object } = transactions;
  const { orders, unread, position } = analyzeLists(transactions);
  const memberSet = new Set(members);
  const predecessorsOf =
    order === 'none' ? () => [] : indexPredecessors(transactions, members, order, rankOf);
  const cycles: Cycle[] = [];
  let followed = 0;
  for (const reader of members) {
    if (followed > searchBudget(members.length) && cycles.length > 0) break;
    const minRank = lowestMissedRank(reader);
    if (minRank === Infinity) continue;
    const cycle =
      typeof visibility === 'string' ? searchPast(reader, minRank) : followRoute(reader, minRank, visibility);
    if (cycle) cycles.push(cycle);
  }
  return cycles;

  /** Finds the shortest proof by breadth-first search. The edges are generated on demand, because there can be quadratically many. */
  function searchPast(reader: number, minRank: number): Cycle | undefined {
    const causes = new Map<number, Cause>();
    const [inLists, inOrder]: [Visited, Visited] = [new Map(), new Map()];
    const queue = [reader];
    for (const txn of queue) {
      const found = [...predecessorsOf(txn, minRank, inOrder), ...sourcesOf(txn, minRank, inLists)];
      followed += found.length;
      for (const cause of found) {
        if (cause.from === reader || causes.has(cause.from)) continue;
        causes.set(cause.from, cause);
        const miss = missOf(reader, cause.from, visibility === 'read before' ? cause.since : 0);
        if (miss) {
          const cycle = [miss];
          for (let next = causes.get(miss.to); next; next = causes.get(next.to)) cycle.push(next);
          return cycle;
        }
        if (visibility === 'causes') queue.push(cause.from);
      }
    }
    return undefined;
  }

  function followRoute(reader: number, minRank: number, route: Route): Cycle | undefined {
    let paths = new Map<number, readonly Dependency[]>([[reader, []]]);
    for (const [index, edge] of route.entries()) {
      const next: typeof paths = new Map();
      const visited: Visited = new Map();
      for (const [txn, path] of paths) {
        for (const cause of (edge === 'read' ? sourcesOf : predecessorsOf)(txn, minRank, visited)) {
          followed++;
          if (cause.from === reader || next.has(cause.from)) continue;
          const miss = index === route.length - 1 && missOf(reader, cause.from, 0);
          if (miss) return [miss, cause, ...path];
          next.set(cause.from, [cause, ...path]);
        }
      }
      paths = next;
    }
    return undefined;
  }

  /** Returns the lowest rank of any transaction with an append that the reader missed. */
  function lowestMissedRank(reader: number): number {
    const isOtherMember = (txn: number): boolean => txn !== reader && memberSet.has(txn);
    let lowest = Infinity;
    for (const step of readsOf(reader)) {
      const list = object[step] as number;
      const next = orders[list]
        ?.subarray(position[step])
        .find((append) => isOtherMember(txnOf[append] as number));
      if (next !== undefined) lowest = Math.min(lowest, rankOf(txnOf[next] as number));
      for (const txn of unread.get(list)?.keys() ?? [])
        if (isOtherMember(txn)) lowest = Math.min(lowest, rankOf(txn));
    }
    return lowest;
  }

  /** Returns the reads of a transaction that agree with the version order. */
  function readsOf(txn: number): readonly number[] {
    return stepsOf(transactions, txn).filter(
      (step) => action[step] === READ && (position[step] as number) >= 0,
    );
  }

  /** Yields the wr dependencies of a transaction. */
  function* sourcesOf(to: number, minRank: number, visited: Visited): Iterable<Cause> {
    for (const read of readsOf(to)) {
      const list = object[read] as number;
      const start = visited.get(list) ?? 0;
      const end = position[read] as number;
      visited.set(list, Math.max(start, end));
      for (let i = end - 1; i >= start; i--) {
        const step = orders[list]?.[i] as number;
        const from = txnOf[step] as number;
        if (!memberSet.has(from)) continue;
        if (rankOf(from) < minRank) break;
        yield { from, to, kind: WR, step, since: read + 1 };
      }
    }
  }

  /** Returns an rw dependency if a read at or after step `since` missed one of the writer's appends. */
  function missOf(reader: number, writer: number, since: number): Dependency | undefined {
    const reads = readsOf(reader).filter((step) => step >= since);
    const isMissed = (append: number): boolean =>
      reads.some(
        (read) =>
          object[read] === object[append] && (position[append] as number) >= (position[read] as number),
      );
    const step = stepsOf(transactions, writer).find((write) => action[write] === APPEND && isMissed(write));
    return step === undefined ? undefined : { from: reader, to: writer, kind: RW, step };
  }
}

/** Transactions in the order in which they completed: either all of them, or those of one session. */
interface Sequence {
  readonly members: number[];
  /** The completion of each member. A member precedes the transactions that start after it. */
  readonly ends: number[];
  /** The highest rank among the members up to each position. */
  readonly highest: number[];
}

/** Maps a list or a sequence to the length of its prefix that a search has already visited. */
type Visited = Map<number, number>;

/**
 * Indexes transactions by session order or real time. The returned function yields the predecessors of a transaction, latest first,
 * as long as they can have at least `minRank`.
 */
function indexPredecessors(
  { operations }: Transactions,
  members: Int32Array,
  order: 'session' | 'time',
  rankOf: (txn: number) => number,
) {
  const isTime = order === 'time';
  const operationOf = (txn: number): Operation => operations[txn] as Operation;
  const endOf = (txn: number): number => (isTime ? operationOf(txn).completedIndex : txn);
  const keyOf = (txn: number): number => (isTime ? 0 : operationOf(txn).process);
  const ended = members.filter((txn) => endOf(txn) < Infinity && operationOf(txn).type !== 'fail');
  const sequences = new Map<number, Sequence>();
  for (const txn of isTime ? sortByCompletion(operations, ended) : ended) {
    const sequence = getOrInsert(sequences, keyOf(txn), () => ({ members: [], ends: [], highest: [] }));
    sequence.members.push(txn);
    sequence.ends.push(endOf(txn));
    sequence.highest.push(Math.max(rankOf(txn), sequence.highest.at(-1) ?? 0));
  }

  return function* (to: number, minRank: number, visited: Visited): Iterable<Cause> {
    const sequence = sequences.get(keyOf(to));
    if (!sequence) return;
    const end = lowerBound(sequence.ends, isTime ? operationOf(to).index : to);
    const start = visited.get(keyOf(to)) ?? 0;
    visited.set(keyOf(to), Math.max(start, end));
    for (let i = end - 1; i >= start && (sequence.highest[i] as number) >= minRank; i--)
      yield { from: sequence.members[i] as number, to, kind: PRECEDES, step: -1, since: 0 };
  };
}
