// Checks list-append histories, as Elle does. Reads reveal the version order of each list (`version-order.ts`), so
// most isolation levels reduce to a cycle search within each strongly connected component. Levels and session
// guarantees that are defined by what a transaction must see use `visibility.ts`. Only the order of appends that were
// never read requires a backtracking search.

import { memoize } from '../../../base/memoize.js';
import { cyclesIn, cyclesWithOneAntiDependency, forbiddenShapes, ranksIn } from '../model/cycles.js';
import {
  type Component,
  componentsOf,
  type Cycle,
  type CycleResult,
  type Dependencies,
  PRECEDES,
  RW,
  RW_UPDATE,
  twoCycle,
  WR,
  WW,
} from '../model/dependencies.js';
import { type Level, type Order, type SessionGuarantee, sessionGuarantees } from '../model/levels.js';
import { APPEND, READ, stepsOf, type Transactions } from '../model/transactions.js';
import { analyzeLists } from './version-order.js';
import { findMissedAppends, type Visibility } from './visibility.js';

const NO_ORDER = 'The search found no valid order for the appends that were never read.';

const listComponents = memoize((transactions: Transactions): readonly Component[] =>
  componentsOf(transactions, analyzeLists(transactions).dependencies),
);

/** Returns the cycles that violate a session guarantee. */
export function checkListSessions(transactions: Transactions, guarantee: SessionGuarantee): CycleResult {
  const cycles = listComponents(transactions).flatMap((component) => {
    const rankOf = rankerOf(component, 'session');
    return sessionGuarantees[guarantee].routes.flatMap((route) =>
      findMissedAppends(transactions, component.members, rankOf, route, 'session'),
    );
  });
  if (guarantee === 'transactional-monotonic-writes') cycles.push(...reorderedInSessions(transactions));
  return { cycles, why: analyzeLists(transactions).why };
}

/** Returns the topological rank of each transaction of a component, ignoring rw edges. All ranks are 0 if there is a cycle. */
function rankerOf({ graph, nodes }: Component, order: Order): (txn: number) => number {
  const ranks = ranksIn(graph(order), [WW, WR, PRECEDES]);
  return (txn) => ranks?.[nodes.get(txn) as number] ?? 0;
}

/** Returns, for each list, the first pair of appends by one session that took effect in reverse order. */
function reorderedInSessions(transactions: Transactions): readonly Cycle[] {
  const { txnOf, operations } = transactions;
  const { orders, unread } = analyzeLists(transactions);
  return orders.flatMap((order = new Int32Array(), list) => {
    const latest = new Map<number, number>();
    // Unread appends follow all others, and may have taken effect in session order.
    for (const step of [...order, ...(unread.get(list)?.values() ?? [])]) {
      const writer = txnOf[step] as number;
      const process = operations[writer]?.process as number;
      const previous = latest.get(process) ?? writer;
      latest.set(process, writer);
      if (previous <= writer) continue;
      return [twoCycle(writer, previous, [PRECEDES, -1], [WW, step])];
    }
    return [];
  });
}

/** Returns the cycles that violate an isolation level. */
export function checkLists(transactions: Transactions, level: Level, order: Order): CycleResult {
  const results = listComponents(transactions).map((component) =>
    checkComponent(transactions, component, level, order),
  );
  const cycles = results.flatMap((found) => (found === 'unknown' ? [] : found));
  return {
    cycles,
    why: analyzeLists(transactions).why ?? (results.includes('unknown') ? NO_ORDER : undefined),
  };
}

function checkComponent(
  transactions: Transactions,
  component: Component,
  level: Level,
  order: Order,
): readonly Cycle[] | 'unknown' {
  const { members, nodes, graph, newGraph } = component;
  /** Returns the G1c cycles or, if there are none, those in which a transaction misses a write that it must see. */
  const byVisibility = (visibility: Visibility): readonly Cycle[] => {
    const required = visibility === 'causes' && order === 'none' ? 'session' : order;
    const cycles = cyclesIn(graph(required), members, 'g1c');
    if (cycles.length > 0) return cycles;
    return findMissedAppends(transactions, members, rankerOf(component, required), visibility, required);
  };
  /** If no cycle is certain, tries the possible orders of unread appends. */
  const inSomeOrder = (cyclesOf: (graph: Dependencies) => readonly Cycle[]): readonly Cycle[] | 'unknown' => {
    const cycles = cyclesOf(graph(order));
    if (cycles.length > 0) return cycles;
    const unread = [...analyzeLists(transactions).unread.values()]
      .map((writers) => [...writers].filter(([txn]) => nodes.has(txn)))
      .filter((writers) => writers.length > 1)
      .map((writers) => writers.map(([txn, step]) => ({ node: nodes.get(txn) as number, step })));
    return unread.length === 0 ? [] : cyclesInAllOrders(unread, () => newGraph(order), cyclesOf);
  };
  switch (level) {
    case 'monotonic-atomic-view':
      return byVisibility('read before');
    case 'read-atomic':
      return byVisibility('read');
    case 'causal':
      return byVisibility('causes');
    case 'cursor-stability':
      return [...cyclesIn(graph(order), members, 'updates'), ...lostUpdates(transactions, members)];
    case 'parallel-snapshot':
      return inSomeOrder((guessed) => gSingleCycles(guessed, members));
    case 'snapshot':
      return inSomeOrder((guessed) => cyclesIn(guessed, members, 'nonadjacent'));
    case 'read-uncommitted':
    case 'read-committed':
    case 'prefix':
    case 'repeatable-read':
    case 'serializable':
      return cyclesIn(graph(order), members, forbiddenShapes[level]);
  }
}

