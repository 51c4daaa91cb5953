import { stronglyConnected } from '../../base/graph.js';
import { Dependencies } from './dependencies.js';
import { addOrder, type Order } from './order-of-transactions.js';
import type { Transactions } from './transactions.js';

/**
 * Transactions that depend on each other in a circle, if real time counts. All that violates any level of isolation is within one of
 * them, so a history without any has the strongest level.
 */
export class Tangle {
  /** Numbers of its transactions, ascending. The graph's nodes are their places in this list, and further ones. */
  readonly members: Int32Array;
  readonly #all: Dependencies;
  readonly #transactions: Transactions;
  /** For each node of the whole graph its own one. */
  readonly #nodes = new Map<number, number>();
  readonly #graphs = new Map<Order, Dependencies>();

  /** @param nodes nodes of `all`, ascending */
  constructor(transactions: Transactions, all: Dependencies, nodes: Int32Array) {
    this.#transactions = transactions;
    this.#all = all;
    for (const [index, node] of nodes.entries()) this.#nodes.set(node, index);
    this.members = nodes.filter((node) => node < transactions.operations.length);
  }

  /** Returns the node of one of its transactions. */
  nodeOf(transaction: number): number {
    return this.#nodes.get(transaction) as number;
  }

  /** Returns those of some transactions that belong to it, each with its node and its step. */
  among(steps: ReadonlyMap<number, number>): readonly { readonly node: number; readonly step: number }[] {
    return [...steps].flatMap(([one, step]) => {
      const node = this.#nodes.get(one);
      return node === undefined ? [] : [{ node, step }];
    });
  }

  /** Returns the dependencies within it, with this additional order. */
  graph(order: Order): Dependencies {
    let graph = this.#graphs.get(order);
    if (!graph) this.#graphs.set(order, (graph = this.newGraph(order)));
    return graph;
  }

  /** Returns a new graph of the same dependencies, to which others may be added. */
  newGraph(order: Order): Dependencies {
    const graph = new Dependencies(this.#nodes.size);
    const all = this.#all;
    for (const [node, at] of this.#nodes) {
      for (let edge = all.firstEdge(node); edge >= 0; edge = all.nextEdge(edge)) {
        const to = this.#nodes.get(all.target(edge));
        if (to !== undefined) graph.add(at, to, all.kindOf(edge), all.stepOf(edge));
      }
    }
    addOrder(graph, this.#transactions, this.members, order, (one) => this.nodeOf(one));
    return graph;
  }
}

/** Returns the tangles of a history. Adds the order in which transactions ran to the dependencies. */
export function tanglesIn(transactions: Transactions, dependencies: Dependencies): readonly Tangle[] {
  const { size } = dependencies;
  const { operations } = transactions;
  const everyone = new Int32Array(operations.length).map((_, index) => index);
  // In a history without real times nothing ends before the last transaction begins, but sessions still have an order.
  const lastBegin = operations.at(-1)?.index ?? 0;
  const isTimed = operations.some(({ completedIndex }) => completedIndex < lastBegin);
  addOrder(dependencies, transactions, everyone, isTimed ? 'time' : 'session');
  return stronglyConnected(dependencies).map((component) => {
    const nodes = Int32Array.from(component.filter((node) => node < size)).sort();
    return new Tangle(transactions, dependencies, nodes);
  });
}
