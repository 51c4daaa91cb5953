// The exact solver for version orders. Any two versions of a register must be ordered one way or the other. If one
// order would close a cycle, the opposite order is forced, and it may force others (constraint propagation). If
// neither would, the solver tries both (backtracking). See Tan et al., "Cobra: making transactional key-value stores
// verifiably serializable", OSDI 2020, and Huang et al., "Efficient black-box checking of snapshot isolation in
// databases", VLDB 2023.

import { getOrInsert } from '../../../base/collections.js';
import { deltaDebug, type DeltaDebugOptions } from '../../../base/delta-debug.js';
import { stronglyConnected } from '../../../base/graph.js';
import { searchBudget } from '../model/cycles.js';
import { type Cycle, type Dependency, PRECEDES, RW, WR, WW } from '../model/dependencies.js';
import {
  type Path,
  Polygraph,
  type Rules,
  type SubHistory,
  subHistoryOf,
  type Version,
} from './polygraph.js';
import { timelineOf } from './reads-from.js';

/** A cycle that violates the level, `holds`, or `unknown` if the budget ran out. */
export type Solution = Cycle | 'holds' | 'unknown';

/** The number of version comparisons that a search may still make. */
export interface Budget {
  left: number;
}

/** Searches by backtracking for a version order that satisfies a level. */
export function findVersionOrders(
  subHistory: SubHistory,
  rules: Rules,
  budget: Budget,
  assumptions: readonly Assumption[] = [],
): Solution {
  const graph = new Polygraph(subHistory, rules);
  const cycle = propagate(graph, assumptions, budget);
  if (cycle) return cycle;
  const [open] = undecided(graph, rules);
  if (!open) return 'holds';
  const [earlier, later] = open;
  if (budget.left < 0) return 'unknown';
  const guess: Dependency = { from: -1, to: -1, kind: -1, step: -1 };
  const assume = (assumption: Assumption): Solution =>
    findVersionOrders(subHistory, rules, budget, [...assumptions, assumption]);
  const solution = assume({ earlier, later, because: [guess] });
  if (typeof solution === 'string' || !allOf(solution).has(guess)) return solution;
  return assume({ earlier: later, later: earlier, because: without(solution, guess) });
}

/**
 * Propagates forced version orders to a fixed point. Returns a cycle if it finds one.
 * @param maxDistance limits the later versions that each one is compared with, which is faster but may miss a cycle
 */
