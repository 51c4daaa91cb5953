import { stronglyConnected } from '../../../base/graph.js';
import { searchBudget } from '../cycles.js';
import { type Dependency, MISSES, OVERWRITES, PRECEDES, READS } from '../dependencies.js';
import type { Version } from './excerpt.js';
import type { OrderGraph } from './order-graph.js';

/** Two versions of a register in an order that does not follow from the graph alone. */
export interface Given {
  readonly earlier: Version;
  readonly later: Version;
  readonly because: readonly Dependency[];
}

/** Says why transactions must have come one before the other. */
export class Reasons {
  readonly #graph: OrderGraph;
  /** Orders that do not follow from the graph, by the steps that wrote the versions. */
  readonly #given = new Map<string, Given>();
  readonly #explained = new Map<number, Dependency>();

  constructor(graph: OrderGraph, given: readonly Given[]) {
    this.#graph = graph;
    for (const one of given) this.#given.set(`${one.earlier.step} ${one.later.step}`, one);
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

  /** Returns a cycle of dependencies, given two versions of which neither can have come first. */
  contradiction(one: Version, other: Version): readonly Dependency[] {
    const cycles = [...this.#cyclesWith(one, other), ...this.#cyclesWith(other, one)];
    return smallest(cycles) as readonly Dependency[];
  }

  /** Generates cycles that would arise if one version had come before another one, because the other order is impossible. */
  *#cyclesWith(earlier: Version, later: Version): Iterable<readonly Dependency[]> {
    if (later.by < 0) return;
    const graph = this.#graph;
    const all = graph.edges.edgeCount;
    const first = (from: number, kind: number): Dependency =>
      this.#following(graph.dependency(from, later.by, kind, later.step), earlier, later, all);
    for (const reading of earlier.readings) {
      if (reading.by === later.by) continue;
      const path = graph.reasonToSee(reading, later.by, all);
      if (path) yield [first(reading.by, MISSES), ...this.#explain(path)];
    }
    if (earlier.by < 0) return;
    const path = graph.edges.path(graph.overwriting(later), graph.end(earlier.by), all);
    if (path) yield [first(earlier.by, OVERWRITES), ...this.#explain(path)];
  }

  /** Returns the dependencies by which one version cannot have come before another one, using only the first `limit` edges. */
  #whyNot(earlier: Version, later: Version, limit: number): readonly Dependency[] {
    if (later.by < 0) return [];
    const given = this.#given.get(`${later.step} ${earlier.step}`);
    if (given) return given.because;
    const graph = this.#graph;
    const reasons: (readonly Dependency[])[] = [];
    const path =
      earlier.by < 0 ? undefined : graph.edges.path(graph.overwriting(later), graph.end(earlier.by), limit);
    if (path) reasons.push(this.#explain(path));
    for (const reading of earlier.readings) {
      if (reading.by === later.by) continue;
      const seen = graph.reasonToSee(reading, later.by, limit);
      if (!seen) continue;
      const read = earlier.by < 0 ? [] : [graph.dependency(earlier.by, reading.by, READS, earlier.step)];
      reasons.push([...this.#explain(seen), ...read]);
    }
    return smallest(reasons) ?? [];
  }

  /** Returns a dependency with the reason why one version came before another one. */
  #following(dependency: Dependency, earlier: Version, later: Version, limit: number): Dependency {
    const because = [...this.#whyNot(later, earlier, limit)];
    const { members } = this.#graph.excerpt;
    const writer = earlier.by < 0 ? dependency.from : (members[earlier.by] as number);
    // Whoever missed the later version has read the earlier one.
    if (writer !== dependency.from && !because.some(({ from, to }) => from === writer || to === writer)) {
      because.push({ from: writer, to: dependency.from, kind: READS, step: earlier.step });
    }
    return because.length > 0 ? { ...dependency, because } : dependency;
  }

  #explain(path: readonly (number | Dependency)[]): readonly Dependency[] {
    const found: Dependency[] = [];
    for (const one of path) {
      const next = typeof one === 'number' ? this.#dependencyOf(one) : one;
      const last = found.at(-1);
      if (!next) continue;
      // The order of transactions needs no stations in between.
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
      explained = this.#following(dependency, order.earlier, order.later, number);
      this.#explained.set(number, explained);
    }
    return explained;
  }
}

/** Returns some dependencies and all from which they follow. */
export function allOf(dependencies: readonly Dependency[]): ReadonlySet<Dependency> {
  const found = new Set(dependencies);
  // A set also goes through what is added on the way.
  for (const { because = [] } of found) for (const one of because) found.add(one);
  return found;
}

/** Returns the transactions of some dependencies, and of those from which they follow. */
export function transactionsOf(dependencies: readonly Dependency[]): ReadonlySet<number> {
  return new Set([...allOf(dependencies)].flatMap(({ from, to }) => [from, to]));
}

/** Returns dependencies without those that follow directly from a guess, also where others follow from them. */
export function without(dependencies: readonly Dependency[], guess: Dependency): readonly Dependency[] {
  const known = new Map<readonly Dependency[], readonly Dependency[]>();
  const strip = (some: readonly Dependency[]): readonly Dependency[] => {
    let stripped = known.get(some);
    if (!stripped) {
      stripped = some.flatMap((one) => {
        if (!one.because) return [one];
        // Without the guess there is no such dependency, but its other reasons remain.
        if (one.because.includes(guess)) return strip(one.because.filter((other) => other !== guess));
        return [{ ...one, because: strip(one.because) }];
      });
      known.set(some, stripped);
    }
    return stripped;
  };
  return strip(dependencies);
}

/** Returns the reason with the fewest transactions. */
function smallest(reasons: readonly (readonly Dependency[])[]): readonly Dependency[] | undefined {
  const sizes = new Map(reasons.map((reason) => [reason, transactionsOf(reason).size]));
  return [...reasons].sort((a, b) => (sizes.get(a) as number) - (sizes.get(b) as number))[0];
}
