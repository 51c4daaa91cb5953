/** The neighbors of each node. */
export type Topology = Readonly<Record<string, readonly string[]>>;

type Neighbors = (index: number, count: number) => readonly number[];

/** A tree in which node `i` has `width` children, starting at `i * width + 1`. */
const tree =
  (width: number): Neighbors =>
  (index) => [
    ...(index === 0 ? [] : [Math.floor((index - 1) / width)]),
    ...Array.from({ length: width }, (_, child) => index * width + 1 + child),
  ];

const topologies = {
  /** A grid with about as many rows as columns. */
  grid: (index, count) => {
    const side = Math.ceil(Math.sqrt(count));
    const column = index % side;
    return [
      index + side,
      index - side,
      ...(column + 1 < side ? [index + 1] : []),
      ...(column > 0 ? [index - 1] : []),
    ];
  },
  line: (index) => [index - 1, index + 1],
  total: (index, count) =>
    Array.from({ length: count }, (_, other) => other).filter((other) => other !== index),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
} as const satisfies Readonly<Record<string, Neighbors>>;

/** A value of Maelstrom's `--topology` option. */
type TopologyName = keyof typeof topologies;

/** The names of the topologies that Maelstrom nodes can be given. */
export const topologyNames = Object.keys(topologies) as [TopologyName, ...TopologyName[]];

/** Arranges nodes in a topology, as Maelstrom's `broadcast` workload does. */
export function topologyOf(name: TopologyName, nodes: readonly string[]): Topology {
  const neighbors: Neighbors = topologies[name];
  return Object.fromEntries(
    nodes.map((node, index) => [node, neighbors(index, nodes.length).flatMap((other) => nodes[other] ?? [])]),
  );
}
