import { Graph, stronglyConnected } from '../../base/graph.js';
import { cycleThrough, type Hop } from './cycle-through.js';
import { type Dependencies, type Dependency, MISSES, PASSES } from './dependencies.js';
import type { Forbidden } from './forbidden-cycles.js';

/**
 * Returns how many edges a search of a graph may follow in all before it settles for the cycles that it has. A search that starts from
 * every transaction takes quadratic time; this keeps it linear. The verdict does not depend on it, because one cycle decides that.
 */
export const searchBudget = (nodes: number): number => 5_000 + 2 * nodes;

/**
 * Finds forbidden cycles of dependencies. Returns a short one of each group of transactions that depend on each other in a circle.
 * @param members numbers of the transactions, which are the first nodes of the graph
 */
export function cyclesIn(
  graph: Dependencies,
  members: Int32Array,
  forbidden: Forbidden,
): readonly (readonly Dependency[])[] {
  const states = forbidden.length;
  // Each node of the graph is there once for each state.
  const product = new Graph(states * graph.size);
  const labels: number[] = [];
  for (let node = 0; node < graph.size; node++) {
    for (let edge = graph.firstEdge(node); edge >= 0; edge = graph.nextEdge(edge)) {
      const kind = graph.kindOf(edge);
      for (let state = 0; state < states; state++) {
        const next = kind === PASSES ? state : (forbidden[state]?.[kind] ?? -1);
        if (next < 0) continue;
        product.addEdge(states * node + state, states * graph.target(edge) + next);
        labels.push(edge);
      }
    }
  }
  const original = ({ from, edge }: Hop): Hop => ({
    from: Math.floor(from / states),
    edge: labels[edge] as number,
  });
  return stronglyConnected(product).map((nodes) =>
    joined(shortestCycle(product, nodes, states * members.length).map(original), graph, members),
  );
}

/** Returns the shortest cycle in a strongly connected component that the budget allows to find. Nodes below `transactions` are transactions. */
function shortestCycle(graph: Graph, nodes: readonly number[], transactions: number): readonly Hop[] {
  const inside = new Set(nodes);
  const isTransaction = (node: number): boolean => node < transactions;
  let shortest: readonly Hop[] = [];
  let length = Infinity;
  const starts = nodes.filter(isTransaction).sort((a, b) => a - b);
  let followed = 0;
  const follows = (edge: number): boolean => {
    followed++;
    return inside.has(graph.target(edge));
  };
  for (const start of starts) {
    if (followed > searchBudget(nodes.length) && shortest.length > 0) break;
    const cycle = cycleThrough(start, graph, isTransaction, follows, length);
    if (!cycle) continue;
    shortest = cycle;
    length = cycle.filter(({ from }) => isTransaction(from)).length;
    if (length === 2) break;
  }
  return shortest;
}

/**
 * Finds transactions that missed a write, although dependencies of other kinds lead from its transaction back to them. Returns the
 * shortest such cycle of each, within `searchBudget`.
 * @param members numbers of the transactions, which are the first nodes of the graph
 * @param ranks for each node a number that grows with every dependency of the other kinds
 * @param longest maximum length of a cycle
 */
export function cyclesWithOneMiss(
  graph: Dependencies,
  members: Int32Array,
  ranks: Int32Array,
  kinds: readonly number[],
  longest = Infinity,
): readonly (readonly Dependency[])[] {
  const isTransaction = (node: number): boolean => node < members.length;
  const cycles: (readonly Dependency[])[] = [];
  let followed = 0;
  for (const reader of members.keys()) {
    if (followed > searchBudget(graph.size) && cycles.length > 0) break;
    const most = ranks[reader] as number;
    const follows = (edge: number, from: number): boolean => {
      followed++;
      // Nodes of a higher rank than the reader do not lead to it.
      if ((ranks[graph.target(edge)] as number) > most) return false;
      const kind = graph.kindOf(edge);
      return kind === PASSES || (from === reader ? kind === MISSES : kinds.includes(kind));
    };
    const cycle = cycleThrough(reader, graph, isTransaction, follows, longest + 1);
    if (cycle) cycles.push(joined(cycle, graph, members));
  }
  return cycles;
}

/** Joins the hops between two transactions, which may lead through nodes that stand for several, to one dependency. */
function joined(hops: readonly Hop[], graph: Dependencies, members: Int32Array): readonly Dependency[] {
  const cycle: { from: number; kind: number; step: number }[] = [];
  for (const { from, edge } of hops) {
    const step = graph.stepOf(edge);
    if (from < members.length) cycle.push({ from: members[from] as number, kind: graph.kindOf(edge), step });
    else if (step >= 0) (cycle.at(-1) as { step: number }).step = step;
  }
  return cycle.map((one, index) => ({
    ...one,
    to: (cycle[(index + 1) % cycle.length] as { from: number }).from,
  }));
}
