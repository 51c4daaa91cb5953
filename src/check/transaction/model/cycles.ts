// Searches a dependency graph for forbidden cycles. The cycle shapes that a level forbids are described by a small
// automaton. The product of the graph and the automaton has a cycle exactly if the graph has a forbidden one, so
// Tarjan's algorithm decides the level in linear time. Breadth-first search then finds a short cycle in each strongly
// connected component.

import { Graph, type Hop, shortestPath, stronglyConnected, topologicalSort } from '../../../base/graph.js';
import { AUXILIARY, type Cycle, type Dependencies, RW } from './dependencies.js';

/**
 * An automaton that accepts the cycles a level forbids. It gives the next state for each state (row) and kind of
 * dependency (column: `WW`, `WR`, `RW`, `PRECEDES`, `RW_UPDATE`), or -1 to reject. A cycle must end in the state in
 * which it started.
 */
type Automaton = readonly (readonly number[])[];

/** The cycles that isolation levels forbid. */
const cycleShapes = {
  /** Only ww edges. */
  g0: [[0, -1, -1, 0, -1]],
  /** Only ww and wr edges. */
  g1c: [[0, 0, -1, 0, -1]],
  /** Any cycle. */
  g2: [[0, 0, 0, 0, 0]],
  /** G1c, and cycles whose anti-dependencies all belong to read-modify-write transactions. */
  updates: [[0, 0, -1, 0, 0]],
  /** No two adjacent anti-dependencies. Snapshot isolation forbids these. */
  nonadjacent: [
    [0, 0, 1, 0, 0],
    [0, 0, -1, 0, 0],
  ],
  /** Like `nonadjacent`, except that a ww edge does not make the earlier writer visible to the later one. */
  prefix: [
    [1, 0, 1, 0, 1],
    [1, 0, -1, 0, -1],
  ],
} satisfies Record<string, Automaton>;

/** The name of a set of forbidden cycles. */
export type CycleShape = keyof typeof cycleShapes;

/** The levels that are defined by the shape of a cycle alone. */
export const forbiddenShapes = {
  'read-uncommitted': 'g0',
  'read-committed': 'g1c',
  prefix: 'prefix',
  snapshot: 'nonadjacent',
  'repeatable-read': 'g2',
  serializable: 'g2',
} as const;

/** Maximum number of cycles that a register checker reports. */
export const MAX_CYCLES = 20;

/** Longer cycles are reported as found. Minimizing takes at least quadratic time, because each attempt checks the rest again. */
export const MAX_MINIMIZED = 40;

/**
 * Returns how many edges a search may follow before it settles for the cycles found so far. Searching from every
 * transaction takes quadratic time; the budget keeps it linear. It never affects the verdict, for which one cycle
 * suffices.
 */
export const searchBudget = (nodes: number): number => 5_000 + 2 * nodes;

/**
 * Returns a short forbidden cycle from each strongly connected component.
 * @param members the transactions, which are the first nodes of the graph
 */
export function cyclesIn(graph: Dependencies, members: Int32Array, shape: CycleShape): readonly Cycle[] {
  const forbidden: Automaton = cycleShapes[shape];
  const states = forbidden.length;
  // The product has one node per graph node and automaton state.
  const product = new Graph(states * graph.size);
  const labels: number[] = [];
  for (let node = 0; node < graph.size; node++) {
    for (let edge = graph.firstEdge(node); edge >= 0; edge = graph.nextEdge(edge)) {
      const kind = graph.kindOf(edge);
      for (let state = 0; state < states; state++) {
        const next = kind === AUXILIARY ? state : (forbidden[state]?.[kind] ?? -1);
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
    toDependencies(shortestCycle(product, nodes, states * members.length).map(original), graph, members),
  );
}

/** Returns the shortest cycle of a component that the budget allows. Nodes below `transactions` are transactions. */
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
    const cycle = shortestPath(graph, start, start, { follows, counts: isTransaction, limit: length });
    if (!cycle) continue;
    shortest = cycle;
    length = cycle.filter(({ from }) => isTransaction(from)).length;
    if (length === 2) break;
  }
  return shortest;
}

/**
 * Finds cycles with exactly one anti-dependency (G-single): the shortest one for each reader, within `searchBudget`.
 * @param members the transactions, which are the first nodes of the graph
 * @param ranks topological rank of each node with respect to `kinds`
 * @param kinds the dependencies that may lead from the writer back to the reader
 */
export function cyclesWithOneAntiDependency(
  graph: Dependencies,
  members: Int32Array,
  ranks: Int32Array,
  kinds: readonly number[],
  maxLength = Infinity,
): readonly Cycle[] {
  const counts = (node: number): boolean => node < members.length;
  const cycles: Cycle[] = [];
  let followed = 0;
  for (const reader of members.keys()) {
    if (followed > searchBudget(graph.size) && cycles.length > 0) break;
    const maxRank = ranks[reader] as number;
    const follows = (edge: number, from: number): boolean => {
      followed++;
      // A node that ranks after the reader cannot reach it.
      if ((ranks[graph.target(edge)] as number) > maxRank) return false;
      const kind = graph.kindOf(edge);
      return kind === AUXILIARY || (from === reader ? kind === RW : kinds.includes(kind));
    };
    const cycle = shortestPath(graph, reader, reader, { follows, counts, limit: maxLength + 1 });
    if (cycle) cycles.push(toDependencies(cycle, graph, members));
  }
  return cycles;
}

/** Converts hops to dependencies between transactions, contracting auxiliary nodes. */
function toDependencies(hops: readonly Hop[], graph: Dependencies, members: Int32Array): Cycle {
  const cycle: { from: number; kind: number; step: number }[] = [];
  for (const { from, edge } of hops) {
    const step = graph.stepOf(edge);
    if (from < members.length) cycle.push({ from: members[from] as number, kind: graph.kindOf(edge), step });
    else if (step >= 0) (cycle.at(-1) as { step: number }).step = step;
  }
  return cycle.map((edge, index) => ({ ...edge, to: cycle[(index + 1) % cycle.length]?.from as number }));
}

/** Returns the topological rank of each node with respect to the given kinds of dependencies, or undefined if they form a cycle. */
export function ranksIn(graph: Dependencies, kinds: readonly number[]): Int32Array | undefined {
  const followed = [AUXILIARY, ...kinds];
  const sorted = topologicalSort(graph, (edge) => followed.includes(graph.kindOf(edge)));
  if (sorted.length < graph.size) return undefined;
  const ranks = new Int32Array(graph.size);
  for (const [rank, node] of sorted.entries()) ranks[node] = rank;
  return ranks;
}
