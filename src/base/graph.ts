import { Numbers, zeros } from '../check/core/numbers.js';

/** A directed graph over the nodes 0 … n−1, kept in flat arrays so that a million edges take little memory. */
export class Graph {
  /** For each node its last edge, or -1. */
  readonly #last: Numbers;
  readonly #target = new Numbers();
  /** For each edge the one added before it at the same node, or -1. */
  readonly #previous = new Numbers();

  constructor(size: number) {
    this.#last = new Numbers(size);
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

  /** Returns the node's last edge, or -1; `nextEdge` returns the others. */
  firstEdge(node: number): number {
    return this.#last.at(node);
  }

  nextEdge(edge: number): number {
    return this.#previous.at(edge);
  }

  target(edge: number): number {
    return this.#target.at(edge);
  }

  /** The graph's own arrays, for algorithms that read all of them. */
  get arrays(): { readonly last: Int32Array; readonly target: Int32Array; readonly previous: Int32Array } {
    return { last: this.#last.items, target: this.#target.items, previous: this.#previous.items };
  }
}

/**
 * Returns the strongly connected components with more than one node (Tarjan, "Depth-first search and linear graph
 * algorithms", SIAM J. Comput. 1972). A component comes before those from which it can be reached. It uses no recursion, because
 * paths can be as long as the history.
 */
export function stronglyConnected(graph: Graph): number[][] {
  const { size } = graph;
  const { last, target, previous } = graph.arrays;
  const components: number[][] = [];
  /** Order in which each node was found, from 1; 0 if not yet; higher than all others if its component is complete. */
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
