/** An edge with a number that is the reason for it. */
export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly label: number;
}

/**
 * Directed edges over numbered nodes, in the order in which they are added. They are stored in flat arrays, so that
 * millions take little memory.
 */
export class Edges {
  #from: Int32Array;
  #to: Int32Array;
  #label: Int32Array;
  #count = 0;

  /** @param expected expected number of edges; there can be more */
  constructor(expected = 1024) {
    this.#from = new Int32Array(expected);
    this.#to = new Int32Array(expected);
    this.#label = new Int32Array(expected);
  }

  get count(): number {
    return this.#count;
  }

  *[Symbol.iterator](): Generator<Edge> {
    for (let edge = 0; edge < this.#count; edge++) yield this.at(edge);
  }

  add(from: number, to: number, label: number): void {
    if (this.#count === this.#from.length) {
      this.#from = doubled(this.#from);
      this.#to = doubled(this.#to);
      this.#label = doubled(this.#label);
    }
    this.#from[this.#count] = from;
    this.#to[this.#count] = to;
    this.#label[this.#count++] = label;
  }

  /** Returns the edges by the node to which they lead; only the first `limit` edges, if given. */
  byEnd(nodes: number, limit = this.#count): EdgesByEnd {
    return new EdgesByEnd(this.#from, this.#to.subarray(0, limit), nodes);
  }

  /**
   * Returns a shortest cycle through a node that lies on a cycle; undefined if there is no cycle. Nodes without
   * incoming edges are removed until none is left (Kahn, "Topological sorting of large networks", CACM 1962); the
   * remaining ones lie on cycles or behind them.
   */
  cycle(nodes: number): Edge[] | undefined {
    const { start, edges } = this.#rows(nodes);
    const { incoming, left } = this.#peeled(nodes, start, edges);
    if (left === 0) return undefined;
    const origin = this.#onCycle(nodes, incoming);
    return this.#shortestBack(origin, start, edges, nodes).map((edge) => this.at(edge));
  }

  /** Returns whether the edges form no cycle. */
  isAcyclic(nodes: number): boolean {
    const { start, edges } = this.#rows(nodes);
    return this.#peeled(nodes, start, edges).left === 0;
  }

  /**
   * Removes nodes without incoming edges until there are none. Returns the number of remaining nodes, and for each the
   * number of edges from other remaining ones.
   */
  #peeled(nodes: number, start: Int32Array, edges: Int32Array): { incoming: Int32Array; left: number } {
    const to = this.#to;
    const incoming = new Int32Array(nodes);
    for (let edge = 0; edge < this.#count; edge++) {
      incoming[to[edge] as number] = (incoming[to[edge] as number] as number) + 1;
    }
    const free: number[] = [];
    for (let node = 0; node < nodes; node++) if (incoming[node] === 0) free.push(node);
    let left = nodes;
    for (let node = free.pop(); node !== undefined; node = free.pop()) {
      left--;
      for (let i = start[node] as number; i < (start[node + 1] as number); i++) {
        const next = to[edges[i] as number] as number;
        incoming[next] = (incoming[next] as number) - 1;
        if (incoming[next] === 0) free.push(next);
      }
    }
    return { incoming, left };
  }

  /** Returns the edge with this index, in the order in which edges were added, from 0. */
  at(index: number): Edge {
    return {
      from: this.#from[index] as number,
      to: this.#to[index] as number,
      label: this.#label[index] as number,
    };
  }

  /** Returns a node that lies on a cycle, by going backwards through the remaining nodes until one is repeated. */
  #onCycle(nodes: number, incoming: Int32Array): number {
    const before = new Int32Array(nodes).fill(-1);
    for (let edge = 0; edge < this.#count; edge++) {
      const [from, to] = [this.#from[edge] as number, this.#to[edge] as number];
      if ((incoming[from] as number) > 0 && (incoming[to] as number) > 0) before[to] = from;
    }
    const visited = new Uint8Array(nodes);
    let node = incoming.findIndex((count) => count > 0);
    while (!visited[node]) {
      visited[node] = 1;
      node = before[node] as number;
    }
    return node;
  }

  /** Groups the edges by the node from which they lead. */
  #rows(nodes: number): { start: Int32Array; edges: Int32Array } {
    const start = new Int32Array(nodes + 1);
    for (let edge = 0; edge < this.#count; edge++) {
      const node = (this.#from[edge] as number) + 1;
      start[node] = (start[node] as number) + 1;
    }
    for (let node = 0; node < nodes; node++) {
      start[node + 1] = (start[node + 1] as number) + (start[node] as number);
    }
    const next = start.slice();
    const edges = new Int32Array(this.#count);
    for (let edge = 0; edge < this.#count; edge++) {
      const node = this.#from[edge] as number;
      edges[next[node] as number] = edge;
      next[node] = (next[node] as number) + 1;
    }
    return { start, edges };
  }

  /** Returns the edges of a shortest path from a node back to itself, found breadth first. */
  #shortestBack(origin: number, start: Int32Array, edges: Int32Array, nodes: number): number[] {
    const by = new Int32Array(nodes).fill(-1);
    for (let level = [origin]; level.length > 0;) {
      const next: number[] = [];
      for (const node of level) {
        for (let i = start[node] as number; i < (start[node + 1] as number); i++) {
          const edge = edges[i] as number;
          const to = this.#to[edge] as number;
          if (to === origin) {
            const way = [edge];
            for (let one = node; one !== origin; one = this.#from[by[one] as number] as number) {
              way.push(by[one] as number);
            }
            return way.reverse();
          }
          if (by[to] !== -1) continue;
          by[to] = edge;
          next.push(to);
        }
      }
      level = next;
    }
    throw new Error('A node that should lie on a cycle does not.');
  }
}

/** Edges in linked lists, one for each node to which any edge leads. */
export class EdgesByEnd {
  /** Node from which each edge leads. */
  readonly from: Int32Array;
  /** The last edge into each node; -1 if there is none. */
  readonly last: Int32Array;
  /** For each edge, the previous edge into the same node; -1 if there is none. */
  readonly before: Int32Array;

  constructor(from: Int32Array, to: Int32Array, nodes: number) {
    this.from = from;
    this.last = new Int32Array(nodes).fill(-1);
    this.before = new Int32Array(to.length);
    for (let edge = 0; edge < to.length; edge++) {
      const node = to[edge] as number;
      this.before[edge] = this.last[node] as number;
      this.last[node] = edge;
    }
  }
}

function doubled(numbers: Int32Array): Int32Array {
  const larger = new Int32Array(numbers.length * 2);
  larger.set(numbers);
  return larger;
}
