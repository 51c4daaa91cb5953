// Checks list-append histories, as Elle does. Reads reveal the version order of each list (`version-order.ts`), so
// most isolation levels reduce to a cycle search within each strongly connected component. Levels and session
// guarantees that are defined by what a transaction must see use `visibility.ts`. Only the order of appends that were
// never read requires a backtracking search.

import { memoize } from '../../../base/memoize.js';
import {
  allCycles,
  cyclesIn,
  cyclesWithOneAntiDependency,
  type Forbidden,
  g0Cycles,
  g1cCycles,
  nonadjacentCycles,
  prefixCycles,
  ranksIn,
  updateCycles,
} from '../model/cycles.js';
import {
  type Component,
  componentsOf,
  type Cycle,
  type CycleResult,
  type Dependencies,
  PRECEDES,
  RW,
  RW_UPDATE,
  WR,
  WW,
} from '../model/dependencies.js';
import { type Level, type Order, type SessionGuarantee, sessionGuarantees } from '../model/levels.js';
import { APPEND, READ, stepsOf, type Transactions } from '../model/transactions.js';
import { analyzeLists, type ListAnalysis } from './version-order.js';
import { findMissedAppends, type Visibility } from './visibility.js';

const NO_ORDER = 'The search found no valid order for the appends that were never read.';

const listComponents = memoize((transactions: Transactions): readonly Component[] =>
  componentsOf(transactions, analyzeLists(transactions).dependencies),
);

/** Returns the cycles that violate a session guarantee. */
export function checkListSessions(transactions: Transactions, guarantee: SessionGuarantee): CycleResult {
  const analysis = analyzeLists(transactions);
  const cycles = listComponents(transactions).flatMap((component) => {
    const ranks = ranksIn(component.graph('session'), [WW, WR, PRECEDES]);
    const rankOf = (txn: number): number => ranks?.[component.nodeOf(txn)] ?? 0;
    return sessionGuarantees[guarantee].routes.flatMap((route) =>
      findMissedAppends(transactions, analysis, component.members, rankOf, route, 'session'),
    );
  });
  if (guarantee === 'transactional-monotonic-writes')
    cycles.push(...reorderedInSessions(transactions, analysis));
  return { cycles, why: analysis.why };
}

/** Returns, for each list, the first pair of appends by one session that took effect in reverse order. */
function reorderedInSessions(
  { txnOf, operations }: Transactions,
  { orders, unread }: ListAnalysis,
): readonly Cycle[] {
  return orders.flatMap((order = new Int32Array(), list) => {
    const latest = new Map<number, number>();
    // Unread appends follow all others, and may have taken effect in session order.
    for (const step of [...order, ...(unread.get(list)?.values() ?? [])]) {
      const writer = txnOf[step] as number;
      const process = operations[writer]?.process as number;
      const previous = latest.get(process) ?? writer;
      latest.set(process, writer);
      if (previous <= writer) continue;
      return [
        [
          { from: writer, to: previous, kind: PRECEDES, step: -1 },
          { from: previous, to: writer, kind: WW, step },
        ],
      ];
    }
    return [];
  });
}

/** Returns the cycles that violate an isolation level. */
export function checkLists(transactions: Transactions, level: Level, order: Order): CycleResult {
  const analysis = analyzeLists(transactions);
  const cycles: Cycle[] = [];
  let { why } = analysis;
  for (const component of listComponents(transactions)) {
    const found = checkComponent(transactions, analysis, component, level, order);
    if (found === 'unknown') why ??= NO_ORDER;
    else for (const cycle of found) cycles.push(cycle);
  }
  return { cycles, why };
}

function checkComponent(
  transactions: Transactions,
  analysis: ListAnalysis,
  component: Component,
  level: Level,
  order: Order,
): readonly Cycle[] | 'unknown' {
  const { members } = component;
  const byShape = (forbidden: Forbidden): readonly Cycle[] =>
    cyclesIn(component.graph(order), members, forbidden);
  const byVisibility = (visibility: Visibility): readonly Cycle[] =>
    visibilityCycles(transactions, analysis, component, visibility, order);
  /** If no cycle is certain, tries the possible orders of unread appends. */
  const inSomeOrder = (cyclesOf: (graph: Dependencies) => readonly Cycle[]): readonly Cycle[] | 'unknown' => {
    const cycles = cyclesOf(component.graph(order));
    if (cycles.length > 0) return cycles;
    const unread = [...analysis.unread.values()]
      .map((writers) => component.among(writers))
      .filter((writers) => writers.length > 1);
    return unread.length === 0 ? [] : cyclesInAllOrders(unread, () => component.newGraph(order), cyclesOf);
  };
  switch (level) {
    case 'read-uncommitted':
      return byShape(g0Cycles);
    case 'read-committed':
      return byShape(g1cCycles);
    case 'monotonic-atomic-view':
      return byVisibility('read before');
    case 'read-atomic':
      return byVisibility('read');
    case 'causal':
      return byVisibility('causes');
    case 'cursor-stability':
      return [...byShape(updateCycles), ...lostUpdates(transactions, analysis, members)];
    case 'parallel-snapshot':
      return inSomeOrder((graph) => gSingleCycles(graph, members));
    case 'prefix':
      return byShape(prefixCycles);
    case 'snapshot':
      return inSomeOrder((graph) => cyclesIn(graph, members, nonadjacentCycles));
    case 'repeatable-read':
    case 'serializable':
      return byShape(allCycles);
  }
}

