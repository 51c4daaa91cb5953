// The exact solver for version orders. Any two versions of a register must be ordered one way or the other. If one
// order would close a cycle, the opposite order is forced, and it may force others (constraint propagation). If
// neither would, the solver tries both (backtracking). See Tan et al., "Cobra: making transactional key-value stores
// verifiably serializable", OSDI 2020, and Huang et al., "Efficient black-box checking of snapshot isolation in
// databases", VLDB 2023.

import { stronglyConnected } from '../../../base/graph.js';
import { searchBudget } from '../model/cycles.js';
import { type Cycle, type Dependency, PRECEDES, RW, WR, WW } from '../model/dependencies.js';
import type { Order } from '../model/levels.js';
import {
  dependencyIn,
  Polygraph,
  type Rules,
  type SubHistory,
  subHistoryOf,
  type Version,
} from './polygraph.js';
import { timelineOf } from './reads-from.js';

/** A cycle that violates the level, `holds`, or `unknown` if the budget ran out. */
export type Solution = readonly Dependency[] | 'holds' | 'unknown';

/** The number of version comparisons that a search may still make. */
export interface Budget {
  left: number;
}

/** Searches by backtracking for a version order that satisfies a level. */
export function findVersionOrders(
  subHistory: SubHistory,
  rules: Rules,
  order: Order,
  budget: Budget,
  assumptions: readonly Assumption[] = [],
): Solution {
  const graph = new Polygraph(subHistory, rules, order);
  const cycle = propagate(graph, assumptions, budget);
  if (cycle) return cycle;
  const [open] = undecided(graph, rules);
  if (!open) return 'holds';
  const [earlier, later] = open;
  if (budget.left < 0) return 'unknown';
  const guess: Dependency = { from: -1, to: -1, kind: -1, step: -1 };
  const assume = (assumption: Assumption): Solution =>
    findVersionOrders(subHistory, rules, order, budget, [...assumptions, assumption]);
  const solution = assume({ earlier, later, because: [guess] });
  if (typeof solution === 'string' || !allOf(solution).has(guess)) return solution;
  return assume({ earlier: later, later: earlier, because: without(solution, guess) });
}

/**
 * Propagates forced version orders to a fixed point. Returns a cycle if it finds one.
 * @param maxDistance compare each written version only with this many of the next ones, which is faster but may miss
 * a cycle
 */
export function propagate(
  graph: Polygraph,
  assumptions: readonly Assumption[],
  budget: Budget,
  maxDistance = Infinity,
): readonly Dependency[] | undefined {
  const reasons = new Justifier(graph, assumptions);
  if (graph.isCyclic) return reasons.cycle();
  for (const { earlier, later } of assumptions) graph.addVersionOrder(earlier, later);
  for (let hasChanged = true; hasChanged;) {
    graph.update();
    if (graph.isCyclic) return reasons.cycle();
    hasChanged = false;
    // Plain loops, because a register that is updated 1,000 times has half a million pairs.
    for (const versions of graph.registers) {
      for (let first = 0; first < versions.length; first++) {
        const a = versions[first] as Version;
        const end = a.member < 0 ? versions.length : Math.min(versions.length, first + 1 + maxDistance);
        for (let second = first + 1; second < end; second++) {
          const b = versions[second] as Version;
          budget.left--;
          const isPossible = canPrecede(graph, a, b);
          const isReversePossible = canPrecede(graph, b, a);
          if (!isPossible && !isReversePossible) return reasons.contradiction(a, b);
          if (isPossible === isReversePossible) continue;
          const isNew = isPossible ? graph.addVersionOrder(a, b) : graph.addVersionOrder(b, a);
          hasChanged ||= isNew;
        }
      }
    }
  }
  return undefined;
}

/** Returns whether the known constraints allow `earlier` to precede `later`. */
function canPrecede(graph: Polygraph, earlier: Version, later: Version): boolean {
  if (later.member < 0 || (earlier.member >= 0 && graph.isOrdered(later, earlier))) return false;
  return !earlier.reads.some((read) => read.member !== later.member && graph.sees(read, later.member));
}

/** Yields the pairs of versions whose order is still open and matters. */
function* undecided(graph: Polygraph, rules: Rules): Iterable<readonly [Version, Version]> {
  if (rules.sees !== 'all') return;
  // Versions that were never read fit any transaction order, unless their order determines what others must see.
  const isFree = ({ reads }: Version): boolean =>
    reads.length === 0 && !rules.isolatesWriters && rules.missing !== 'none';
  for (const versions of graph.registers) {
    for (const [index, a] of versions.entries()) {
      for (const b of versions.slice(index + 1)) {
        if (!graph.isOrdered(a, b) && !graph.isOrdered(b, a) && !(isFree(a) && isFree(b))) yield [a, b];
      }
    }
  }
}

/** Maximum number of version pairs whose order is guessed. */
const MAX_GUESSES = 100_000;

/** Maximum size of a conflict set that is searched exhaustively. */
const MAX_CONFLICT_SET = 50;

/** Budget of version comparisons for such a search. */
const CONFLICT_BUDGET = 100_000;

