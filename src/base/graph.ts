// Directed graphs and the algorithms that the checkers share: strongly connected components, breadth-first shortest paths and
// topological sorting. None of them recurses, because a path can be as long as a history. All of them visit the edges of a node
// from the newest to the oldest, so the result depends only on the order in which edges were added.

import { IntList, zeros } from './int-list.js';

/** A directed graph over the nodes 0 … n−1, stored as adjacency lists in typed arrays to save memory. */
export class Graph {
  /** The newest outgoing edge of each node, or -1. */
  readonly #last: IntList;
  readonly #target = new IntList();
  /** For each edge, the next older edge from the same node, or -1. */
  readonly #previous = new IntList();

  constructor(size: number) {
    this.#last = new IntList(size);
    for (let node = 0; node < size; node++) this.#last.push(-1);
  }

  /** Number of nodes. */
  get size(): number {
    return this.#last.length;
  }

  /** Number of edges. */
  get edgeCount(): number {
    return this.#target.length;
  }

  /** Adds a node and returns its number. */
  addNode(): number {
    this.#last.push(-1);
    return this.size - 1;
  }

  /** Adds an edge. Edges are numbered from 0 in the order in which they are added. */
  addEdge(from: number, to: number): void {
    this.#previous.push(this.#last.at(from));
    this.#last.set(from, this.#target.length);
    this.#target.push(to);
  }

  /** Returns the node's newest outgoing edge, or -1. Use `nextEdge` to iterate over the rest. */
  firstEdge(node: number): number {
    return this.#last.at(node);
  }

  nextEdge(edge: number): number {
    return this.#previous.at(edge);
  }

  target(edge: number): number {
    return this.#target.at(edge);
  }

  /** The underlying arrays, for hot loops. */
  get arrays(): { readonly last: Int32Array; readonly target: Int32Array; readonly previous: Int32Array } {
    return { last: this.#last.items, target: this.#target.items, previous: this.#previous.items };
  }
}

/**
 * Returns the strongly connected components with more than one node (Tarjan, "Depth-first search and linear graph
 * algorithms", SIAM J. Comput. 1972). Components are in reverse topological order.
 */
export function stronglyConnected(graph: Graph): number[][] {
  const { size } = graph;
  const { last, target, previous } = graph.arrays;
  const components: number[][] = [];
  /** Discovery index of each node, from 1. It is 0 for an unvisited node and `done` once the node's component is complete. */
  const found = zeros(size);
  const low = zeros(size);
  const edge = zeros(size);
  const stack = zeros(size);
  const path = zeros(size);
  const done = 0x7fffffff;
  let [count, stacked, depth] = [0, 0, 0];

  for (let root = 0; root < size; root++) {
    if (found[root] !== 0) continue;
    path[depth++] = root;
    while (depth > 0) {
      const node = path[depth - 1] as number;
      if (found[node] === 0) {
        found[node] = low[node] = ++count;
        edge[node] = last[node] as number;
        stack[stacked++] = node;
      }
      const next = edge[node] as number;
      if (next >= 0) {
        edge[node] = previous[next] as number;
        const to = target[next] as number;
        const seen = found[to] as number;
        if (seen === 0) path[depth++] = to;
        else if (seen < (low[node] as number)) low[node] = seen;
        continue;
      }
      depth--;
      const lowest = low[node] as number;
      if (depth > 0) {
        const parent = path[depth - 1] as number;
        if (lowest < (low[parent] as number)) low[parent] = lowest;
      }
      if (lowest !== found[node]) continue;
      const end = stacked;
      do found[stack[--stacked] as number] = done;
      while (stack[stacked] !== node);
      if (end - stacked > 1) components.push([...stack.subarray(stacked, end)]);
    }
  }
  return components;
}

/** An edge of a path, together with its source node. */
export interface Hop {
  readonly from: number;
  readonly edge: number;
}

/** Restrictions on the paths that `shortestPath` considers. */
interface PathOptions {
  /** Returns whether the path may use an edge. */
  readonly follows?: (edge: number, from: number) => boolean;
  /** Returns whether a node counts toward the length of a path. By default, all nodes do. */
  readonly counts?: (node: number) => boolean;
  /** Exclusive upper bound on the length. */
  readonly limit?: number;
}

/**
 * Finds a shortest nonempty path by breadth-first search, or returns undefined if there is none. If `start` equals `goal`, the
 * result is a shortest cycle through that node.
 */
export function shortestPath(
  graph: Graph,
  start: number,
  goal: number,
  { follows = () => true, counts = () => true, limit = Infinity }: PathOptions = {},
): Hop[] | undefined {
  const reachedBy = new Map<number, Hop>();
  let level = [start];
  for (let length = 1; length < limit && level.length > 0; length++) {
    const next: number[] = [];
    // Nodes that do not count are expanded within the current level.
    for (const open = level.reverse(); open.length > 0;) {
      const from = open.pop() as number;
      for (let edge = graph.firstEdge(from); edge >= 0; edge = graph.nextEdge(edge)) {
        const to = graph.target(edge);
        if (reachedBy.has(to) || !follows(edge, from)) continue;
        reachedBy.set(to, { from, edge });
        if (to === goal) return tracePath(start, goal, reachedBy);
        (counts(to) ? next : open).push(to);
      }
    }
    level = next;
  }
  return undefined;
}

function tracePath(start: number, goal: number, reachedBy: ReadonlyMap<number, Hop>): Hop[] {
  const path: Hop[] = [];
  let node = goal;
  do {
    const hop = reachedBy.get(node) as Hop;
    path.push(hop);
    node = hop.from;
  } while (node !== start);
  return path.reverse();
}

/**
 * Sorts the nodes topologically (Kahn, "Topological sorting of large networks", CACM 1962). Nodes that are on a cycle or reachable
 * from one are omitted, so the graph is acyclic exactly if the result has `graph.size` nodes.
 * @param follows returns whether an edge counts; by default, all do
 */
export function topologicalSort(graph: Graph, follows?: (edge: number) => boolean): Int32Array {
  const { size } = graph;
  const { last, target, previous } = graph.arrays;
  const inDegree = zeros(size);
  for (let edge = 0; edge < target.length; edge++) {
    if (!follows || follows(edge)) (inDegree[target[edge] as number] as number)++;
  }
  const sorted = zeros(size);
  let count = 0;
  for (let node = 0; node < size; node++) if (inDegree[node] === 0) sorted[count++] = node;
  for (let i = 0; i < count; i++) {
    for (let edge = last[sorted[i] as number] as number; edge >= 0; edge = previous[edge] as number) {
      if (follows && !follows(edge)) continue;
      const to = target[edge] as number;
      if (--(inDegree[to] as number) === 0) sorted[count++] = to;
    }
  }
  return sorted.subarray(0, count);
}
