// Checks the session guarantees on registers. If a read must see a version but returns a different one, the returned
// version must be newer. A guarantee holds if these constraints on the version order are acyclic.

import { lowerBound } from '../../../base/binary-search.js';
import { getOrInsert, groupBy } from '../../../base/collections.js';
import { Graph, shortestPath, stronglyConnected } from '../../../base/graph.js';
import { IntList } from '../../../base/int-list.js';
import { MAX_CYCLES, MAX_MINIMIZED } from '../model/cycles.js';
import { type Cycle, type Dependency, PRECEDES, RW, WR } from '../model/dependencies.js';
import type { SessionGuarantee } from '../model/levels.js';
import type { Transactions } from '../model/transactions.js';
import { type SubHistory, subHistoryOf } from './polygraph.js';
import { minimizeCycle, transactionsOf } from './solver.js';

/** Maximum number of versions through which a shortest cycle is sought. */
const MAX_TRIED = 20;

/** The versions of a register that a session has observed, in the order in which it observed them. */
interface Sequence {
  /** Maps each version to its position. */
  readonly versions: Map<number, number>;
  /** For each position, the first member that wrote the version or read from its writer. */
  readonly members: number[];
  /** For each position, an auxiliary node that this and all earlier versions lead to. */
  readonly nodes: number[];
}

/** A constraint on the version order: `reader` had to see `older`, and read `newer`. It is -1 if `older` is the initial version. */
interface VersionConstraint {
  readonly older: number;
  readonly newer: number;
  readonly reader: number;
}

/** Returns minimal cycles that violate a session guarantee. */
export function cyclesInSessions(transactions: Transactions, guarantee: SessionGuarantee): readonly Cycle[] {
  const check = (members: readonly number[]): Cycle[] =>
    findCycles(subHistoryOf(transactions, members), guarantee);
  return check([...transactions.operations.keys()]).map((cycle) =>
    transactionsOf(cycle).size > MAX_MINIMIZED ? cycle : minimizeCycle(cycle, (rest) => check(rest)[0]),
  );
}