/** A guessed order of two versions. */
interface Guess extends Assumption {
  /** A placeholder that marks the dependencies that rely on this guess. */
  readonly mark: Dependency;
}

/**
 * Local search for histories that are too large for backtracking. Guesses all version orders at once, by completion
 * time. If that produces a cycle, one of the guesses in it is flipped. If the cycle has only one guess, the opposite
 * order is forced.
 */
export function guessVersionOrders(
  subHistory: SubHistory,
  rules: Rules,
  order: Order,
  budget: Budget,
): Solution {
  const forced: Assumption[] = [];
  /** For each pair of versions that was turned round the number of times, and the transactions that were the reason. */
  const flips = new Map<string, number>();
  const conflictSets = new Map<string, ReadonlySet<number>>();
  const nameOf = (a: Version, b: Version): string =>
    `${Math.min(a.step, b.step)} ${Math.max(a.step, b.step)}`;
  const { ends } = timelineOf(subHistory.transactions);
  const endOf = ({ member }: Version): number => ends[subHistory.members[member] as number] as number;
  while (budget.left > 0) {
    const graph = new Polygraph(subHistory, rules, order);
    const cycle = propagate(graph, forced, budget);
    if (cycle) return cycle;
    const guesses: Guess[] = [];
    for (const [a, b] of undecided(graph, rules)) {
      const isFirst = endOf(a) < endOf(b) === ((flips.get(nameOf(a, b)) ?? 0) % 2 === 0);
      const mark = { from: -1, to: -1, kind: -1, step: -1 };
      guesses.push({ earlier: isFirst ? a : b, later: isFirst ? b : a, because: [mark], mark });
      if (guesses.length > MAX_GUESSES) return 'unknown';
    }
    if (guesses.length === 0) return 'holds';
    const conflict = propagate(new Polygraph(subHistory, rules, order), [...forced, ...guesses], budget);
    if (!conflict) return 'holds';
    const reasons = allOf(conflict);
    const wrong = guesses.filter(({ mark }) => reasons.has(mark));
    const [only] = wrong;
    if (!only) return conflict;
    if (wrong.length === 1) {
      forced.push({ earlier: only.later, later: only.earlier, because: without(conflict, only.mark) });
      continue;
    }
    const flipsOf = ({ earlier, later }: Guess): number => flips.get(nameOf(earlier, later)) ?? 0;
    const gapOf = ({ earlier, later }: Guess): number => Math.abs(endOf(earlier) - endOf(later));
    const flipped = wrong.reduce((best, guess) =>
      flipsOf(guess) < flipsOf(best) || (flipsOf(guess) === flipsOf(best) && gapOf(guess) < gapOf(best))
        ? guess
        : best,
    );
    const name = nameOf(flipped.earlier, flipped.later);
    flips.set(name, flipsOf(flipped) + 1);
    const involved = new Set(
      [...(conflictSets.get(name) ?? []), ...transactionsOf(conflict)].filter((txn) => txn >= 0),
    );
    conflictSets.set(name, involved);
    // Both orders failed, so the transactions involved may be contradictory by themselves.
    if (flipsOf(flipped) > 1 && involved.size <= MAX_CONFLICT_SET) {
      const part = subHistoryOf(subHistory.transactions, [...involved]);
      const answer = findVersionOrders(part, rules, order, { left: CONFLICT_BUDGET });
      if (typeof answer !== 'string') return answer;
    }
  }
  return 'unknown';
}

/** An order of two versions that is assumed rather than derived from the graph. */
interface Assumption {
  readonly earlier: Version;
  readonly later: Version;
  readonly because: readonly Dependency[];
}

/** Reconstructs the dependencies that justify inferred edges. */
class Justifier {
  readonly #graph: Polygraph;
  /** Assumed orders, keyed by the two writes. */
  readonly #assumptions = new Map<string, Assumption>();
  readonly #explained = new Map<number, Dependency>();

  constructor(graph: Polygraph, assumptions: readonly Assumption[]) {
    this.#graph = graph;
    for (const assumption of assumptions)
      this.#assumptions.set(`${assumption.earlier.step} ${assumption.later.step}`, assumption);
  }

  /** Returns a short cycle of the graph. */
  cycle(): readonly Dependency[] {
    const { edges } = this.#graph;
    let shortest: readonly number[] | undefined;
    // Each search may follow every edge.
    const starts = Math.ceil(searchBudget(edges.edgeCount) / edges.edgeCount);
    for (const node of stronglyConnected(edges).flat().slice(0, starts)) {
      const path = edges.path(node, node, edges.edgeCount);
      if (path && path.length < (shortest?.length ?? Infinity)) shortest = path;
    }
    return this.#explain(shortest ?? []);
  }