/** Returns the G1c cycles or, if there are none, the cycles in which a transaction misses a write that it must see. */
function visibilityCycles(
  transactions: Transactions,
  analysis: ListAnalysis,
  component: Component,
  visibility: Visibility,
  order: Order,
): readonly Cycle[] {
  const { members } = component;
  const graph = component.graph(visibility === 'causes' && order === 'none' ? 'session' : order);
  const cycles = cyclesIn(graph, members, g1cCycles);
  if (cycles.length > 0) return cycles;
  const ranks = ranksIn(graph, [WW, WR, PRECEDES]) as Int32Array;
  const rankOf = (txn: number): number => ranks[component.nodeOf(txn)] as number;
  return findMissedAppends(transactions, analysis, members, rankOf, visibility, order);
}

/** Returns cycles with at most one anti-dependency. */
function gSingleCycles(graph: Dependencies, members: Int32Array): readonly Cycle[] {
  const cycles = cyclesIn(graph, members, updateCycles);
  if (cycles.length > 0) return cycles;
  const kinds = [WW, WR, PRECEDES, RW_UPDATE];
  return cyclesWithOneAntiDependency(graph, members, ranksIn(graph, kinds) as Int32Array, kinds);
}

/** Finds transactions that read a list and appended to it, with another transaction's append in between. */
function lostUpdates(
  transactions: Transactions,
  { orders, position }: ListAnalysis,
  members: Int32Array,
): readonly Cycle[] {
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
        if (missed === undefined) continue;
        const writer = txnOf[missed] as number;
        return [
          [
            { from: txn, to: writer, kind: RW, step: missed },
            { from: writer, to: txn, kind: WW, step },
          ],
        ];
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
export function cyclesInAllOrders(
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
  // Constraint propagation: if one order of two writers is impossible, the opposite order is forced and may force
  // others.
  for (let before = Infinity; open.length < before && visits < MAX_VISITS;) {
    before = open.length;
    const next: (typeof open)[number][] = [];
    for (const [a, b] of open) {
      let isOpen = true;
      for (const [from, to] of [
        [a, b],
        [b, a],
      ] as const) {
        const cycle = cycleWith([...forced, { from, to }]);
        if (!cycle) continue;
        const index = cycle.findIndex(({ step }) => step === -2 - forced.length);
        if (index < 0) return [resolveGuesses(cycle)];
        forced.push({
          from: to,
          to: from,
          because: resolveGuesses([...cycle.slice(index + 1), ...cycle.slice(0, index)]),
        });
        isOpen = false;
        break;
      }
      if (isOpen) next.push([a, b]);
      if (visits > MAX_VISITS) return 'unknown';
    }
    open = next;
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
    const guesses: Guess[] = [];
    /** For each guess, its list and the position of its second writer. */
    const positions: (readonly [list: number, index: number])[] = [];
    for (const [list, order] of orders.entries()) {
      for (const [index, to] of order.entries()) {
        const from = order[index - 1];
        if (!from) continue;
        guesses.push({ from, to });
        positions.push([list, index]);
      }
    }
    const cycle = cycleWith(guesses);
    if (!cycle) return true;
    // Any order that avoids this cycle must swap two writers that are adjacent in it.
    for (const { step } of cycle) {
      const position = positions[-2 - step];
      if (!position) continue;
      const next = orders.map((order, list) => (list === position[0] ? swapped(order, position[1]) : order));
      const name = nameOf(next);
      if (tried.has(name)) continue;
      tried.add(name);
      open.push(next);
    }
  }
  return false;
}

/** Swaps an item with its predecessor. */
const swapped = <Item>(order: readonly Item[], index: number): readonly Item[] => [
  ...order.slice(0, index - 1),
  order[index] as Item,
  order[index - 1] as Item,
  ...order.slice(index + 1),
];
