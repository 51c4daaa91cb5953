// Checks the session guarantees on registers. If a read must see a version but returns a different one, the returned
// version must be newer. A guarantee holds if these constraints on the version order are acyclic.

import { lowerBound } from '../../../base/binary-search.js';
import { deltaDebug } from '../../../base/delta-debug.js';
import { Graph, shortestPath, stronglyConnected } from '../../../base/graph.js';
import { IntList } from '../../../base/int-list.js';
import { MAX_MINIMIZED } from '../model/cycles.js';
import { type Cycle, type Dependency, PRECEDES, RW, WR } from '../model/dependencies.js';
import type { SessionGuarantee } from '../model/levels.js';
import type { Transactions } from '../model/transactions.js';
import { dependencyIn, type SubHistory, subHistoryOf, type Version } from './polygraph.js';
import { transactionsOf } from './solver.js';

const pasts: Readonly<Record<SessionGuarantee, Past>> = {
  'transactional-read-your-writes': { of: 'reader', what: 'wrote' },
  'transactional-monotonic-reads': { of: 'reader', what: 'read' },
  'transactional-monotonic-writes': { of: 'writers', what: 'wrote' },
  'transactional-writes-follow-reads': { of: 'writers', what: 'read' },
};

const MAX_CYCLES = 20;

/** Maximum number of versions through which a shortest cycle is sought. */
const MAX_TRIED = 20;

/** Returns minimal cycles that violate a session guarantee. */
export function cyclesInSessions(transactions: Transactions, guarantee: SessionGuarantee): readonly Cycle[] {
  const check = (members: readonly number[]): readonly Cycle[] =>
    new VersionGraph(new KnownVersions(subHistoryOf(transactions, members), pasts[guarantee])).cycles();
  return check([...transactions.operations.keys()]).map((found) => {
    let proof = found;
    const needed = [...transactionsOf(proof)];
    if (needed.length > MAX_MINIMIZED) return proof;
    deltaDebug(needed, (rest) => {
      const [smaller] = check(rest);
      if (smaller) proof = smaller;
      return smaller && [...transactionsOf(smaller)];
    });
    return proof;
  });
}

/** A constraint on the version order: a member that had to see `older` read `newer`. */
interface VersionConstraint {
  readonly older: number;
  readonly newer: number;
  /** That member, or -1 if `older` is the initial version. */
  readonly reader: number;
}

/** The constraints on the version order. The first nodes are the versions of all registers; the rest are auxiliary. */
class VersionGraph {
  readonly #known: KnownVersions;
  readonly #graph: Graph;
  /** For each edge, the member that read its target version, or -1. */
  readonly #readers = new IntList();

