import type { Graph } from '../../base/graph.js';

/** An edge of a path, with the node at which it begins. */
export interface Hop {
  readonly from: number;
  readonly edge: number;
}

/**
 * Returns a shortest cycle through a node, found breadth first, or undefined if there is none.
 * @param isTransaction returns whether a node is one; only these count for the length
 * @param follows returns whether an edge may be a part of the cycle
 * @param limit length that the cycle must not have or exceed
 */
export function cycleThrough(
  start: number,
  graph: Graph,
  isTransaction: (node: number) => boolean,
  follows: (edge: number, from: number) => boolean,
  limit = Infinity,
): readonly Hop[] | undefined {
  const by = new Map<number, Hop>();
  let level = [start];
  for (let length = 1; length < limit && level.length > 0; length++) {
    const next: number[] = [];
    // Other nodes are passed through at once, so that all transactions of a level are equally far away.
    for (const open = level.reverse(); open.length > 0;) {
      const from = open.pop() as number;
      for (let edge = graph.firstEdge(from); edge >= 0; edge = graph.nextEdge(edge)) {
        const to = graph.target(edge);
        if (by.has(to) || !follows(edge, from)) continue;
        by.set(to, { from, edge });
        if (to === start) return pathTo(start, by);
        (isTransaction(to) ? next : open).push(to);
      }
    }
    level = next;
  }
  return undefined;
}

/** Returns the hops that lead from a node back to itself. */
function pathTo(start: number, by: ReadonlyMap<number, Hop>): readonly Hop[] {
  const path: Hop[] = [];
  for (let at = start; at !== start || path.length === 0;) {
    const hop = by.get(at) as Hop;
    path.push(hop);
    at = hop.from;
  }
  return path.reverse();
}
