// The polygraph of a sub-history (Papadimitriou, "The serializability of concurrent database updates", JACM 1979):
// its known dependencies, plus an open choice of order for each pair of versions of a register. `solver.ts` makes
// those choices.

import { getOrInsert } from '../../../base/collections.js';
import { Graph, shortestPath, topologicalSort } from '../../../base/graph.js';
import { zeros } from '../../../base/int-list.js';
import type { Operation } from '../../../history/operation.js';
import { type Dependency, PRECEDES, RW, WR, WW } from '../model/dependencies.js';
import type { Level, Order } from '../model/levels.js';
import { stepsOf, type Transactions } from '../model/transactions.js';
import { INITIAL, readsFrom } from './reads-from.js';

/** A read of a version of a register. */
interface VersionRead {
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

/** Some transactions and their reads from each other. A member is identified by its index in `members`. */
export interface SubHistory {
  readonly transactions: Transactions;
  /** The committed transactions, in ascending order. */
  readonly members: readonly number[];
  /** The versions of each register that a member wrote. The initial version is first; the rest are unordered. */
  readonly registers: readonly (readonly Version[])[];
  /** Creates a dependency between two members. */
  readonly dependency: (from: number, to: number, kind: number, step?: number) => Dependency;
}

/** Extracts a sub-history. An indeterminate transaction is included only if another member read from it. */
export function subHistoryOf(transactions: Transactions, numbers: readonly number[]): SubHistory {
  const { txnOf, object, operations } = transactions;
  const { source, isLast } = readsFrom(transactions);
  const included = new Set(numbers);
  const acknowledged = numbers.filter((txn) => operations[txn]?.type === 'ok');
  /** The reads of an initial value (writer -1) or of a value that another included transaction wrote. */
  const reads: { step: number; writer: number }[] = [];
  for (const txn of acknowledged) {
    for (const step of stepsOf(transactions, txn)) {
      const from = source[step] as number;
      const writer = from < 0 ? -1 : (txnOf[from] as number);
      const isIncluded = writer !== txn && included.has(writer) && operations[writer]?.type !== 'fail';
      if (from === INITIAL || isIncluded) reads.push({ step, writer });
    }
  }
  const writers = reads.map(({ writer }) => writer).filter((writer) => writer >= 0);
  const members = [...new Set([...acknowledged, ...writers])].sort((a, b) => a - b);
  const indexOf = new Map(members.map((txn, member) => [txn, member]));
  /** The versions of each register, by writer. */
  const versions = new Map<number, Map<number, Version & { reads: VersionRead[] }>>();
  for (const [member, txn] of members.entries()) {
    for (const step of stepsOf(transactions, txn).filter((write) => isLast[write] === 1)) {
      const byWriter = getOrInsert(
        versions,
        object[step] as number,
        () => new Map([[-1, { member: -1, step: -1, reads: [] }]]),
      );
      byWriter.set(txn, { member, step, reads: [] });
    }
  }
  for (const { step, writer } of reads) {
    const version = versions.get(object[step] as number)?.get(writer);
    version?.reads.push({ member: indexOf.get(txnOf[step] as number) as number, step });
  }
  const registers = Array.from(versions.values(), (byWriter) => [...byWriter.values()]);
  const dependency: SubHistory['dependency'] = (from, to, kind, step = -1) => ({
    from: members[from] as number,
    to: members[to] as number,
    kind,
    step,
  });
  return { transactions, members, registers, dependency };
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
  readonly order: Order;
}

const weak = { hasSnapshots: false, isolatesWriters: false, sees: 'nothing', missing: 'none' } as const;
const serial = { ...weak, sees: 'all', missing: 'all' } as const;

/** The rules of each level. In addition, ww, wr, session-order and real-time edges must be acyclic. */
export const rulesOf: Readonly<Record<Exclude<Level, 'read-uncommitted'>, Omit<Rules, 'order'>>> = {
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

/** What an edge of a polygraph represents. The edge from a transaction's start to its commit has no label. */
interface EdgeLabel {
  readonly dependency: Dependency;
  /** The version order that implies it. The edges added before this one ruled out the opposite order. */
  readonly order: { readonly earlier: Version; readonly later: Version } | undefined;
}

/**
 * The ordering constraints that an isolation level imposes on a sub-history. If the level has snapshots, each
 * transaction has a start node and a commit node. Otherwise, it is a single node.
 */
export class Polygraph extends Graph {
  readonly subHistory: SubHistory;
  /** The versions of each register, with only the reads that constrain their order. */
  readonly registers: readonly (readonly Version[])[];
  readonly labels: (EdgeLabel | undefined)[] = [];
  /** Number of wr, session-order and real-time edges. All later edges are inferred. */
  readonly #observed: number;
  readonly #rules: Rules;
  readonly #orders: readonly Order[];
  /** For each member, its reads of other members' writes. */
  readonly #sources: readonly { readonly from: number; readonly step: number; readonly written: number }[][];
  /** The transitive closure of the observed edges. */
  readonly #causes: Reaches | undefined;
  /** The transitive closure of all edges as of the last `update`; undefined if they form a cycle. */
  #reaches: Reaches | undefined;

  constructor(subHistory: SubHistory, rules: Rules) {
    const { members, registers, transactions } = subHistory;
    const { order } = rules;
    super(rules.hasSnapshots ? 2 * members.length : members.length);
    this.subHistory = subHistory;
    this.#rules = rules;
    // Causal consistency always includes session order.
    this.#orders = rules.sees === 'causes' && order !== 'session' ? ['session', order] : [order];
    this.registers = registers.map((versions) => withRelevantReads(rules, versions));
    if (rules.hasSnapshots)
      for (const member of members.keys()) this.addEdge(this.begin(member), this.end(member));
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
    this.#observed = this.edgeCount;
    this.#causes = this.#reaches = transitiveClosure(this);
  }

  get isCyclic(): boolean {
    return !this.#reaches;
  }

  /** Returns the edges of a shortest path that uses only the first `limit` edges, if there is one. */
  path(from: number, to: number, limit: number): readonly number[] | undefined {
    return shortestPath(this, from, to, { follows: (edge) => edge < limit })?.map(({ edge }) => edge);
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
    return earlier.member < 0 || this.#reaches?.(this.end(earlier.member), this.overwriting(later)) === true;
  }

  /** Returns whether a read must see a member's writes. */
  sees(read: VersionRead, writer: number): boolean {
    const { sees } = this.#rules;
    if (sees === 'all') return this.#reaches?.(this.end(writer), this.begin(read.member)) === true;
    if (sees === 'causes') return this.#causes?.(writer, read.member) === true;
    return sees !== 'nothing' && this.#directReason(read, writer) !== undefined;
  }

  /** Returns the dependencies that require a read to see a member's writes, using only the first `limit` edges. */
  reasonToSee(read: VersionRead, writer: number, limit: number): Path | undefined {
    const { sees } = this.#rules;
    if (sees === 'all') return this.path(this.end(writer), this.begin(read.member), limit);
    if (sees === 'causes') return this.path(writer, read.member, this.#observed);
    const reason = this.#directReason(read, writer);
    return reason && [reason];
  }

  /** Returns whether one transaction precedes another in session order or real time, where those are required. */
  isBefore(earlier: number, later: number): boolean {
    const { operations } = this.subHistory.transactions;
    const [first, second] = [operations[earlier], operations[later]] as [Operation, Operation];
    if (this.#orders.includes('time') && first.completedIndex < second.index) return true;
    return this.#orders.includes('session') && first.process === second.process && earlier < later;
  }

  /** Adds the ww and rw edges implied by an order of two versions. Returns whether any of them is new. */
  addVersionOrder(earlier: Version, later: Version): boolean {
    const before = this.edgeCount;
    const order = { earlier, later };
    if (!this.isOrdered(earlier, later)) this.#depend(earlier.member, later.member, WW, later.step, order);
    for (const { member } of this.#rules.missing === 'none' ? [] : earlier.reads) {
      if (member === later.member || this.#reaches?.(this.begin(member), this.end(later.member))) continue;
      this.#depend(member, later.member, RW, later.step, order);
    }
    return this.edgeCount > before;
  }

  /** Recomputes the transitive closure. */
  update(): void {
    this.#reaches = transitiveClosure(this);
  }

  /** Returns a wr, session-order or real-time dependency that by itself requires a read to see a member's writes. */
  #directReason({ member, step }: VersionRead, writer: number): Dependency | undefined {
    const { members, dependency } = this.subHistory;
    const limit = this.#rules.sees === 'before' ? step : Infinity;
    const read = this.#sources[member]?.find((source) => source.from === writer && source.step < limit);
    if (read) return dependency(writer, member, WR, read.written);
    const isBefore = this.isBefore(members[writer] as number, members[member] as number);
    return isBefore ? dependency(writer, member, PRECEDES) : undefined;
  }

  #depend(from: number, to: number, kind: number, step: number, order?: EdgeLabel['order']): void {
    const isToEnd = kind === RW || (kind === WW && !this.#rules.isolatesWriters);
    this.labels[this.edgeCount] = { dependency: this.subHistory.dependency(from, to, kind, step), order };
    this.addEdge(kind === RW ? this.begin(from) : this.end(from), isToEnd ? this.end(to) : this.begin(to));
  }
}

/** Drops the reads that do not constrain the version order under these rules. */
function withRelevantReads({ sees, missing }: Rules, versions: readonly Version[]): readonly Version[] {
  if (sees !== 'nothing' && missing !== 'updates') return versions;
  const readers = new Set(sees === 'nothing' ? [] : versions.map(({ member }) => member));
  return versions.map((version) => ({
    ...version,
    reads: version.reads.filter(({ member }) => readers.has(member)),
  }));
}

/** A path of edge numbers and explicit dependencies. */
export type Path = readonly (number | Dependency)[];

type Reaches = (from: number, to: number) => boolean;

/** Computes reachability as a bit matrix, in quadratic space. Returns undefined if the graph has a cycle. */
function transitiveClosure(graph: Graph): Reaches | undefined {
  const sorted = topologicalSort(graph);
  if (sorted.length < graph.size) return undefined;
  const { last, target, previous } = graph.arrays;
  const words = Math.ceil(graph.size / 32);
  const rows = zeros(graph.size * words);
  const reaches: Reaches = (from, to) =>
    ((rows[from * words + (to >>> 5)] as number) & (1 << (to & 31))) !== 0;
  for (const node of sorted.reverse()) {
    const row = node * words;
    for (let edge = last[node] as number; edge >= 0; edge = previous[edge] as number) {
      const to = target[edge] as number;
      if (reaches(node, to)) continue;
      for (let word = 0; word < words; word++)
        (rows[row + word] as number) |= rows[to * words + word] as number;
      (rows[row + (to >>> 5)] as number) |= 1 << (to & 31);
    }
  }
  return reaches;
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