  constructor(known: KnownVersions) {
    this.#known = known;
    const { initial, versions } = known;
    this.#graph = new Graph(versions.length);
    /** For each prefix of a sequence, a node that all its versions lead to. */
    const nodes = new Map(known.sequences.map((sequence) => [sequence, this.#addSequence(sequence)]));
    for (const [version, { member, reads }] of versions.entries()) {
      const register = initial[version] as number;
      if (member >= 0) this.#add(register, version);
      for (const { member: reader } of reads) {
        const own = known.ownVersion(reader, register);
        for (const { sequence, count } of known.sequencesFor(reader, register)) {
          // A transaction is not required to see its own later write.
          if (own === undefined || (sequence.positions.get(own) ?? count) >= count)
            this.#add(nodes.get(sequence)?.[count - 1] as number, version, reader);
          else
            for (const older of sequence.versions.slice(0, count))
              if (older !== own) this.#add(older, version, reader);
        }
      }
    }
  }

  /** Returns a short cycle from each strongly connected component. */
  cycles(): readonly Cycle[] {
    const { versions } = this.#known;
    return (
      stronglyConnected(this.#graph)
        .map((nodes) => nodes.filter((node) => node < versions.length).sort((a, b) => a - b))
        // A version reaches itself whenever a read returns exactly what it had to see, which is not a violation.
        .filter(({ length }) => length > 1)
        .slice(0, MAX_CYCLES)
        .map(([first = 0, ...others]) => {
          const candidates = others
            .slice(0, MAX_TRIED)
            .map((version) => [...this.#path(first, version), ...this.#path(version, first)]);
          return this.#prove(
            candidates.reduce((best, candidate) => (candidate.length < best.length ? candidate : best)),
          );
        })
    );
  }

  #add(from: number, to: number, reader = -1): void {
    this.#graph.addEdge(from, to);
    this.#readers.push(reader);
  }

  #addSequence({ versions }: Sequence): readonly number[] {
    let before: number | undefined;
    return versions.map((version) => {
      const node = this.#graph.addNode();
      if (before !== undefined) this.#add(before, node);
      this.#add(version, node);
      return (before = node);
    });
  }

  /** Returns the constraints along a shortest path between two versions. */
  #path(from: number, to: number): readonly VersionConstraint[] {
    const found: VersionConstraint[] = [];
    let older = from;
    for (const { edge } of shortestPath(this.#graph, from, to) ?? []) {
      const newer = this.#graph.target(edge);
      if (newer >= this.#known.versions.length) continue;
      if (newer !== older) found.push({ older, newer, reader: this.#readers.at(edge) });
      older = newer;
    }
    return found;
  }

  /**
   * Converts a cycle of versions to a cycle of transactions: one read missed a version, and the others prove that
   * version newer.
   */
  #prove(cycle: readonly VersionConstraint[]): Cycle {
    const known = this.#known;
    const writerOf = (version: number): number => known.versions[version]?.member as number;
    const stepOf = (version: number): number => known.versions[version]?.step as number;
    // A read of the initial version needs no further proof.
    const start = Math.max(
      0,
      cycle.findIndex(({ newer }) => writerOf(newer) < 0),
    );
    const { older: missed, reader } = cycle[start] as VersionConstraint;
    const because = cycle
      .filter((constraint, index) => index !== start && constraint.reader >= 0)
      .flatMap((constraint) => [
        ...known.pathToReader(writerOf(constraint.older), constraint.reader),
        dependencyIn(
          known.subHistory,
          writerOf(constraint.newer),
          constraint.reader,
          WR,
          stepOf(constraint.newer),
        ),
      ]);
    const miss = dependencyIn(known.subHistory, reader, writerOf(missed), RW, stepOf(missed));
    return [
      because.length > 0 ? { ...miss, because } : miss,
      ...known.pathToReader(writerOf(missed), reader),
    ];
  }
}

/** The writes that a transaction must see: those that earlier transactions of some session wrote, or read. */
interface Past {
  /** Whose sessions count: the reader's own, or those of the transactions it read from. */
  readonly of: 'reader' | 'writers';
  readonly what: 'wrote' | 'read';
}

/** The versions of a register that a session has observed, in the order in which it observed them. */
interface Sequence {
  readonly versions: number[];
  /** For each version, the first member that wrote it or read from its writer. */
  readonly members: number[];
  /** The position of each version. */
  readonly positions: Map<number, number>;
}

/** Tracks which versions each session has observed, and since when. Versions and members are identified by index. */
class KnownVersions {
  /** Versions of all registers. */
  readonly versions: readonly Version[];
  /** For each version, the initial version of its register. */
  readonly initial: readonly number[];
  readonly subHistory: SubHistory;
  readonly #past: Past;
  /** For each member, the versions it wrote and the versions it read from others. */
  readonly #written: readonly number[][];
  readonly #read: readonly number[][];
  /** For each member, all members of its session. */
  readonly #sessions: readonly (readonly number[])[];
  /** Indexed by session (its first member), then by register (its initial version). */
  readonly #sequences = new Map<number, Map<number, Sequence>>();

  constructor(subHistory: SubHistory, past: Past) {
    const { members, registers, transactions } = subHistory;
    this.subHistory = subHistory;
    this.#past = past;
    this.versions = registers.flat();
    this.initial = registers.reduce<number[]>((all, versions) => {
      const start = all.length;
      for (const _ of versions) all.push(start);
      return all;
    }, []);
    this.#written = members.map(() => []);
    this.#read = members.map(() => []);
    for (const [version, { member, reads }] of this.versions.entries()) {
      this.#written[member]?.push(version);
      if (member >= 0) for (const { member: reader } of reads) this.#read[reader]?.push(version);
    }
    const sessions = new Map<number, number[]>();
    this.#sessions = members.map((txn, member) => {
      const process = transactions.operations[txn]?.process as number;
      const session = sessions.get(process) ?? [];
      sessions.set(process, session);
      session.push(member);
      return session;
    });
    for (const member of members.keys()) this.#observe(member);
  }

  get sequences(): readonly Sequence[] {
    return [...this.#sequences.values()].flatMap((sequences) => [...sequences.values()]);
  }

  /** Returns the versions of a register that a reader must see: the first `count` of each sequence. */
  sequencesFor(
    reader: number,
    register: number,
  ): readonly { readonly sequence: Sequence; readonly count: number }[] {
    return this.#pastsOf(reader).flatMap(({ member, end }) => {
      const sequence = this.#sequencesOf(member).get(register);
      if (!sequence) return [];
      const count = lowerBound(sequence.members, end);
      return count > 0 ? [{ sequence, count }] : [];
    });
  }

  /** Returns the version of a register that a member wrote. */
  ownVersion(member: number, register: number): number | undefined {
    return this.#written[member]?.find((version) => this.initial[version] === register);
  }

  /** Returns the dependencies that require a reader to see a writer. */
  pathToReader(writer: number, reader: number): readonly Dependency[] {
    for (const { member, end } of this.#pastsOf(reader)) {
      const seen = member === reader ? [] : [this.#reads(member, reader)];
      for (const earlier of this.#sessions[member] ?? []) {
        if (earlier >= end) break;
        const before =
          earlier === member ? [] : [dependencyIn(this.subHistory, earlier, member, PRECEDES, -1)];
        if (this.#past.what === 'wrote' && earlier === writer) return [...before, ...seen];
        if (this.#past.what === 'read' && this.#writersReadBy(earlier).includes(writer))
          return [this.#reads(writer, earlier), ...before, ...seen];
      }
    }
    return [];
  }

  /** Adds a member's writes, or the writes of those it read from, to what its session has observed. */
  #observe(member: number): void {
    const writers = this.#past.what === 'wrote' ? [member] : this.#writersReadBy(member);
    const sequences = this.#sequencesOf(member);
    for (const writer of writers) {
      for (const version of this.#written[writer] ?? []) {
        const register = this.initial[version] as number;
        let sequence = sequences.get(register);
        if (!sequence)
          sequences.set(register, (sequence = { versions: [], members: [], positions: new Map() }));
        if (sequence.positions.has(version)) continue;
        sequence.positions.set(version, sequence.versions.length);
        sequence.versions.push(version);
        sequence.members.push(member);
      }
    }
  }

  #sequencesOf(member: number): Map<number, Sequence> {
    const session = this.#sessions[member]?.[0] as number;
    let sequences = this.#sequences.get(session);
    if (!sequences) this.#sequences.set(session, (sequences = new Map<number, Sequence>()));
    return sequences;
  }

  /** Returns the session prefixes that a reader must see: the session of `member`, up to but excluding `end`. */
  #pastsOf(reader: number): readonly { readonly member: number; readonly end: number }[] {
    if (this.#past.of === 'reader') return [{ member: reader, end: reader }];
    // The writer's own reads count, but its writes do not: session guarantees do not require atomic visibility.
    const more = this.#past.what === 'read' ? 1 : 0;
    return this.#writersReadBy(reader).map((member) => ({ member, end: member + more }));
  }

  #writersReadBy(reader: number): readonly number[] {
    const writers = this.#read[reader]?.map((version) => this.versions[version]?.member as number);
    return [...new Set(writers)];
  }

  #reads(writer: number, reader: number): Dependency {
    const version = this.#read[reader]?.find(
      (candidate) => this.versions[candidate]?.member === writer,
    ) as number;
    return dependencyIn(this.subHistory, writer, reader, WR, this.versions[version]?.step as number);
  }
}
