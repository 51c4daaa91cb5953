// The dependency graph (Adya's direct serialization graph), its session-order and real-time edges, and its strongly
// connected components. An edge T1 → T2 means that T1 must precede T2 in any serial order.

import { getOrInsert } from '../../../base/collections.js';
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
  /** The write that proves it: the later one (ww), the one read (wr) or the one missed (rw). Otherwise -1. */
  readonly step: number;
  /** If the order of the two writes was inferred rather than observed, the dependencies from which it follows. */
  readonly because?: readonly Dependency[];
}

/** A cycle of dependencies: each one ends at the transaction where the next one starts. */
export type Cycle = readonly Dependency[];

type KindAndStep = readonly [kind: number, step: number];

/** Creates a cycle of two transactions. */
export const twoCycle = (from: number, to: number, forward: KindAndStep, back: KindAndStep): Cycle => [
  { from, to, kind: forward[0], step: forward[1] },
  { from: to, to: from, kind: back[0], step: back[1] },
];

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

  /** Adds an auxiliary node, with an edge from the previous node of its chain if there is one. */
  addChainNode(previous: number | undefined): number {
    const node = this.addNode();
    if (previous !== undefined) this.add(previous, node, AUXILIARY);
    return node;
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
  const latest = new Map<number, { readonly txn: number; readonly node: number | undefined }>();
  for (const txn of live) {
    const { process } = operations[txn] as Operation;
    const before = latest.get(process);
    const node = before && dependencies.addChainNode(before.node);
    latest.set(process, { txn, node });
    if (!before || node === undefined) continue;
    dependencies.add(nodeOf(before.txn), node, PRECEDES);
    dependencies.add(node, nodeOf(txn), AUXILIARY);
  }
}

/** Adds an auxiliary node for each instant at which a transaction starts after others have completed. */
function addRealTime(
  dependencies: Dependencies,
  operations: readonly Operation[],
  members: Int32Array,
  nodeOf: (transaction: number) => number,
): void {
  const acknowledged = members.filter((member) => operations[member]?.type === 'ok');
  const completed = sortByCompletion(operations, acknowledged);
  let index = 0;
  const isNextBefore = (start: number): boolean =>
    index < completed.length && (operations[completed[index] as number] as Operation).completedIndex < start;
  let instant: number | undefined;
  for (const member of members) {
    const start = (operations[member] as Operation).index;
    if (isNextBefore(start)) {
      instant = dependencies.addChainNode(instant);
      for (; isNextBefore(start); index++)
        dependencies.add(nodeOf(completed[index] as number), instant, PRECEDES);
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
export interface Component {
  /** Its transactions, in ascending order. A transaction's index in this list is its node in the component's graphs. */
  readonly members: Int32Array;
  /** Maps nodes of the whole graph to nodes of the component. */
  readonly nodes: ReadonlyMap<number, number>;
  /** Returns the component's dependency graph with the edges of an additional order. Memoized. */
  readonly graph: (order: Order) => Dependencies;
  /** Like `graph`, but returns a fresh copy that the caller may extend. */
  readonly newGraph: (order: Order) => Dependencies;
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
    const sorted = Int32Array.from(component.filter((node) => node < size)).sort();
    const nodes = new Map(Array.from(sorted, (node, index) => [node, index]));
    const members = sorted.filter((node) => node < operations.length);
    const newGraph = (order: Order): Dependencies => {
      const graph = new Dependencies(nodes.size);
      for (const [node, from] of nodes) {
        for (let edge = dependencies.firstEdge(node); edge >= 0; edge = dependencies.nextEdge(edge)) {
          const to = nodes.get(dependencies.target(edge));
          if (to !== undefined) graph.add(from, to, dependencies.kindOf(edge), dependencies.stepOf(edge));
        }
      }
      addOrder(graph, transactions, members, order, (txn) => nodes.get(txn) as number);
      return graph;
    };
    const graphs = new Map<Order, Dependencies>();
    return { members, nodes, newGraph, graph: (order) => getOrInsert(graphs, order, () => newGraph(order)) };
  });
}
