import type { Dependencies } from './dependencies.js';
import { PASSES } from './dependencies.js';

/**
 * Returns for each node a number that grows with every dependency of these kinds (Kahn, "Topological sorting of large networks",
 * CACM 1962), or undefined if they form a cycle.
 */
export function ranksIn(graph: Dependencies, kinds: readonly number[]): Int32Array | undefined {
  const { size } = graph;
  const counts = (edge: number): boolean => {
    const kind = graph.kindOf(edge);
    return kind === PASSES || kinds.includes(kind);
  };
  const open = new Int32Array(size);
  for (let node = 0; node < size; node++)
    for (let edge = graph.firstEdge(node); edge >= 0; edge = graph.nextEdge(edge))
      if (counts(edge)) (open[graph.target(edge)] as number)++;
  const sorted = new Int32Array(size);
  const ranks = new Int32Array(size);
  let end = 0;
  for (let node = 0; node < size; node++) if (open[node] === 0) sorted[end++] = node;
  for (let i = 0; i < end; i++) {
    const node = sorted[i] as number;
    ranks[node] = i;
    for (let edge = graph.firstEdge(node); edge >= 0; edge = graph.nextEdge(edge)) {
      if (!counts(edge)) continue;
      const to = graph.target(edge);
      if (--(open[to] as number) === 0) sorted[end++] = to;
    }
  }
  return end === size ? ranks : undefined;
}