/** Returns a short cycle from each strongly connected component of the constraints. Versions are identified by index. */
function findCycles(
  { transactions, members, registers, dependency }: SubHistory,
  guarantee: SessionGuarantee,
): Cycle[] {
  // A reader must see what earlier transactions of a session wrote, or else what they read. The session is its own, or else
  // that of each transaction it read from.
  const isOwnSession =
    guarantee === 'transactional-read-your-writes' || guarantee === 'transactional-monotonic-reads';
  const isOfWrites =
    guarantee === 'transactional-read-your-writes' || guarantee === 'transactional-monotonic-writes';

  const versions = registers.flat();
  const writerOf = (version: number): number => versions[version]?.member as number;
  const stepOf = (version: number): number => versions[version]?.step as number;
  /** For each version, the initial version of its register. */
  const initial: number[] = [];
  for (const { length } of registers)
    for (const start of Array<number>(length).fill(initial.length)) initial.push(start);
  const written = groupBy(versions.keys(), writerOf);
  /** For each member, maps the members that it read from to the first version that it read from each. */
  const sources = members.map(() => new Map<number, number>());
  for (const [version, { member, reads }] of versions.entries()) {
    for (const read of member < 0 ? [] : reads)
      getOrInsert(sources[read.member] as Map<number, number>, member, () => version);
  }
  const writersReadBy = (member: number): number[] => [...(sources[member]?.keys() ?? [])];
  const observedBy = (member: number): number[] => (isOfWrites ? [member] : writersReadBy(member));
  const sessionOf = (member: number): number =>
    transactions.operations[members[member] as number]?.process as number;
  const sessions = groupBy(members.keys(), sessionOf);

  /** Returns the session prefixes that a reader must see: the session of `member`, up to but excluding `end`. */
  function pastsOf(reader: number): { member: number; end: number }[] {
    if (isOwnSession) return [{ member: reader, end: reader }];
    // The writer's own reads count, but its writes do not: session guarantees do not require atomic visibility.
    return writersReadBy(reader).map((member) => ({ member, end: isOfWrites ? member : member + 1 }));
  }

  const graph = new Graph(versions.length);
  /** For each edge, the member that read its target version, or -1. */
  const readers = new IntList();
  const addEdge = (from: number, to: number, reader = -1): void => {
    graph.addEdge(from, to);
    readers.push(reader);
  };
  const sequences = new Map([...sessions].map(([session, own]) => [session, sequencesOf(own)]));
  for (const [version, { member, reads }] of versions.entries()) {
    if (member >= 0) addEdge(initial[version] as number, version);
    for (const read of reads) constrain(version, read.member);
  }
  // A version reaches itself whenever a read returns exactly what it had to see, so a violation needs two versions.
  return stronglyConnected(graph)
    .map((nodes) => nodes.filter((node) => node < versions.length).sort((a, b) => a - b))
    .filter(({ length }) => length > 1)
    .slice(0, MAX_CYCLES)
    .map(([first = 0, ...others]) => {
      const cycles = others
        .slice(0, MAX_TRIED)
        .map((other) => [...path(first, other), ...path(other, first)]);
      return prove(cycles.reduce((best, cycle) => (cycle.length < best.length ? cycle : best)));
    });

  /** Builds a session's sequence for each register, and adds its auxiliary nodes. */
  function sequencesOf(session: readonly number[]): Map<number, Sequence> {
    const byRegister = new Map<number, Sequence>();
    for (const member of session) {
      for (const version of observedBy(member).flatMap((writer) => written.get(writer) ?? [])) {
        const sequence = getOrInsert(byRegister, initial[version] as number, () => ({
          versions: new Map(),
          members: [],
          nodes: [],
        }));
        if (!sequence.versions.has(version))
          sequence.versions.set(version, sequence.members.push(member) - 1);
      }
    }
    for (const { versions: observed, nodes } of byRegister.values()) {
      for (const version of observed.keys()) {
        const node = graph.addNode();
        if (nodes.length > 0) addEdge(nodes.at(-1) as number, node);
        addEdge(version, node);
        nodes.push(node);
      }
    }
    return byRegister;
  }

  /** Orders a version after all those that its reader had to see. */
  function constrain(version: number, reader: number): void {
    const register = initial[version] as number;
    const own = written.get(reader)?.find((write) => initial[write] === register) ?? -1;
    for (const { member, end } of pastsOf(reader)) {
      const sequence = sequences.get(sessionOf(member))?.get(register);
      const count = sequence ? lowerBound(sequence.members, end) : 0;
      if (!sequence || count === 0) continue;
      // A transaction is not required to see its own later write.
      if ((sequence.versions.get(own) ?? count) >= count)
        addEdge(sequence.nodes[count - 1] as number, version, reader);
      else
        for (const [older, index] of sequence.versions)
          if (index < count && older !== own) addEdge(older, version, reader);
    }
  }

  /** Returns the constraints along a shortest path between two versions. */
  function path(from: number, to: number): VersionConstraint[] {
    const found: VersionConstraint[] = [];
    let older = from;
    for (const { edge } of shortestPath(graph, from, to) ?? []) {
      const newer = graph.target(edge);
      if (newer >= versions.length) continue;
      if (newer !== older) found.push({ older, newer, reader: readers.at(edge) });
      older = newer;
    }
    return found;
  }

  /** Converts a cycle of versions to one of transactions: a read missed a version that the other reads prove newer. */
  function prove(cycle: readonly VersionConstraint[]): Cycle {
    // A read of the initial version needs no further proof.
    const stale = cycle.find(({ newer }) => writerOf(newer) < 0) ?? cycle[0];
    if (!stale) throw new Error('Expected a nonempty cycle.');
    const because = cycle
      .filter((constraint) => constraint !== stale && constraint.reader >= 0)
      .flatMap(({ older, newer, reader }) => [
        ...pathToReader(writerOf(older), reader),
        dependency(writerOf(newer), reader, WR, stepOf(newer)),
      ]);
    const writer = writerOf(stale.older);
    const miss = dependency(stale.reader, writer, RW, stepOf(stale.older));
    return [because.length > 0 ? { ...miss, because } : miss, ...pathToReader(writer, stale.reader)];
  }

  /** Returns the dependencies that require a reader to see a writer. */
  function pathToReader(writer: number, reader: number): Dependency[] {
    const readEdge = (from: number, to: number): Dependency[] =>
      from === to ? [] : [dependency(from, to, WR, stepOf(sources[to]?.get(from) as number))];
    for (const { member, end } of pastsOf(reader)) {
      const observer = sessions
        .get(sessionOf(member))
        ?.find((txn) => txn < end && observedBy(txn).includes(writer));
      if (observer === undefined) continue;
      const sessionEdge = observer === member ? [] : [dependency(observer, member, PRECEDES)];
      return [...readEdge(writer, observer), ...sessionEdge, ...readEdge(member, reader)];
    }
    return [];
  }
}
