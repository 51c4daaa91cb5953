import type { Dependency } from '../dependencies.js';
import type { Order } from '../order-of-transactions.js';
import type { Excerpt, Version } from './excerpt.js';
import { OrderGraph } from './order-graph.js';
import { allOf, type Given, Reasons, without } from './reasons.js';
import type { Rules } from './rules.js';

/** A cycle of dependencies that proves that a level does not hold, or the answer that it holds, or that this takes too long to tell. */
export type Answer = readonly Dependency[] | 'holds' | 'unknown';

/** Number of pairs of versions that may still be looked at. */
export interface Patience {
  left: number;
}

/**
 * Searches an order of the versions of each register with which a level of isolation holds. Of two versions one must have come before
 * the other. Where one of these ways would close a circle, the other is certain, and from it others follow (Tan, Zhao, Mu and Walfish,
 * "Cobra: making transactional key-value stores verifiably serializable", OSDI 2020; Huang et al., "Efficient black-box checking of
 * snapshot isolation in databases", VLDB 2023). Where neither would, both are tried.
 */
export function findVersionOrders(
  excerpt: Excerpt,
  rules: Rules,
  order: Order,
  patience: Patience,
  given: readonly Given[] = [],
): Answer {
  const graph = new OrderGraph(excerpt, rules, order);
  const cycle = completeOrders(graph, given, patience);
  if (cycle) return cycle;
  const [open] = undecided(graph, rules);
  if (!open) return 'holds';
  const [earlier, later] = open;
  if (patience.left < 0) return 'unknown';
  const guess: Dependency = { from: -1, to: -1, kind: -1, step: -1 };
  const answer = findVersionOrders(excerpt, rules, order, patience, [
    ...given,
    { earlier, later, because: [guess] },
  ]);
  if (typeof answer === 'string' || !allOf(answer).has(guess)) return answer;
  const because = without(answer, guess);
  return findVersionOrders(excerpt, rules, order, patience, [
    ...given,
    { earlier: later, later: earlier, because },
  ]);
}

/**
 * Adds all orders of versions that are certain. Returns a cycle of dependencies if there is one.
 * @param maxDistance compare each written version only with this many of the next ones, which is faster but may miss a cycle
 */
export function completeOrders(
  graph: OrderGraph,
  given: readonly Given[],
  patience: Patience,
  maxDistance = Infinity,
): readonly Dependency[] | undefined {
  const reasons = new Reasons(graph, given);
  if (graph.isCyclic) return reasons.cycle();
  for (const { earlier, later } of given) graph.place(earlier, later);
  for (let isOpen = true; isOpen;) {
    graph.update();
    if (graph.isCyclic) return reasons.cycle();
    isOpen = false;
    // Plain loops, because a register that is updated 1,000 times has half a million pairs.
    for (const versions of graph.registers) {
      for (let first = 0; first < versions.length; first++) {
        const one = versions[first] as Version;
        const end = one.by < 0 ? versions.length : Math.min(versions.length, first + 1 + maxDistance);
        for (let second = first + 1; second < end; second++) {
          const other = versions[second] as Version;
          patience.left--;
          const isPossible = canPrecede(graph, one, other);
          const isOtherPossible = canPrecede(graph, other, one);
          if (!isPossible && !isOtherPossible) return reasons.contradiction(one, other);
          if (isPossible === isOtherPossible) continue;
          const isNew = isPossible ? graph.place(one, other) : graph.place(other, one);
          isOpen ||= isNew;
        }
      }
    }
  }
  return undefined;
}

function* pairs({ registers }: OrderGraph): Iterable<readonly [Version, Version]> {
  for (const versions of registers) {
    for (const [index, one] of versions.entries()) {
      for (let next = index + 1; next < versions.length; next++) yield [one, versions[next] as Version];
    }
  }
}

/** Returns whether one version can have come before another one, as far as is known. */
function canPrecede(graph: OrderGraph, earlier: Version, later: Version): boolean {
  if (later.by < 0 || (earlier.by >= 0 && graph.isPlaced(later, earlier))) return false;
  return !earlier.readings.some((reading) => reading.by !== later.by && graph.sees(reading, later.by));
}

/** Generates pairs of versions of which either may have come first, unless that makes no difference. */
export function* undecided(graph: OrderGraph, rules: Rules): Iterable<readonly [Version, Version]> {
  if (rules.sees !== 'all') return;
  // Versions that nobody read fit into any order of the transactions, unless their own order decides what others must see.
  const isFree = ({ readings }: Version): boolean =>
    readings.length === 0 && !rules.isolatesWriters && rules.missing !== 'none';
  for (const [one, other] of pairs(graph)) {
    if (graph.isPlaced(one, other) || graph.isPlaced(other, one)) continue;
    if (!isFree(one) || !isFree(other)) yield [one, other];
  }
}
