// The polygraph of a sub-history (Papadimitriou, "The serializability of concurrent database updates", JACM 1979):
// its known dependencies, plus an open choice of order for each pair of versions of a register. `solver.ts` makes
// those choices.

import { Graph, shortestPath, topologicalSort } from '../../../base/graph.js';
import { zeros } from '../../../base/int-list.js';
import type { Operation } from '../../../history/operation.js';
import { type Dependency, PRECEDES, RW, WR, WW } from '../model/dependencies.js';
import type { Level, Order } from '../model/levels.js';
import type { Transactions } from '../model/transactions.js';
import { INITIAL, readsFrom } from './reads-from.js';

/** A read of a version of a register. */
export interface VersionRead {
  /** The member that read it. */
  readonly member: number;
  readonly step: number;
}

/** A version of a register. */
export interface Version {
  /** The member that wrote it, or -1 for the initial version. */
  readonly member: number;
  /** Step that wrote it, or -1. */
  readonly step: number;
  /** Reads by other members. */
  readonly reads: readonly VersionRead[];
}

/**
 * A sub-history: some transactions and their reads from each other. A member is identified by its index in `members`.
 */
export interface SubHistory {
  readonly transactions: Transactions;
  /** The committed transactions, in ascending order. */
  readonly members: readonly number[];
  /** The versions of each register that a member wrote. The initial version is first; the rest are unordered. */
  readonly registers: readonly (readonly Version[])[];
}

/** Extracts a sub-history. An indeterminate transaction is included only if another member read from it. */
export function subHistoryOf(transactions: Transactions, numbers: readonly number[]): SubHistory {
  const { txnOf, firstStep, object, operations } = transactions;
  const { source, isLast } = readsFrom(transactions);
  const included = new Set(numbers);
  const readFrom = new Set<number>();
  /** Visits each read of an initial value or of a value written by one of these transactions. */
  const forReads = (found: (step: number, from: number) => void): void => {
    for (const number of numbers) {
      if (operations[number]?.type !== 'ok') continue;
      for (let step = firstStep[number] as number; step < (firstStep[number + 1] as number); step++) {
        const from = source[step] as number;
        if (from === INITIAL) found(step, -1);
        if (from < 0) continue;
        const writer = txnOf[from] as number;
        if (writer !== number && included.has(writer) && operations[writer]?.type !== 'fail')
          found(step, writer);
      }
    }
  };
  forReads((_, writer) => readFrom.add(writer));
  const members = numbers
    .filter((number) => operations[number]?.type === 'ok' || readFrom.has(number))
    .sort((a, b) => a - b);
  const indexOf = new Map(members.map((member, index) => [member, index]));
  const registers = new Map<number, Map<number, { member: number; step: number; reads: VersionRead[] }>>();
  for (const [index, txn] of members.entries()) {
    for (let step = firstStep[txn] as number; step < (firstStep[txn + 1] as number); step++) {
      if (isLast[step] !== 1) continue;
      const name = object[step] as number;
      let versions = registers.get(name);
      if (!versions) registers.set(name, (versions = new Map([[-1, { member: -1, step: -1, reads: [] }]])));
      versions.set(txn, { member: index, step, reads: [] });
    }
  }
  forReads((step, writer) => {
    const read = { member: indexOf.get(txnOf[step] as number) as number, step };
    registers
      .get(object[step] as number)
      ?.get(writer)
      ?.reads.push(read);
  });
  return {
    transactions,
    members,
    registers: Array.from(registers.values(), (versions) => [...versions.values()]),
  };
}

/** Creates a dependency between two members of a sub-history. */
export function dependencyIn(
  { members }: SubHistory,
  from: number,
  to: number,
  kind: number,
  step: number,
): Dependency {
  return { from: members[from] as number, to: members[to] as number, kind, step };
}

