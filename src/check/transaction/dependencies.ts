import { Graph } from '../../base/graph.js';
import { IntList } from '../../base/int-list.js';

/**
 * Reasons why one transaction must come before another one (Adya, "Weak consistency: a generalized theory", MIT 1999):
 * - `OVERWRITES`: it wrote a version of an object that came before the other one's (ww)
 * - `READS`: the other one read what it had written (wr)
 * - `MISSES`: it read an object without what the other one wrote (rw)
 * - `PRECEDES`: it had ended before the other one began, in the same session or anywhere
 */
export const OVERWRITES = 0;
export const READS = 1;
export const MISSES = 2;
export const PRECEDES = 3;
/**
 * Like `MISSES`, where the first one also wrote the object. If nobody can have written it in between, its write must come before the
 * other one's.
 */
export const UPDATES = 4;
/** The way out of a node that stands for several transactions; the edge into it says the reason. */
export const PASSES = 5;

/** One transaction must come before another one. */
export interface Dependency {
  /** Numbers of the transactions. */
  readonly from: number;
  readonly to: number;
  /** `OVERWRITES`, `READS`, `MISSES`, `PRECEDES` or `UPDATES`. */
  readonly kind: number;
  /**
   * Number of the step that proves it: the write that came later (`OVERWRITES`), that was read (`READS`) or missed; -1 for
   * `PRECEDES`.
   */
  readonly step: number;
  /**
   * Dependencies from which it follows, where nobody has seen the order of the two writes: those that lead from one end to a
   * transaction that read the other one's write.
   */
  readonly because?: readonly Dependency[];
}

/**
 * A graph of dependencies. Its first nodes are transactions; further ones stand for several of them, such as all that ended before a
 * moment, so that not each pair needs an edge.
 */
export class Dependencies extends Graph {
  readonly #kind = new IntList();
  readonly #step = new IntList();

  /** Adds a dependency, unless both ends are the same. */
  add(from: number, to: number, kind: number, step = -1): void {
    if (from === to) return;
    this.addEdge(from, to);
    this.#kind.push(kind);
    this.#step.push(step);
  }

  /** Returns the reason of an edge. */
  kindOf(edge: number): number {
    return this.#kind.at(edge);
  }

  /** Returns the step that proves an edge, or -1. */
  stepOf(edge: number): number {
    return this.#step.at(edge);
  }
}
