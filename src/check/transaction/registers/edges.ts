import { Graph } from '../../../base/graph.js';
import type { Dependency } from '../dependencies.js';
import type { Version } from './excerpt.js';
import { shortestPath } from './shortest-path.js';

/** An edge of a graph of transactions. */
export interface Edge {
  readonly from: number;
  readonly to: number;
  /** The dependency for which it stands; absent if it leads from the beginning of a transaction to its end. */
  readonly dependency?: Dependency;
  /** The order of two versions from which it follows. The other order was impossible because of the edges before this one. */
  readonly order?: { readonly earlier: Version; readonly later: Version };
}

/** A graph whose edges are known by their numbers, in the order in which they were added. */
export class Edges extends Graph {
  readonly #edges: Edge[] = [];

  add(edge: Edge): void {
    this.addEdge(edge.from, edge.to);
    this.#edges.push(edge);
  }

  at(number: number): Edge {
    return this.#edges[number] as Edge;
  }

  /** Returns the numbers of the edges of a shortest path, or undefined if there is none. Only the first `limit` edges are used. */
  path(from: number, to: number, limit: number): readonly number[] | undefined {
    return shortestPath(this, from, to, (edge) => edge < limit);
  }
}
