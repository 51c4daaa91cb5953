import type { Graph } from '../../../base/graph.js';

/**
 * Returns the edges of a shortest path between two nodes, found breadth first, or undefined if there is none. From a node to itself it
 * returns a cycle.
 * @param follows returns whether the path may use an edge
 */
export function shortestPath(
  graph: Graph,
  from: number,
  to: number,
  follows: (edge: number) => boolean,
): readonly number[] | undefined {
  /** For each node the edge by which it was found, and where that one begins. */
  const cameBy = new Map<number, readonly [edge: number, from: number]>();
  let level = [from];
  while (level.length > 0 && !cameBy.has(to)) {
    const next: number[] = [];
    for (const node of level) {
      for (let edge = graph.firstEdge(node); edge >= 0; edge = graph.nextEdge(edge)) {
        const target = graph.target(edge);
        if (cameBy.has(target) || !follows(edge)) continue;
        cameBy.set(target, [edge, node]);
        next.push(target);
      }
    }
    level = next;
  }
  if (!cameBy.has(to)) return undefined;
  const path: number[] = [];
  let node = to;
  do {
    const [edge, before] = cameBy.get(node) as readonly [number, number];
    path.push(edge);
    node = before;
  } while (node !== from);
  return path.reverse();
}