/** The constraints that an isolation level puts on the version order. */
export interface Rules {
  /** True if a transaction reads at its start and writes at its commit, so that others may commit in between. */
  readonly hasSnapshots: boolean;
  /** True if two transactions that write the same register must not overlap. */
  readonly isolatesWriters: boolean;
  /**
   * The writers that a read must see: those its transaction read from earlier (`before`) or at any point (`sources`),
   * its causal past (`causes`), or all that precede it through any dependency (`all`).
   */
  readonly sees: 'nothing' | 'before' | 'sources' | 'causes' | 'all';
  /** Which reads produce rw edges: none, those of transactions that also write the register, or all. */
  readonly missing: 'none' | 'updates' | 'all';
}

const weak: Rules = { hasSnapshots: false, isolatesWriters: false, sees: 'nothing', missing: 'none' };
const serial: Rules = { ...weak, sees: 'all', missing: 'all' };

/** The rules of each level. In addition, ww, wr, session-order and real-time edges must be acyclic. */
export const rulesOf: Readonly<Record<Exclude<Level, 'read-uncommitted'>, Rules>> = {
  'read-committed': weak,
  'monotonic-atomic-view': { ...weak, sees: 'before' },
  'read-atomic': { ...weak, sees: 'sources' },
  'cursor-stability': { ...weak, sees: 'all', missing: 'updates' },
  causal: { ...weak, sees: 'causes' },
  'parallel-snapshot': { ...weak, sees: 'all' },
  prefix: { ...serial, hasSnapshots: true },
  snapshot: { ...serial, hasSnapshots: true, isolatesWriters: true },
  'repeatable-read': serial,
  serializable: serial,
};

/** An edge of a polygraph. */
interface Edge {
  readonly from: number;
  readonly to: number;
  /** The dependency it represents; absent for the edge from a transaction's start to its commit. */
  readonly dependency?: Dependency;
  /** The version order that implies it. The edges added before this one ruled out the opposite order. */
  readonly order?: { readonly earlier: Version; readonly later: Version };
}

/** A graph that keeps an `Edge` record for each edge number. */
class Edges extends Graph {
  readonly #edges: Edge[] = [];

  add(edge: Edge): void {
    this.addEdge(edge.from, edge.to);
    this.#edges.push(edge);
  }

  at(number: number): Edge {
    return this.#edges[number] as Edge;
  }

  /** Returns the edges of a shortest path that uses only the first `limit` edges, if there is one. */
  path(from: number, to: number, limit: number): readonly number[] | undefined {
    return shortestPath(this, from, to, { follows: (edge) => edge < limit })?.map(({ edge }) => edge);
  }
}

/**
 * The ordering constraints that an isolation level imposes on a sub-history. If the level has snapshots, each
 * transaction has a start node and a commit node. Otherwise, it is a single node.
 */
export class Polygraph {
  readonly subHistory: SubHistory;
  /** The versions of each register, with only the reads that constrain their order. */
  readonly registers: readonly (readonly Version[])[];
  readonly edges: Edges;
  /** Number of wr, session-order and real-time edges. All later edges are inferred. */
  readonly #observed: number;
  readonly #rules: Rules;
  readonly #orders: readonly Order[];
  /** For each member, its reads of other members' writes. */
  readonly #sources: readonly { readonly from: number; readonly step: number; readonly written: number }[][];
  /** The transitive closure of the observed edges. */
  readonly #causes: Reachability;
  #reach: Reachability;

