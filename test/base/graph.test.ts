import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Graph, shortestPath, stronglyConnected, topologicalSort } from '../../src/base/graph.js';

/** Computes the strongly connected components from the transitive closure. */
function reference(size: number, edges: readonly (readonly [number, number])[]): string[] {
  const reaches = Array.from({ length: size }, () => new Array<boolean>(size).fill(false));
  for (const [from, to] of edges) (reaches[from] as boolean[])[to] = true;
  for (let via = 0; via < size; via++)
    for (let from = 0; from < size; from++)
      for (let to = 0; to < size; to++)
        if (reaches[from]?.[via] && reaches[via]?.[to]) (reaches[from] as boolean[])[to] = true;
  const components = new Set<string>();
  for (let node = 0; node < size; node++) {
    const component = [];
    for (let other = 0; other < size; other++)
      if (node === other || (reaches[node]?.[other] && reaches[other]?.[node])) component.push(other);
    if (component.length > 1) components.add(component.join());
  }
  return [...components].sort();
}

describe('stronglyConnected', () => {
  it('finds the components in the transitive closure of the edges', () => {
    const graphs = fc.integer({ min: 1, max: 9 }).chain((size) =>
      fc.record({
        size: fc.constant(size),
        edges: fc.array(fc.tuple(fc.nat({ max: size - 1 }), fc.nat({ max: size - 1 })), { maxLength: 16 }),
      }),
    );
    fc.assert(
      fc.property(graphs, ({ size, edges }) => {
        const graph = new Graph(size);
        for (const [from, to] of edges) graph.addEdge(from, to);
        const found = stronglyConnected(graph).map((component) => component.sort((a, b) => a - b).join());
        expect(found.sort()).toEqual(reference(size, edges));
      }),
      { numRuns: 2000 },
    );
  });

  it('does not recurse along long paths', () => {
    const size = 200_000;
    const graph = new Graph(size);
    for (let node = 0; node < size; node++) graph.addEdge(node, (node + 1) % size);
    expect(stronglyConnected(graph)).toHaveLength(1);
  });
});

function graphOf(size: number, edges: string): Graph {
  const graph = new Graph(size);
  for (const [from, to] of edges.split(' ')) graph.addEdge(Number(from), Number(to));
  return graph;
}

describe('shortestPath', () => {
  const graph = graphOf(6, '01 12 23 04 43 30');
  const nodes = (...args: Parameters<typeof shortestPath>) => shortestPath(...args)?.map(({ from }) => from);

  it('finds a shortest path, or none', () => {
    expect(shortestPath(graph, 0, 3)).toEqual([
      { from: 0, edge: 3 },
      { from: 4, edge: 4 },
    ]);
    expect(nodes(graph, 0, 5)).toBeUndefined();
  });

  it('finds a cycle from a node to itself', () => {
    expect(nodes(graph, 0, 0)).toEqual([0, 4, 3]);
    expect(nodes(graph, 5, 5)).toBeUndefined();
  });

  it('respects excluded edges, uncounted nodes and the length limit', () => {
    expect(nodes(graph, 0, 3, { follows: (edge) => edge !== 4 })).toEqual([0, 1, 2]);
    expect(nodes(graph, 0, 3, { counts: (node) => node > 2 })).toEqual([0, 1, 2]);
    expect(nodes(graph, 0, 3, { limit: 2 })).toBeUndefined();
  });
});

describe('topologicalSort', () => {
  it('puts the source of every edge before its target', () => {
    expect([...topologicalSort(graphOf(4, '32 21 10 31'))]).toEqual([3, 2, 1, 0]);
  });

  it('omits nodes on or behind a cycle, unless an edge of the cycle is excluded', () => {
    const graph = graphOf(4, '01 12 21 23');
    expect([...topologicalSort(graph)]).toEqual([0]);
    expect([...topologicalSort(graph, (edge) => edge !== 2)]).toEqual([0, 1, 2, 3]);
  });
});
