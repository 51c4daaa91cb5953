/** Neighbours of each node. */
export type Topology = Readonly<Record<string, readonly string[]>>;

type Neighbors = (at: number, count: number) => readonly number[];

/**
 * Returns the neighbours in a tree whose nodes have `width` children each. The children of node `i` begin at
 * `i * width + 1`.
 */
const tree =
  (width: number): Neighbors =>
  (at) => [
    ...(at === 0 ? [] : [Math.floor((at - 1) / width)]),
    ...Array.from({ length: width }, (_, child) => at * width + 1 + child),
  ];

const topologies = {
  /** A grid with about as many rows as columns. */
  grid: (at, count) => {
    const side = Math.ceil(Math.sqrt(count));
    const column = at % side;
    return [at + side, at - side, ...(column + 1 < side ? [at + 1] : []), ...(column > 0 ? [at - 1] : [])];
  },
  line: (at) => [at - 1, at + 1],
  total: (at, count) => Array.from({ length: count }, (_, other) => other).filter((other) => other !== at),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
} as const satisfies Readonly<Record<string, Neighbors>>;

/** Name of an arrangement of nodes, as in Maelstrom's option `--topology`. */
export type TopologyName = keyof typeof topologies;

/** Names of all arrangements of nodes. */
export const topologyNames = Object.keys(topologies) as [TopologyName, ...TopologyName[]];

/** Returns the neighbours of each node, arranged as in Maelstrom's workload `broadcast`. */
export function topologyOf(name: TopologyName, nodes: readonly string[]): Topology {
  const neighbors: Neighbors = topologies[name];
  return Object.fromEntries(
    nodes.map((node, index) => [node, neighbors(index, nodes.length).flatMap((other) => nodes[other] ?? [])]),
  );
}