  /** Returns a cycle for two versions that can be ordered neither way. */
  contradiction(a: Version, b: Version): readonly Dependency[] {
    const cycles = [...this.#cyclesWith(a, b), ...this.#cyclesWith(b, a)];
    return smallest(cycles) as readonly Dependency[];
  }

  /** Yields the cycles that arise if `earlier` precedes `later`. */
  *#cyclesWith(earlier: Version, later: Version): Iterable<readonly Dependency[]> {
    if (later.member < 0) return;
    const graph = this.#graph;
    const all = graph.edges.edgeCount;
    const first = (from: number, kind: number): Dependency =>
      this.#justify(
        dependencyIn(graph.subHistory, from, later.member, kind, later.step),
        earlier,
        later,
        all,
      );
    for (const read of earlier.reads) {
      if (read.member === later.member) continue;
      const path = graph.reasonToSee(read, later.member, all);
      if (path) yield [first(read.member, RW), ...this.#explain(path)];
    }
    if (earlier.member < 0) return;
    const path = graph.edges.path(graph.overwriting(later), graph.end(earlier.member), all);
    if (path) yield [first(earlier.member, WW), ...this.#explain(path)];
  }

  /** Returns the dependencies that prevent `earlier` from preceding `later`, using only the first `limit` edges. */
  #refute(earlier: Version, later: Version, limit: number): readonly Dependency[] {
    if (later.member < 0) return [];
    const assumptions = this.#assumptions.get(`${later.step} ${earlier.step}`);
    if (assumptions) return assumptions.because;
    const graph = this.#graph;
    const reasons: Cycle[] = [];
    const path =
      earlier.member < 0
        ? undefined
        : graph.edges.path(graph.overwriting(later), graph.end(earlier.member), limit);
    if (path) reasons.push(this.#explain(path));
    for (const read of earlier.reads) {
      if (read.member === later.member) continue;
      const seen = graph.reasonToSee(read, later.member, limit);
      if (!seen) continue;
      const readEdge =
        earlier.member < 0
          ? []
          : [dependencyIn(graph.subHistory, earlier.member, read.member, WR, earlier.step)];
      reasons.push([...this.#explain(seen), ...readEdge]);
    }
    return smallest(reasons) ?? [];
  }

  /** Attaches to a dependency the reason why `earlier` precedes `later`. */
  #justify(dependency: Dependency, earlier: Version, later: Version, limit: number): Dependency {
    const because = [...this.#refute(later, earlier, limit)];
    const { members } = this.#graph.subHistory;
    const writer = earlier.member < 0 ? dependency.from : (members[earlier.member] as number);
    // The transaction that missed the later version read the earlier one.
    if (writer !== dependency.from && !because.some(({ from, to }) => from === writer || to === writer)) {
      because.push({ from: writer, to: dependency.from, kind: WR, step: earlier.step });
    }
    return because.length > 0 ? { ...dependency, because } : dependency;
  }

  #explain(path: readonly (number | Dependency)[]): readonly Dependency[] {
    const found: Dependency[] = [];
    for (const item of path) {
      const next = typeof item === 'number' ? this.#dependencyOf(item) : item;
      const last = found.at(-1);
      if (!next) continue;
      // Session order and real time are transitive, so intermediate transactions can be dropped.
      if (last?.kind === PRECEDES && next.kind === PRECEDES && this.#graph.isBefore(last.from, next.to)) {
        found[found.length - 1] = { ...last, to: next.to };
      } else found.push(next);
    }
    return found;
  }

  #dependencyOf(number: number): Dependency | undefined {
    const { dependency, order } = this.#graph.edges.at(number);
    if (!dependency || !order) return dependency;
    let explained = this.#explained.get(number);
    if (!explained) {
      explained = this.#justify(dependency, order.earlier, order.later, number);
      this.#explained.set(number, explained);
    }
    return explained;
  }
}

/** Returns the dependencies together with all their transitive justifications. */
function allOf(dependencies: readonly Dependency[]): ReadonlySet<Dependency> {
  const found = new Set(dependencies);
  // Iteration also visits the items that are added along the way.
  for (const { because = [] } of found) for (const reason of because) found.add(reason);
  return found;
}

/** Returns the transactions involved in some dependencies and their justifications. */
export function transactionsOf(dependencies: readonly Dependency[]): ReadonlySet<number> {
  return new Set([...allOf(dependencies)].flatMap(({ from, to }) => [from, to]));
}

/** Recursively removes the dependencies that follow directly from a guess. */
function without(dependencies: readonly Dependency[], guess: Dependency): readonly Dependency[] {
  const known = new Map<readonly Dependency[], readonly Dependency[]>();
  const strip = (list: readonly Dependency[]): readonly Dependency[] => {
    let stripped = known.get(list);
    if (!stripped) {
      stripped = list.flatMap((dependency) => {
        if (!dependency.because) return [dependency];
        // The dependency disappears with the guess, but its other justifications remain.
        if (dependency.because.includes(guess))
          return strip(dependency.because.filter((reason) => reason !== guess));
        return [{ ...dependency, because: strip(dependency.because) }];
      });
      known.set(list, stripped);
    }
    return stripped;
  };
  return strip(dependencies);
}

/** Returns the reason with the fewest transactions. */
function smallest(reasons: readonly Cycle[]): readonly Dependency[] | undefined {
  const sizes = new Map(reasons.map((reason) => [reason, transactionsOf(reason).size]));
  return [...reasons].sort((a, b) => (sizes.get(a) as number) - (sizes.get(b) as number))[0];
}
