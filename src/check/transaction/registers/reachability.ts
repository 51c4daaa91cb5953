import type { Graph } from '../../../base/graph.js';
import { zeros } from '../../../base/int-list.js';

/**
 * For each node of a graph the set of those that can be reached from it, one bit each. It takes the square of the number of nodes, so
 * it is for parts of a history.
 */
export class Reachability {
  /** True if a path leads from some node back to it. No other answers are right then. */
  readonly isCyclic: boolean;
  readonly #words: number;
  readonly #rows: Int32Array;

  constructor(graph: Graph) {
    const { size } = graph;
    const sorted = sortNodes(graph);
    this.isCyclic = sorted.length < size;
    this.#words = Math.ceil(size / 32);
    this.#rows = zeros(this.isCyclic ? 0 : size * this.#words);
    if (!this.isCyclic) this.#fill(graph, sorted);
  }

  #fill(graph: Graph, sorted: Int32Array): void {
    const { last, target, previous } = graph.arrays;
    const rows = this.#rows;
    const words = this.#words;
    for (let i = sorted.length - 1; i >= 0; i--) {
      const node = sorted[i] as number;
      const row = node * words;
      for (let edge = last[node] as number; edge >= 0; edge = previous[edge] as number) {
        const to = target[edge] as number;
        if (this.reaches(node, to)) continue;
        const other = to * words;
        for (let word = 0; word < words; word++) (rows[row + word] as number) |= rows[other + word] as number;
        (rows[row + (to >>> 5)] as number) |= 1 << (to & 31);
      }
    }
  }

  /** Returns whether a path leads from one node to another one. */
  reaches(from: number, to: number): boolean {
    return ((this.#rows[from * this.#words + (to >>> 5)] as number) & (1 << (to & 31))) !== 0;
  }
}

/**
 * Returns the nodes of a graph so that edges lead from earlier to later ones (Kahn, "Topological sorting of large networks", CACM 1962).
 * Those to which a circle leads are missing.
 */
export function sortNodes(graph: Graph): Int32Array {
  const { last, target, previous } = graph.arrays;
  const waitsFor = zeros(graph.size);
  for (const to of target) (waitsFor[to] as number)++;
  const sorted = zeros(graph.size);
  let count = 0;
  for (const [node, others] of waitsFor.entries()) if (others === 0) sorted[count++] = node;
  for (let i = 0; i < count; i++) {
    for (let edge = last[sorted[i] as number] as number; edge >= 0; edge = previous[edge] as number) {
      const to = target[edge] as number;
      if (--(waitsFor[to] as number) === 0) sorted[count++] = to;
    }
  }
  return sorted.subarray(0, count);
}