  constructor(subHistory: SubHistory, rules: Rules, order: Order) {
    const { members, registers, transactions } = subHistory;
    this.subHistory = subHistory;
    this.#rules = rules;
    // Causal consistency always includes session order.
    this.#orders = rules.sees === 'causes' && order !== 'session' ? ['session', order] : [order];
    this.registers = registers.map((versions) => withRelevantReads(rules, versions));
    this.edges = new Edges(rules.hasSnapshots ? 2 * members.length : members.length);
    if (rules.hasSnapshots) {
      for (const member of members.keys()) this.edges.add({ from: this.begin(member), to: this.end(member) });
    }
    for (const required of this.#orders) {
      forEachOrderedPair(transactions, members, required, (from, to) => this.#depend(from, to, PRECEDES, -1));
    }
    this.#sources = members.map(() => []);
    for (const { member, step: written, reads } of registers.flat()) {
      if (member < 0) continue;
      for (const { member: reader, step } of reads) {
        this.#depend(member, reader, WR, written);
        this.#sources[reader]?.push({ from: member, step, written });
      }
    }
    this.#observed = this.edges.edgeCount;
    this.#causes = this.#reach = new Reachability(this.edges);
  }

  get isCyclic(): boolean {
    return this.#reach.isCyclic;
  }

  begin(member: number): number {
    return this.#rules.hasSnapshots ? 2 * member : member;
  }

  end(member: number): number {
    return this.#rules.hasSnapshots ? 2 * member + 1 : member;
  }

  /** Returns the node that must follow the commit of the overwritten version's writer. */
  overwriting(later: Version): number {
    return this.#rules.isolatesWriters ? this.begin(later.member) : this.end(later.member);
  }

  /** Returns whether one version is known to precede another, as of the last `update`. */
  isOrdered(earlier: Version, later: Version): boolean {
    return earlier.member < 0 || this.#reach.reaches(this.end(earlier.member), this.overwriting(later));
  }

  /** Returns whether a read must see a member's writes. */
  sees({ member, step }: VersionRead, writer: number): boolean {
    switch (this.#rules.sees) {
      case 'nothing':
        return false;
      case 'causes':
        return this.#causes.reaches(writer, member);
      case 'all':
        return this.#reach.reaches(this.end(writer), this.begin(member));
      case 'before':
      case 'sources':
        return this.#sourceOf({ member, step }, writer) !== undefined || this.#isMemberBefore(writer, member);
    }
  }

  /** Returns the dependencies that require a read to see a member's writes, using only the first `limit` edges. */
  reasonToSee(
    read: VersionRead,
    writer: number,
    limit: number,
  ): readonly (number | Dependency)[] | undefined {
    const { sees } = this.#rules;
    if (sees === 'all') return this.edges.path(this.end(writer), this.begin(read.member), limit);
    if (sees === 'causes') return this.edges.path(writer, read.member, this.#observed);
    const step = this.#sourceOf(read, writer);
    if (step !== undefined) return [dependencyIn(this.subHistory, writer, read.member, WR, step)];
    return this.#isMemberBefore(writer, read.member)
      ? [dependencyIn(this.subHistory, writer, read.member, PRECEDES, -1)]
      : undefined;
  }

  /** Returns whether one transaction precedes another in session order or real time, where those are required. */
  isBefore(earlier: number, later: number): boolean {
    const [first, second] = [earlier, later].map((txn) => this.subHistory.transactions.operations[txn]) as [
      Operation,
      Operation,
    ];
    if (this.#orders.includes('time') && first.completedIndex < second.index) return true;
    return this.#orders.includes('session') && first.process === second.process && earlier < later;
  }

  /**
   * Adds the ww and rw edges implied by an order of two versions. Returns whether any of them was new as of the last
   * `update`.
   */
  addVersionOrder(earlier: Version, later: Version): boolean {
    const before = this.edges.edgeCount;
    if (!this.isOrdered(earlier, later))
      this.#depend(earlier.member, later.member, WW, later.step, { earlier, later });
    if (this.#rules.missing !== 'none') {
      for (const { member } of earlier.reads) {
        if (member === later.member || this.#reach.reaches(this.begin(member), this.end(later.member)))
          continue;
        this.#depend(member, later.member, RW, later.step, { earlier, later });
      }
    }
    return this.edges.edgeCount > before;
  }

  /** Recomputes the transitive closure. */
  update(): void {
    this.#reach = new Reachability(this.edges);
  }

  #isMemberBefore(earlier: number, later: number): boolean {
    const { members } = this.subHistory;
    return this.isBefore(members[earlier] as number, members[later] as number);
  }

  /** Returns the member's write that the reading transaction read, if it did so early enough to count. */
  #sourceOf({ member, step }: VersionRead, writer: number): number | undefined {
    const isBefore = this.#rules.sees === 'before';
    return this.#sources[member]?.find(
      (source) => source.from === writer && (!isBefore || source.step < step),
    )?.written;
  }

  #depend(from: number, to: number, kind: number, step: number, order?: Edge['order']): void {
    const isToEnd = kind === RW || (kind === WW && !this.#rules.isolatesWriters);
    this.edges.add({
      from: kind === RW ? this.begin(from) : this.end(from),
      to: isToEnd ? this.end(to) : this.begin(to),
      dependency: dependencyIn(this.subHistory, from, to, kind, step),
      ...(order && { order }),
    });
  }
}

/** Drops the reads that do not constrain the version order under these rules. */
function withRelevantReads({ sees, missing }: Rules, versions: readonly Version[]): readonly Version[] {
  if (sees === 'nothing') return versions.map((version) => ({ ...version, reads: [] }));
  if (missing !== 'updates') return versions;
  const writers = new Set(versions.map(({ member }) => member));
  return versions.map((version) => ({
    ...version,
    reads: version.reads.filter(({ member }) => writers.has(member)),
  }));
}

/**
 * The transitive closure of a graph, as a bit matrix. It takes quadratic space, so it suits only parts of a history.
 */
class Reachability {
  /** True if the graph has a cycle, in which case `reaches` is meaningless. */
  readonly isCyclic: boolean;
  readonly #words: number;
  readonly #rows: Int32Array;

