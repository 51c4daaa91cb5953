import { memoize } from '../../base/memoize.js';
import { cyclesIn, cyclesWithOneMiss } from './cycles.js';
import {
  type Dependencies,
  type Dependency,
  MISSES,
  OVERWRITES,
  PRECEDES,
  READS,
  UPDATES,
} from './dependencies.js';
import {
  allCycles,
  committed,
  type Forbidden,
  prefixes,
  snapshots,
  withoutLostUpdates,
  writes,
} from './forbidden-cycles.js';
import type { GuaranteeResult, Level } from './judgement.js';
import { analyseLists, type ListAnalysis } from './lists.js';
import { missedPasts, type Range } from './missed-past.js';
import type { Order } from './order-of-transactions.js';
import { ranksIn } from './ranks.js';
import { type SessionGuarantee, sessionGuarantees } from './session-guarantees.js';
import { type Tangle, tanglesIn } from './tangles.js';
import { APPEND, READ, stepsOf, type Transactions } from './transactions.js';
import { cyclesInAllOrders } from './unread-orders.js';

type Cycles = readonly (readonly Dependency[])[];

const NO_ORDER = 'No order of the appends that nobody has read was found in which all would fit.';

/** Returns the tangles of a history of lists; computed once. */
const tanglesOf = memoize((transactions: Transactions): readonly Tangle[] =>
  tanglesIn(transactions, analyseLists(transactions).dependencies),
);

/** Returns cycles that prove that a history of lists lacks a session guarantee. */
export function checkSessionsOfLists(
  transactions: Transactions,
  guarantee: SessionGuarantee,
): GuaranteeResult {
  const analysis = analyseLists(transactions);
  const cycles = tanglesOf(transactions).flatMap((tangle) => {
    const ranks = ranksIn(tangle.graph('session'), [OVERWRITES, READS, PRECEDES]);
    const rankOf = (one: number): number => ranks?.[tangle.nodeOf(one)] ?? 0;
    return sessionGuarantees[guarantee].routes.flatMap((route) =>
      missedPasts(transactions, analysis, tangle.members, rankOf, route, 'session'),
    );
  });
  if (guarantee === 'transactional-monotonic-writes')
    cycles.push(...reorderedInSessions(transactions, analysis));
  return { cycles, ...(analysis.why !== undefined && { why: analysis.why }) };
}

/** Returns for each list the first two appends of one session that took effect in the opposite order. */
function reorderedInSessions({ by, operations }: Transactions, { orders, unread }: ListAnalysis): Cycles {
  return orders.flatMap((order = new Int32Array(), list) => {
    const latest = new Map<number, number>();
    // Unread appends follow all others, and may have taken effect in session order.
    for (const step of [...order, ...(unread.get(list)?.values() ?? [])]) {
      const writer = by[step] as number;
      const process = operations[writer]?.process as number;
      const other = latest.get(process) ?? writer;
      latest.set(process, writer);
      if (other <= writer) continue;
      return [
        [
          { from: writer, to: other, kind: PRECEDES, step: -1 },
          { from: other, to: writer, kind: OVERWRITES, step },
        ],
      ];
    }
    return [];
  });
}

/** Returns cycles that prove that a history of lists lacks a level of isolation. */
export function checkLists(transactions: Transactions, level: Level, order: Order): GuaranteeResult {
  const analysis = analyseLists(transactions);
  const cycles: (readonly Dependency[])[] = [];
  let { why } = analysis;
  for (const tangle of tanglesOf(transactions)) {
    const found = checkTangle(transactions, analysis, tangle, level, order);
    if (found === 'unknown') why ??= NO_ORDER;
    else for (const cycle of found) cycles.push(cycle);
  }
  return { cycles, ...(why !== undefined && { why }) };
}

function checkTangle(
  transactions: Transactions,
  analysis: ListAnalysis,
  tangle: Tangle,
  level: Level,
  order: Order,
): Cycles | 'unknown' {
  const { members } = tangle;
  const byForm = (forbidden: Forbidden): Cycles => cyclesIn(tangle.graph(order), members, forbidden);
  const byPast = (range: Range): Cycles => missedIn(transactions, analysis, tangle, range, order);
  /** Tries orders of unread appends, if no cycle is certain. */
  const inSomeOrder = (cyclesOf: (graph: Dependencies) => Cycles): Cycles | 'unknown' => {
    const cycles = cyclesOf(tangle.graph(order));
    if (cycles.length > 0) return cycles;
    const unread = [...analysis.unread.values()]
      .map((writers) => tangle.among(writers))
      .filter((writers) => writers.length > 1);
    return unread.length === 0 ? [] : cyclesInAllOrders(unread, () => tangle.newGraph(order), cyclesOf);
  };
  switch (level) {
    case 'read-uncommitted':
      return byForm(writes);
    case 'read-committed':
      return byForm(committed);
    case 'monotonic-atomic-view':
      return byPast('read before');
    case 'read-atomic':
      return byPast('read');
    case 'causal':
      return byPast('causes');
    case 'cursor-stability':
      return [...byForm(withoutLostUpdates), ...lostUpdates(transactions, analysis, members)];
    case 'parallel-snapshot':
      return inSomeOrder((graph) => withOneMiss(graph, members));
    case 'prefix':
      return byForm(prefixes);
    case 'snapshot':
      return inSomeOrder((graph) => cyclesIn(graph, members, snapshots));
    case 'repeatable-read':
    case 'serializable':
      return byForm(allCycles);
  }
}

/** Returns cycles of committed transactions, or else those in which one misses something that it must see. */
function missedIn(
  transactions: Transactions,
  analysis: ListAnalysis,
  tangle: Tangle,
  range: Range,
  order: Order,
): Cycles {
  const { members } = tangle;
  const graph = tangle.graph(range === 'causes' && order === 'none' ? 'session' : order);
  const cycles = cyclesIn(graph, members, committed);
  if (cycles.length > 0) return cycles;
  const ranks = ranksIn(graph, [OVERWRITES, READS, PRECEDES]) as Int32Array;
  const rankOf = (one: number): number => ranks[tangle.nodeOf(one)] as number;
  return missedPasts(transactions, analysis, members, rankOf, range, order);
}

/** Returns cycles in which at most one transaction misses something. */
function withOneMiss(graph: Dependencies, members: Int32Array): Cycles {
  const cycles = cyclesIn(graph, members, withoutLostUpdates);
  if (cycles.length > 0) return cycles;
  const kinds = [OVERWRITES, READS, PRECEDES, UPDATES];
  return cyclesWithOneMiss(graph, members, ranksIn(graph, kinds) as Int32Array, kinds);
}

/** Returns for each transaction that read a list and appended to it an append that came in between. */
function lostUpdates(
  transactions: Transactions,
  { orders, place }: ListAnalysis,
  members: Int32Array,
): Cycles {
  const { by, does, object } = transactions;
  return [...members].flatMap((one) => {
    const steps = stepsOf(transactions, one).filter((step) => (place[step] as number) >= 0);
    for (const step of steps) {
      if (does[step] !== APPEND) continue;
      for (const read of steps) {
        if (does[read] !== READ || object[read] !== object[step]) continue;
        const missed = orders[object[step] as number]
          ?.slice(place[read], place[step])
          .find((other) => by[other] !== one);
        if (missed === undefined) continue;
        const other = by[missed] as number;
        return [
          [
            { from: one, to: other, kind: MISSES, step: missed },
            { from: other, to: one, kind: OVERWRITES, step },
          ],
        ];
      }
    }
    return [];
  });
}