export function propagate(
  graph: Polygraph,
  assumptions: readonly Assumption[],
  budget: Budget,
  maxDistance = Infinity,
): readonly Dependency[] | undefined {
  const reasons = justifier(graph, assumptions);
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
export function guessVersionOrders(subHistory: SubHistory, rules: Rules, budget: Budget): Solution {
  const forced: Assumption[] = [];
  /** For each pair of versions, how often its order was flipped, and the transactions that caused the flips. */
  const flips = new Map<string, number>();
  const conflictSets = new Map<string, ReadonlySet<number>>();
  const nameOf = (a: Version, b: Version): string =>
    `${Math.min(a.step, b.step)} ${Math.max(a.step, b.step)}`;
  const { ends } = timelineOf(subHistory.transactions);
  const endOf = ({ member }: Version): number => ends[subHistory.members[member] as number] as number;
  while (budget.left > 0) {
    const graph = new Polygraph(subHistory, rules);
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
    const conflict = propagate(new Polygraph(subHistory, rules), [...forced, ...guesses], budget);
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
    const [flipped = only] = wrong.toSorted((a, b) => flipsOf(a) - flipsOf(b) || gapOf(a) - gapOf(b));
    const name = nameOf(flipped.earlier, flipped.later);
    flips.set(name, flipsOf(flipped) + 1);
    const involved = new Set(
      [...(conflictSets.get(name) ?? []), ...transactionsOf(conflict)].filter((txn) => txn >= 0),
    );
    conflictSets.set(name, involved);
    // Both orders failed, so the transactions involved may be contradictory by themselves.
    if (flipsOf(flipped) > 1 && involved.size <= MAX_CONFLICT_SET) {
      const part = subHistoryOf(subHistory.transactions, [...involved]);
      const solution = findVersionOrders(part, rules, { left: CONFLICT_BUDGET });
      if (typeof solution !== 'string') return solution;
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

/** Returns functions that reconstruct a cycle with the dependencies that justify its inferred edges. */
function justifier(graph: Polygraph, assumptions: readonly Assumption[]) {
  const { members, dependency } = graph.subHistory;
  const assumed = new Map(
    assumptions.map(({ earlier, later, because }) => [`${earlier.step} ${later.step}`, because]),
  );
  const explained = new Map<number, Dependency>();
  return {
    /** Returns a short cycle of the graph. */
    cycle(): Cycle {
      const { edgeCount } = graph;
      // Each search may follow every edge.
      const starts = stronglyConnected(graph)
        .flat()
        .slice(0, Math.ceil(searchBudget(edgeCount) / edgeCount));
      const cycles = starts.map((node) => graph.path(node, node, edgeCount) ?? []);
      return explain(cycles.sort((a, b) => a.length - b.length)[0] ?? []);
    },
    /** Returns a cycle for two versions that can be ordered neither way. */
    contradiction: (a: Version, b: Version): Cycle => smallest([...cyclesWith(a, b), ...cyclesWith(b, a)]),
  };

  /** Returns the path of edges by which `later` already precedes `earlier`, if any. */
  function reversePath(earlier: Version, later: Version, limit: number): Path | undefined {
    if (earlier.member < 0) return undefined;
    return graph.path(graph.overwriting(later), graph.end(earlier.member), limit);
  }

  /** Returns the readers of `earlier` that must see `later`, each with the reason. */
  function readersSeeing(earlier: Version, later: Version, limit: number): { reader: number; path: Path }[] {
    return earlier.reads.flatMap((read) => {
      const path = read.member !== later.member && graph.reasonToSee(read, later.member, limit);
      return path ? [{ reader: read.member, path }] : [];
    });
  }

  /** Returns the cycles that arise if `earlier` precedes `later`. */
  function cyclesWith(earlier: Version, later: Version): Cycle[] {
    if (later.member < 0) return [];
    const limit = graph.edgeCount;
    const close = (from: number, kind: number, path: Path): Cycle => [
      justify(dependency(from, later.member, kind, later.step), earlier, later, limit),
      ...explain(path),
    ];
    const cycles = readersSeeing(earlier, later, limit).map(({ reader, path }) => close(reader, RW, path));
    const path = reversePath(earlier, later, limit);
    return path ? [...cycles, close(earlier.member, WW, path)] : cycles;
  }

  /** Returns the dependencies that prevent `earlier` from preceding `later`, using only the first `limit` edges. */
  function refute(earlier: Version, later: Version, limit: number): readonly Dependency[] {
    if (later.member < 0) return [];
    const because = assumed.get(`${later.step} ${earlier.step}`);
    if (because) return because;
    const reverse = reversePath(earlier, later, limit);
    const reasons = reverse ? [explain(reverse)] : [];
    for (const { reader, path } of readersSeeing(earlier, later, limit)) {
      const read = earlier.member < 0 ? [] : [dependency(earlier.member, reader, WR, earlier.step)];
      reasons.push([...explain(path), ...read]);
    }
    return smallest(reasons);
  }

  /** Attaches to a dependency the reason why `earlier` precedes `later`. */
  function justify(edge: Dependency, earlier: Version, later: Version, limit: number): Dependency {
    const because = [...refute(later, earlier, limit)];
    const writer = members[earlier.member] ?? edge.from;
    // The transaction that missed the later version read the earlier one.
    if (writer !== edge.from && !because.some(({ from, to }) => from === writer || to === writer))
      because.push({ from: writer, to: edge.from, kind: WR, step: earlier.step });
    return because.length > 0 ? { ...edge, because } : edge;
  }

  function explain(path: Path): Dependency[] {
    const found: Dependency[] = [];
    for (const next of path.flatMap((item) =>
      typeof item === 'number' ? (explainEdge(item) ?? []) : item,
    )) {
      const last = found.at(-1);
      // Session order and real time are transitive, so intermediate transactions can be dropped.
      if (last?.kind === PRECEDES && next.kind === PRECEDES && graph.isBefore(last.from, next.to))
        found[found.length - 1] = { ...last, to: next.to };
      else found.push(next);
    }
    return found;
  }

  function explainEdge(edge: number): Dependency | undefined {
    const label = graph.labels[edge];
    if (!label?.order) return label?.dependency;
    const { earlier, later } = label.order;
    return getOrInsert(explained, edge, () => justify(label.dependency, earlier, later, edge));
  }
}

/** Returns the dependencies together with all their transitive justifications. */
function allOf(dependencies: readonly Dependency[]): ReadonlySet<Dependency> {
  const found = new Set(dependencies);
  // Iteration also visits the items that are added along the way.
  for (const { because = [] } of found) for (const reason of because) found.add(reason);
  return found;
}

/** Returns the transactions involved in the given dependencies and their justifications. */
export function transactionsOf(dependencies: readonly Dependency[]): ReadonlySet<number> {
  return new Set([...allOf(dependencies)].flatMap(({ from, to }) => [from, to]));
}

/**
 * Minimizes a cycle by delta debugging its transactions.
 * @param attempt returns a cycle among the given transactions, if there is one
 */
export function minimizeCycle(
  cycle: Cycle,
  attempt: (rest: readonly number[]) => Cycle | undefined,
  options?: DeltaDebugOptions,
): Cycle {
  let smaller = cycle;
  const shrink = (rest: readonly number[]): number[] | undefined => {
    const found = attempt(rest);
    return found && [...transactionsOf((smaller = found))];
  };
  deltaDebug([...transactionsOf(cycle)], shrink, options);
  return smaller;
}

/** Recursively removes the dependencies that follow directly from a guess. */
function without(dependencies: readonly Dependency[], guess: Dependency): readonly Dependency[] {
  const known = new Map<readonly Dependency[], readonly Dependency[]>();
  const stripOne = (dependency: Dependency): readonly Dependency[] => {
    const { because } = dependency;
    if (!because) return [dependency];
    // The dependency disappears with the guess, but its other justifications remain.
    if (because.includes(guess)) return strip(because.filter((reason) => reason !== guess));
    return [{ ...dependency, because: strip(because) }];
  };
  const strip = (list: readonly Dependency[]): readonly Dependency[] =>
    getOrInsert(known, list, () => list.flatMap(stripOne));
  return strip(dependencies);
}

/** Returns the reason with the fewest transactions. */
function smallest(reasons: readonly Cycle[]): Cycle {
  const sizes = new Map(reasons.map((reason) => [reason, transactionsOf(reason).size]));
  return [...reasons].sort((a, b) => (sizes.get(a) as number) - (sizes.get(b) as number))[0] ?? [];
}
