// The dependency graph (Adya's direct serialization graph), its session-order and real-time edges, and its strongly
// connected components. An edge T1 → T2 means that T1 must precede T2 in any serial order.

import { Graph, stronglyConnected } from '../../../base/graph.js';
import { IntList } from '../../../base/int-list.js';
import type { Operation } from '../../../history/operation.js';
import type { Order } from './levels.js';
import type { Transactions } from './transactions.js';

/** Write dependency: T2 overwrote a version that T1 wrote. */
export const WW = 0;
/** Read dependency: T2 read a version that T1 wrote. */
export const WR = 1;
/** Anti-dependency: T1 read a version older than the one that T2 wrote. */
export const RW = 2;
/** Session order or real time: T1 completed before T2 started. */
export const PRECEDES = 3;
/** An anti-dependency where T1 also wrote the object. Levels that prevent lost updates treat it as a ww edge. */
export const RW_UPDATE = 4;
/** An edge out of an auxiliary node. The edge into that node determines the kind of dependency. */
export const AUXILIARY = 5;

/** A dependency between two transactions. */
export interface Dependency {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  /**
   * The write that proves it: the later one (ww), the one that was read (wr), or the one that was missed (rw).
   * Otherwise -1.
   */
  readonly step: number;
  /** If the order of the two writes was inferred rather than observed, the dependencies from which it follows. */
  readonly because?: readonly Dependency[];
}

/** A cycle of dependencies: each one ends at the transaction where the next one starts. */
export type Cycle = readonly Dependency[];

/** The result of checking one isolation level. */
export interface CycleResult {
  /** Cycles that the level forbids. */
  readonly cycles: readonly Cycle[];
  /** Why the absence of cycles is inconclusive, if it is. */
  readonly why?: string | undefined;
}

/**
 * A dependency graph. The first nodes are transactions. Each of the remaining, auxiliary nodes represents a set of
 * transactions, such as all that completed before some instant, which avoids a quadratic number of edges.
 */
export class Dependencies extends Graph {
  readonly #kind = new IntList();
  readonly #step = new IntList();

  /** Adds a dependency, ignoring self-loops. */
  add(from: number, to: number, kind: number, step = -1): void {
    if (from === to) return;
    this.addEdge(from, to);
    this.#kind.push(kind);
    this.#step.push(step);
  }

  kindOf(edge: number): number {
    return this.#kind.at(edge);
  }

  /** Returns the step that proves an edge, or -1. */
  stepOf(edge: number): number {
    return this.#step.at(edge);
  }
}

/**
 * Adds session-order or real-time edges.
 * @param members the transactions, in ascending order
 * @param nodeOf returns the node of a transaction
 */
export function addOrder(
  dependencies: Dependencies,
  { operations }: Transactions,
  members: Int32Array,
  order: Order,
  nodeOf = (transaction: number): number => transaction,
): void {
  const live = members.filter((member) => operations[member]?.type !== 'fail');
  if (order === 'time') addRealTime(dependencies, operations, live, nodeOf);
  if (order !== 'session') return;
  // Each transaction is preceded by an auxiliary node that all earlier transactions of its session reach.
  const latest = new Map<number, { readonly txn: number; readonly node?: number }>();
  for (const txn of live) {
    const { process } = operations[txn] as Operation;
    const before = latest.get(process);
    if (!before) {
      latest.set(process, { txn });
      continue;
    }
    const node = dependencies.addNode();
    dependencies.add(nodeOf(before.txn), node, PRECEDES);
    if (before.node !== undefined) dependencies.add(before.node, node, AUXILIARY);
    dependencies.add(node, nodeOf(txn), AUXILIARY);
    latest.set(process, { txn, node });
  }
}

/** Adds an auxiliary node for each instant at which a transaction starts after others have completed. */
function addRealTime(
  dependencies: Dependencies,
  operations: readonly Operation[],
  members: Int32Array,
  nodeOf: (transaction: number) => number,
): void {
  const completed = sortByCompletion(
    operations,
    members.filter((member) => operations[member]?.type === 'ok'),
  );
  let index = 0;
  const isNextBefore = (start: number): boolean =>
    index < completed.length && (operations[completed[index] as number] as Operation).completedIndex < start;
  let instant: number | undefined;
  for (const member of members) {
    const start = (operations[member] as Operation).index;
    if (isNextBefore(start)) {
      const next = dependencies.addNode();
      if (instant !== undefined) dependencies.add(instant, next, AUXILIARY);
      for (; isNextBefore(start); index++)
        dependencies.add(nodeOf(completed[index] as number), next, PRECEDES);
      instant = next;
    }
    if (instant !== undefined) dependencies.add(instant, nodeOf(member), AUXILIARY);
  }
}

