// Just-in-time linearization (Lowe, "Testing for linearizability", CPE 2017, after Wing and Gong, 1993).
//
// A configuration is a state plus the set of pending operations that have taken effect. The search advances from
// return to return, and an operation must have taken effect by its return. It runs depth-first, so that it stops at
// the first linearization. If that needs more than half of the memory, it restarts breadth-first, which keeps only
// two layers. These reductions lose no solutions:
//
// - A reader is linearized as soon as it is legal.
// - An overwriter may have been overwritten unobserved by any later overwriter, without branching.
// - Of identical operations, the one that returns first goes first. Those with an unknown outcome are only counted.
// - A configuration that another one dominates is dropped.
//
// Reading order: layers.ts, this file, successors.ts, configurations.ts, transitions.ts.

import { Configurations } from './configurations.js';
import { bytesOfLayers, type SearchOperation } from './layers.js';
import { type Steps, Successors } from './successors.js';

/** Resource limits and initial states of a search. */
export interface SearchLimits {
  /** Memory limit for configurations and states. */
  readonly maxBytes: number;
  /** Polled regularly. The search gives up when it returns true. */
  readonly shouldStop: () => boolean;
  /** Number of configurations after which the search pauses. Default: unlimited. */
  readonly maxConfigurations?: number;
  /** The initial states. Default: only 0. */
  readonly states?: readonly number[];
}

/** The result of a search. */
export interface SearchResult {
  /** `unknown` if a limit was reached. */
  readonly verdict: boolean | 'unknown';
  readonly method: 'depth-first' | 'breadth-first';
  /**
   * Indexes of a linearization, or of the longest partial one. Empty after a breadth-first search, which does not
   * keep paths.
   */
  readonly linearization: readonly number[];
  /** The first operation whose return the search did not get past. Absent if the verdict is true. */
  readonly stuckAt?: number;
  readonly configurations: number;
  /** True if the search stopped at `maxConfigurations`. */
  readonly isPaused?: true;
}

const INITIAL_STATES = [0];

/** Number of configurations between two checks of the limits. */
export const LIMIT_CHECK_INTERVAL = 256;

/** Searches for a legal order of the operations that respects real time. */
export function search(
  operations: readonly SearchOperation[],
  steps: Steps,
  limits: SearchLimits,
): SearchResult {
  if (bytesOfLayers(operations) > limits.maxBytes) {
    return { verdict: 'unknown', method: 'depth-first', linearization: [], configurations: 0 };
  }
  const successors = new Successors(operations, steps);
  const deep = depthFirst(successors, { ...limits, maxBytes: limits.maxBytes / 2 });
  if (deep.verdict !== 'unknown' || deep.isPaused || limits.shouldStop()) return deep;
  const wide = breadthFirst(successors, limits);
  return {
    ...wide,
    linearization: wide.verdict === 'unknown' ? deep.linearization : [],
    configurations: deep.configurations + wide.configurations,
  };
}

/** Searches depth-first, keeping all visited configurations. */
function depthFirst(successors: Successors, limits: SearchLimits): SearchResult {
  const { maxConfigurations = Infinity } = limits;
  const visited = new Configurations(successors.masks);
  const result = (verdict: boolean | 'unknown', row: number): SearchResult => ({
    verdict,
    method: 'depth-first',
    linearization: pathTo(successors, visited, row),
    ...(verdict !== true && { stuckAt: successors.layers.returning[visited.layer(row)] as number }),
    configurations: visited.count,
  });
  const stack = successors.begin(visited, limits.states ?? INITIAL_STATES);
  let furthest = stack[0] as number;
  for (let expanded = 0; ;) {
    const row = stack.pop();
    if (row === undefined) return result(false, furthest);
    if (row < 0) {
      successors.takeOthers(visited, ~row, visited, stack);
      continue;
    }
    if (visited.layer(row) === successors.depth) return result(true, row);
    if (visited.layer(row) > visited.layer(furthest)) furthest = row;
    if (visited.count > maxConfigurations) return { ...result('unknown', furthest), isPaused: true };
    if (++expanded % LIMIT_CHECK_INTERVAL === 0 && exceedsLimits(successors, visited.bytes, limits))
      return result('unknown', furthest);
    // Most configurations never need their other moves, so those are deferred, marked by a complemented row.
    stack.push(~row);
    successors.passReturn(visited, row, visited, stack);
  }
}

/** Searches layer by layer, keeping only two layers. */
export function breadthFirst(successors: Successors, limits: SearchLimits): SearchResult {
  let configurations = 0;
  const result = (verdict: boolean | 'unknown', layer: number): SearchResult => ({
    verdict,
    method: 'breadth-first',
    linearization: [],
    ...(verdict !== true && { stuckAt: successors.layers.returning[layer] as number }),
    configurations,
  });
  let [current, next] = [new Configurations(successors.masks), new Configurations(successors.masks)];
  successors.begin(current, limits.states ?? INITIAL_STATES);
  for (let layer = 0; layer < successors.depth; layer++) {
    // The loop adds more configurations to the current layer.
    for (let row = 0; row < current.count; row++) {
      successors.takeOthers(current, row, current, []);
      successors.passReturn(current, row, next, []);
      const shouldCheck = ++configurations % LIMIT_CHECK_INTERVAL === 0;
      if (shouldCheck && exceedsLimits(successors, current.bytes + next.bytes, limits))
        return result('unknown', layer);
    }
    if (next.count === 0) return result(false, layer);
    current.clear();
    [current, next] = [next, current];
  }
  return result(true, successors.depth);
}

const exceedsLimits = (
  { steps }: Successors,
  bytes: number,
  { maxBytes, shouldStop }: SearchLimits,
): boolean => bytes + steps.bytes > maxBytes || shouldStop();

/**
 * Reconstructs the linearization that leads to a configuration, including the operations that the search takes without
 * branching: readers, and overwriters that nothing observed.
 */
export function pathTo(
  { operations, layers, steps }: Successors,
  visited: Configurations,
  last: number,
): number[] {
  const rows: number[] = [];
  for (let row = last; row >= 0; row = visited.parent(row)) rows.push(row);
  // Every chunk but the first starts with an overwriter, so that an unobserved one can be inserted before the last.
  const chunks: number[][] = [[]];
  const isDone = new Uint8Array(operations.length);
  const append = (operation: number, chunk = chunks.at(-1)): void => {
    isDone[operation] = 1;
    chunk?.push(operation);
  };
  const appendReaders = (layer: number, state: number): void => {
    for (let i = layers.readersFrom[layer] as number; i < (layers.readersFrom[layer + 1] ?? 0); i++) {
      const reader = layers.readers[i] as number;
      if (!isDone[reader] && steps.next(state, (operations[reader] as SearchOperation).step).length > 0)
        append(reader);
    }
  };
  let layer = 0;
  for (const row of rows.reverse()) {
    const taken = visited.taken(row);
    if (taken >= 0 && operations[taken]?.role === 'overwriter') chunks.push([]);
    if (taken >= 0) append(taken);
    appendReaders(layer, visited.state(row));
    for (; layer < visited.layer(row); layer++) {
      // An operation that returns without having been taken was either skipped or overwritten unobserved.
      const returning = layers.returning[layer] as number;
      if (!isDone[returning])
        append(returning, operations[returning]?.isOptional ? [] : (chunks.at(-2) ?? []));
      appendReaders(layer + 1, visited.state(row));
    }
  }
  const order: number[] = [];
  for (const chunk of chunks) for (const operation of chunk) order.push(operation);
  return order;
}