  constructor(graph: Graph) {
    const { size } = graph;
    const sorted = topologicalSort(graph);
    this.isCyclic = sorted.length < size;
    this.#words = Math.ceil(size / 32);
    this.#rows = zeros(this.isCyclic ? 0 : size * this.#words);
    if (!this.isCyclic) this.#fill(graph, sorted);
  }

  #fill(graph: Graph, sorted: Int32Array): void {
    const { last, target, previous } = graph.arrays;
    const rows = this.#rows;
    const words = this.#words;
    for (let i = sorted.length - 1; i >= 0; i--) {
      const node = sorted[i] as number;
      const row = node * words;
      for (let edge = last[node] as number; edge >= 0; edge = previous[edge] as number) {
        const to = target[edge] as number;
        if (this.reaches(node, to)) continue;
        const targetRow = to * words;
        for (let word = 0; word < words; word++)
          (rows[row + word] as number) |= rows[targetRow + word] as number;
        (rows[row + (to >>> 5)] as number) |= 1 << (to & 31);
      }
    }
  }

  reaches(from: number, to: number): boolean {
    return ((this.#rows[from * this.#words + (to >>> 5)] as number) & (1 << (to & 31))) !== 0;
  }
}

/** Visits the transitive reduction of session order or real time, as pairs of indexes into `members`. */
function forEachOrderedPair(
  { operations }: Transactions,
  members: readonly number[],
  order: Order,
  visit: (earlier: number, later: number) => void,
): void {
  const operationOf = (member: number): Operation => operations[members[member] as number] as Operation;
  if (order === 'session') {
    const last = new Map<number, number>();
    for (const member of members.keys()) {
      const { process } = operationOf(member);
      const before = last.get(process);
      if (before !== undefined) visit(before, member);
      last.set(process, member);
    }
  }
  if (order !== 'time') return;
  const endOf = (member: number): number => operationOf(member).completedIndex;
  const ended = [...members.keys()].filter((member) => endOf(member) < Infinity);
  ended.sort((a, b) => endOf(a) - endOf(b));
  /** The most recently completed transactions, all of which overlap each other. */
  let latest: number[] = [];
  let index = 0;
  for (const member of members.keys()) {
    for (; index < ended.length && endOf(ended[index] as number) < operationOf(member).index; index++) {
      const next = ended[index] as number;
      latest = latest.filter((earlier) => endOf(earlier) >= operationOf(next).index);
      latest.push(next);
    }
    for (const earlier of latest) visit(earlier, member);
  }
}