/** Sorts transactions stably by completion. Those that never completed come last. */
export function sortByCompletion(operations: readonly Operation[], members: Int32Array): Int32Array {
  const { length } = members;
  const keys = new Float64Array(length);
  let latest = 0;
  for (let i = 0; i < length; i++) {
    const end = (keys[i] = (operations[members[i] as number] as Operation).completedIndex);
    if (end > latest && end < Infinity) latest = end;
  }
  // Packing the completion and the position into one number avoids a comparator, which makes sorting five times faster.
  for (let i = 0; i < length; i++) keys[i] = Math.min(keys[i] as number, latest + 1) * length + i;
  keys.sort();
  return members.map((_, i) => members[(keys[i] as number) % length] as number);
}

/**
 * A strongly connected component of the dependency graph, including real-time edges. Every forbidden cycle lies
 * within one component, so a history without components is strictly serializable.
 */
export class Component {
  /** Its transactions, in ascending order. A transaction's index in this list is its node in the component's graphs. */
  readonly members: Int32Array;
  readonly #all: Dependencies;
  readonly #transactions: Transactions;
  /** Maps nodes of the whole graph to nodes of the component. */
  readonly #nodes = new Map<number, number>();
  readonly #graphs = new Map<Order, Dependencies>();

  /** @param nodes nodes of `all`, ascending */
  constructor(transactions: Transactions, all: Dependencies, nodes: Int32Array) {
    this.#transactions = transactions;
    this.#all = all;
    for (const [index, node] of nodes.entries()) this.#nodes.set(node, index);
    this.members = nodes.filter((node) => node < transactions.operations.length);
  }

  nodeOf(transaction: number): number {
    return this.#nodes.get(transaction) as number;
  }

  /** Restricts a map from transactions to steps to this component, and translates the transactions to nodes. */
  among(steps: ReadonlyMap<number, number>): readonly { readonly node: number; readonly step: number }[] {
    return [...steps].flatMap(([txn, step]) => {
      const node = this.#nodes.get(txn);
      return node === undefined ? [] : [{ node, step }];
    });
  }

  /** Returns the component's dependency graph with the edges of an additional order. Memoized. */
  graph(order: Order): Dependencies {
    let graph = this.#graphs.get(order);
    if (!graph) this.#graphs.set(order, (graph = this.newGraph(order)));
    return graph;
  }

  /** Like `graph`, but returns a fresh copy that the caller may extend. */
  newGraph(order: Order): Dependencies {
    const graph = new Dependencies(this.#nodes.size);
    const all = this.#all;
    for (const [node, from] of this.#nodes) {
      for (let edge = all.firstEdge(node); edge >= 0; edge = all.nextEdge(edge)) {
        const to = this.#nodes.get(all.target(edge));
        if (to !== undefined) graph.add(from, to, all.kindOf(edge), all.stepOf(edge));
      }
    }
    addOrder(graph, this.#transactions, this.members, order, (txn) => this.nodeOf(txn));
    return graph;
  }
}

/** Adds real-time edges to a dependency graph and returns its strongly connected components. */
export function componentsOf(transactions: Transactions, dependencies: Dependencies): readonly Component[] {
  const { size } = dependencies;
  const { operations } = transactions;
  const all = new Int32Array(operations.length).map((_, index) => index);
  // In an untimed history, nothing completes before the last transaction starts, but sessions are still ordered.
  const lastStart = operations.at(-1)?.index ?? 0;
  const isTimed = operations.some(({ completedIndex }) => completedIndex < lastStart);
  addOrder(dependencies, transactions, all, isTimed ? 'time' : 'session');
  return stronglyConnected(dependencies).map((component) => {
    const nodes = Int32Array.from(component.filter((node) => node < size)).sort();
    return new Component(transactions, dependencies, nodes);
  });
}
