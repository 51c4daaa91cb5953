import { Graph, stronglyConnected } from '../../../base/graph.js';
import { IntList } from '../../../base/int-list.js';
import { type Dependency, MISSES, READS } from '../dependencies.js';
import type { SessionGuarantee } from '../session-guarantees.js';
import { MAX_MINIMIZED } from '../smallest-proof.js';
import type { Transactions } from '../transactions.js';
import { excerptOf } from './excerpt.js';
import { KnownVersions, type Line, type Past } from './known-versions.js';
import { transactionsOf } from './reasons.js';
import { shortestPath } from './shortest-path.js';

type Cycle = readonly Dependency[];

const pasts: Readonly<Record<SessionGuarantee, Past>> = {
  'transactional-read-your-writes': { of: 'reader', what: 'wrote' },
  'transactional-monotonic-reads': { of: 'reader', what: 'read' },
  'transactional-monotonic-writes': { of: 'writers', what: 'wrote' },
  'transactional-writes-follow-reads': { of: 'writers', what: 'read' },
};

/** Maximum number of cycles that are returned. */
const MAX_CYCLES = 20;

/** Maximum number of versions that are tried as a part of a shortest cycle. */
const MAX_TRIED = 20;

/**
 * Returns cycles that prove that a history of registers lacks a session guarantee, without superfluous transactions. Where a read
 * misses a version that it must not miss, the one that it returned must be the later one. The guarantee holds if these orders form no
 * circle.
 */
export function cyclesInSessions(transactions: Transactions, guarantee: SessionGuarantee): readonly Cycle[] {
  const check = (some: readonly number[]): readonly Cycle[] =>
    new VersionGraph(new KnownVersions(excerptOf(transactions, some), pasts[guarantee])).cycles();
  return check([...transactions.operations.keys()]).map((found) => {
    let proof = found;
    let needed = transactionsOf(proof);
    for (const one of needed.size > MAX_MINIMIZED ? [] : needed) {
      if (!needed.has(one)) continue;
      const [smaller] = check([...needed].filter((other) => other !== one));
      if (smaller) [proof, needed] = [smaller, transactionsOf(smaller)];
    }
    return proof;
  });
}

/** One version must be older than another one, because a member read that one and must not miss the first. */
interface Succession {
  readonly older: number;
  readonly newer: number;
  /** Member that read the newer one; -1 if the older one is what the register had at first. */
  readonly reader: number;
}

/** A graph of which version must be older than which. Its first nodes are the versions of all registers. */
class VersionGraph {
  readonly #known: KnownVersions;
  readonly #graph: Graph;
  /** For each edge the member that read the version at its end, or -1. */
  readonly #readers = new IntList();

  constructor(known: KnownVersions) {
    this.#known = known;
    const { initial, versions } = known;
    this.#graph = new Graph(versions.length);
    /** For each version on a line a node to which it and all before it lead. */
    const nodes = new Map(known.lines.map((line) => [line, this.#addLine(line)]));
    for (const [version, { by, readings }] of versions.entries()) {
      const register = initial[version] as number;
      if (by >= 0) this.#add(register, version);
      for (const { by: reader } of readings) {
        const own = known.ownVersion(reader, register);
        for (const { line, count } of known.linesFor(reader, register)) {
          // Nobody has to read what they write themselves.
          if (own === undefined || (line.places.get(own) ?? count) >= count)
            this.#add(nodes.get(line)?.[count - 1] as number, version, reader);
          else
            for (const one of line.versions.slice(0, count)) if (one !== own) this.#add(one, version, reader);
        }
      }
    }
  }

  /** Returns short cycles, each in another part of the graph. */
  cycles(): readonly Cycle[] {
    const { versions } = this.#known;
    return (
      stronglyConnected(this.#graph)
        .map((nodes) => nodes.filter((node) => node < versions.length).sort((a, b) => a - b))
        // A version alone leads to itself if somebody read what they had to know.
        .filter(({ length }) => length > 1)
        .slice(0, MAX_CYCLES)
        .map(([first = 0, ...others]) => {
          const circles = others
            .slice(0, MAX_TRIED)
            .map((other) => [...this.#path(first, other), ...this.#path(other, first)]);
          return this.#prove(circles.reduce((best, one) => (one.length < best.length ? one : best)));
        })
    );
  }

  #add(from: number, to: number, reader = -1): void {
    this.#graph.addEdge(from, to);
    this.#readers.push(reader);
  }

  #addLine({ versions }: Line): readonly number[] {
    let before: number | undefined;
    return versions.map((version) => {
      const node = this.#graph.addNode();
      if (before !== undefined) this.#add(before, node);
      this.#add(version, node);
      return (before = node);
    });
  }

  /** Returns the successions that lead from one version to another one. */
  #path(from: number, to: number): readonly Succession[] {
    const found: Succession[] = [];
    let older = from;
    for (const edge of shortestPath(this.#graph, from, to, () => true) ?? []) {
      const newer = this.#graph.target(edge);
      if (newer >= this.#known.versions.length) continue;
      if (newer !== older) found.push({ older, newer, reader: this.#readers.at(edge) });
      older = newer;
    }
    return found;
  }

  /** Returns a cycle of transactions: one missed a version that it had to know, because the others show that it is the newer one. */
  #prove(circle: readonly Succession[]): Cycle {
    const known = this.#known;
    const writerOf = (version: number): number => known.versions[version]?.by as number;
    const stepOf = (version: number): number => known.versions[version]?.step as number;
    // If somebody read what a register had at first, no other reads are needed.
    const start = Math.max(
      0,
      circle.findIndex(({ newer }) => writerOf(newer) < 0),
    );
    const { older: missed, reader } = circle[start] as Succession;
    const because = circle
      .filter((one, index) => index !== start && one.reader >= 0)
      .flatMap((one) => [
        ...known.whyKnown(writerOf(one.older), one.reader),
        known.dependency(writerOf(one.newer), one.reader, READS, stepOf(one.newer)),
      ]);
    const miss = known.dependency(reader, writerOf(missed), MISSES, stepOf(missed));
    return [because.length > 0 ? { ...miss, because } : miss, ...known.whyKnown(writerOf(missed), reader)];
  }
}