/** Returns cycles with at most one anti-dependency. */
function gSingleCycles(graph: Dependencies, members: Int32Array): readonly Cycle[] {
  const cycles = cyclesIn(graph, members, 'updates');
  if (cycles.length > 0) return cycles;
  const kinds = [WW, WR, PRECEDES, RW_UPDATE];
  return cyclesWithOneAntiDependency(graph, members, ranksIn(graph, kinds) as Int32Array, kinds);
}

/** Finds transactions that read a list and appended to it, with another transaction's append in between. */
function lostUpdates(transactions: Transactions, members: Int32Array): readonly Cycle[] {
  const { orders, position } = analyzeLists(transactions);
  const { txnOf, action, object } = transactions;
  return [...members].flatMap((txn) => {
    const steps = stepsOf(transactions, txn).filter((step) => (position[step] as number) >= 0);
    for (const step of steps) {
      if (action[step] !== APPEND) continue;
      for (const read of steps) {
        if (action[read] !== READ || object[read] !== object[step]) continue;
        const missed = orders[object[step] as number]
          ?.slice(position[read], position[step])
          .find((append) => txnOf[append] !== txn);
        if (missed !== undefined) return [twoCycle(txn, txnOf[missed] as number, [RW, missed], [WW, step])];
      }
    }
    return [];
  });
}

/** Search budget: the maximum number of nodes and edges to visit, over all orders that are tried. */
const MAX_VISITS = 30_000_000;

/** A transaction with an append that was never read. */
export interface Writer {
  /** Its node in the graph. */
  readonly node: number;
  /** Its last append to the list. */
  readonly step: number;
}

/** The order of two unread appends to the same list. */
interface Guess {
  readonly from: Writer;
  readonly to: Writer;
  /** The dependencies that force this order; absent if it is only a guess. */
  readonly because?: Cycle;
}

/**
 * Searches for an order of the unread appends that causes no forbidden cycle. Under snapshot isolation, two
 * transactions that append to the same list cannot overlap, so their order matters. Returns no cycles if there is
 * such an order, and a proof if there is none.
 * @param unread the writers of each list
 * @param graph returns a fresh graph of the known dependencies
 * @param cyclesOf returns the forbidden cycles of a graph
 */
function cyclesInAllOrders(
  unread: readonly (readonly Writer[])[],
  graph: () => Dependencies,
  cyclesOf: (graph: Dependencies) => readonly Cycle[],
): readonly Cycle[] | 'unknown' {
  let visits = 0;
  const cycleWith = (guesses: readonly Guess[]): Cycle | undefined => {
    const guessed = graph();
    visits += guessed.size + guessed.edgeCount;
    // Guesses are encoded as steps below -1, which known dependencies never use.
    for (const [index, { from, to }] of guesses.entries()) guessed.add(from.node, to.node, WW, -2 - index);
    return cyclesOf(guessed)[0];
  };
  const forced: Guess[] = [];
  const resolveGuesses = (cycle: Cycle): Cycle =>
    cycle.map((dependency) => {
      const guess = forced[-2 - dependency.step];
      return guess ? { ...dependency, step: guess.to.step, because: guess.because ?? [] } : dependency;
    });

  let open = unread.flatMap((writers) =>
    writers.flatMap((writer, index) => writers.slice(index + 1).map((other) => [writer, other] as const)),
  );
  // Constraint propagation: if one order of two writers is impossible, the opposite order is forced.
  for (let before = Infinity; open.length < before && visits < MAX_VISITS;) {
    before = open.length;
    const stillOpen: typeof open = [];
    for (const [a, b] of open) {
      const forward = cycleWith([...forced, { from: a, to: b }]);
      const cycle = forward ?? cycleWith([...forced, { from: b, to: a }]);
      if (cycle) {
        const index = cycle.findIndex(({ step }) => step === -2 - forced.length);
        if (index < 0) return [resolveGuesses(cycle)];
        const because = resolveGuesses([...cycle.slice(index + 1), ...cycle.slice(0, index)]);
        forced.push(forward ? { from: b, to: a, because } : { from: a, to: b, because });
      } else stillOpen.push([a, b]);
      if (visits > MAX_VISITS) return 'unknown';
    }
    open = stillOpen;
  }
  const cycle = cycleWith(forced);
  if (cycle) return [resolveGuesses(cycle)];
  return fitsSomeOrder(unread, cycleWith, () => visits > MAX_VISITS) ? [] : 'unknown';
}

/** Returns whether some total order of the writers is free of cycles. */
function fitsSomeOrder(
  unread: readonly (readonly Writer[])[],
  cycleWith: (guesses: readonly Guess[]) => Cycle | undefined,
  isOverBudget: () => boolean,
): boolean {
  const nameOf = (orders: readonly (readonly Writer[])[]): string =>
    orders.map((order) => order.map(({ node }) => node).join(' ')).join(', ');
  const open = [unread];
  const tried = new Set([nameOf(unread)]);
  while (!isOverBudget()) {
    const orders = open.pop();
    if (!orders) return false;
    const guesses = orders.flatMap((order, list) =>
      order.slice(1).map((to, index) => ({ from: order[index] as Writer, to, list, index })),
    );
    const cycle = cycleWith(guesses);
    if (!cycle) return true;
    // Any order that avoids this cycle must swap two writers that are adjacent in it.
    for (const { step } of cycle) {
      const guess = guesses[-2 - step];
      if (!guess) continue;
      const { from, to, list, index } = guess;
      const next = orders.with(list, (orders[list] ?? []).toSpliced(index, 2, to, from));
      const name = nameOf(next);
      if (tried.has(name)) continue;
      tried.add(name);
      open.push(next);
    }
  }
  return false;
}
