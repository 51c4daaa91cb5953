import { searchBudget } from './cycles.js';
import { type Dependency, MISSES, PRECEDES, READS } from './dependencies.js';
import { Lines } from './lines.js';
import type { ListAnalysis } from './lists.js';
import type { Order } from './order-of-transactions.js';
import { APPEND, READ, stepsOf, type Transactions } from './transactions.js';

/**
 * Range of the transactions of which another one must see everything:
 * - `read before`: those from which it has read earlier in the same transaction
 * - `read`: all from which it has read
 * - `causes`: also those from which these have read, and so on, and those that came before any of them in a session
 * - a route: those that such steps lead to, backwards from the transaction, one after the other
 */
export type Range = 'read before' | 'read' | 'causes' | readonly ('read' | 'before')[];

/**
 * Finds transactions that miss an append of another one of which they must see everything. Returns a proof for each, within
 * `searchBudget`: a cycle that begins with the missed append.
 * @param members numbers of the transactions that are looked at, ascending
 * @param rankOf returns for a member a number that grows with every dependency, by which the search ends early
 */
export function missedPasts(
  transactions: Transactions,
  analysis: ListAnalysis,
  members: Int32Array,
  rankOf: (transaction: number) => number,
  range: Range,
  order: Order,
): readonly (readonly Dependency[])[] {
  const lineOrder = order === 'none' && range !== 'read' && range !== 'read before' ? 'session' : order;
  const lines = lineOrder === 'none' ? undefined : new Lines(transactions, members, lineOrder, rankOf);
  const search = new Search(transactions, analysis, new Set(members), rankOf, lines);
  const cycles: (readonly Dependency[])[] = [];
  for (const reader of members) {
    if (search.visited > searchBudget(members.length) && cycles.length > 0) break;
    const found = typeof range === 'string' ? search.from(reader, range) : search.along(reader, range);
    if (found) cycles.push(...found);
  }
  return cycles;
}

/** A transaction that another one depends on, and how. */
interface Cause extends Dependency {
  /** First of the reader's steps that must see all of it. */
  readonly since: number;
}

class Search {
  /** Number of dependencies that were followed. */
  visited = 0;
  readonly #transactions: Transactions;
  readonly #analysis: ListAnalysis;
  readonly #members: ReadonlySet<number>;
  readonly #rankOf: (transaction: number) => number;
  readonly #lines: Lines | undefined;

  constructor(
    transactions: Transactions,
    analysis: ListAnalysis,
    members: ReadonlySet<number>,
    rankOf: (transaction: number) => number,
    lines: Lines | undefined,
  ) {
    this.#transactions = transactions;
    this.#analysis = analysis;
    this.#members = members;
    this.#rankOf = rankOf;
    this.#lines = lines;
  }

  /** Returns the shortest proof that a transaction misses something, searched breadth first; undefined if there is none. */
  from(reader: number, range: Range & string): (readonly Dependency[])[] | undefined {
    const least = this.#leastMissed(reader);
    if (least === Infinity) return undefined;
    const causes = new Map<number, Cause>();
    const coveredLists = new Map<number, number>();
    const coveredLines = new Map<number, number>();
    let level = [reader];
    while (level.length > 0) {
      const next: number[] = [];
      for (const one of level) {
        const found = [
          ...this.#earlier(one, least, coveredLines),
          ...this.#sourcesOf(one, least, coveredLists),
        ];
        this.visited += found.length;
        for (const cause of found) {
          if (cause.from === reader || causes.has(cause.from)) continue;
          causes.set(cause.from, cause);
          const missed = this.#missed(reader, cause.from, range === 'read before' ? cause.since : 0);
          if (missed !== undefined) return [proof(reader, cause.from, missed, causes)];
          next.push(cause.from);
        }
      }
      if (range !== 'causes') return undefined;
      level = next;
    }
    return undefined;
  }

  /** Returns a proof that a transaction misses something of one to which a route leads; undefined if there is none. */
  along(reader: number, route: readonly ('read' | 'before')[]): (readonly Dependency[])[] | undefined {
    const least = this.#leastMissed(reader);
    if (least === Infinity) return undefined;
    let paths = new Map<number, readonly Dependency[]>([[reader, []]]);
    for (const [index, kind] of route.entries()) {
      const next = new Map<number, readonly Dependency[]>();
      const covered = [new Map<number, number>(), new Map<number, number>()] as const;
      for (const [one, path] of paths) {
        const causes =
          kind === 'read' ? this.#sourcesOf(one, least, covered[0]) : this.#earlier(one, least, covered[1]);
        for (const cause of causes) {
          this.visited++;
          if (cause.from === reader || next.has(cause.from)) continue;
          const longer = [cause, ...path];
          const missed = index === route.length - 1 ? this.#missed(reader, cause.from, 0) : undefined;
          if (missed !== undefined)
            return [[{ from: reader, to: cause.from, kind: MISSES, step: missed }, ...longer]];
          next.set(cause.from, longer);
        }
      }
      paths = next;
    }
    return undefined;
  }

  /** Returns the smallest rank of a transaction of which the reader missed something. */
  #leastMissed(reader: number): number {
    const { object, by } = this.#transactions;
    const { orders, unread } = this.#analysis;
    let least = Infinity;
    for (const step of this.#readsOf(reader)) {
      const list = object[step] as number;
      const order = orders[list] ?? [];
      let index = this.#analysis.place[step] as number;
      while (index < order.length && !this.#isOther(by[order[index] as number] as number, reader)) index++;
      if (index < order.length) least = Math.min(least, this.#rankOf(by[order[index] as number] as number));
      for (const one of unread.get(list)?.keys() ?? [])
        if (this.#isOther(one, reader)) least = Math.min(least, this.#rankOf(one));
    }
    return least;
  }

  #isOther(one: number, reader: number): boolean {
    return one !== reader && this.#members.has(one);
  }

  /** Returns the steps of a transaction that read a list, except for those that contradict others. */
  #readsOf(transaction: number): readonly number[] {
    const { does, firstStep } = this.#transactions;
    const reads: number[] = [];
    const end = firstStep[transaction + 1] as number;
    for (let step = firstStep[transaction] as number; step < end; step++)
      if (does[step] === READ && (this.#analysis.place[step] as number) >= 0) reads.push(step);
    return reads;
  }

  /** Returns the transactions that came before one. */
  *#earlier(one: number, least: number, covered: Map<number, number>): Iterable<Cause> {
    for (const from of this.#lines?.before(one, least, covered) ?? [])
      yield { from, to: one, kind: PRECEDES, step: -1, since: 0 };
  }

  /** Returns the transactions from which one has read. */
  *#sourcesOf(one: number, least: number, coveredLists: Map<number, number>): Iterable<Cause> {
    const { object, by } = this.#transactions;
    const { orders, place } = this.#analysis;
    for (const read of this.#readsOf(one)) {
      const list = object[read] as number;
      const covered = coveredLists.get(list) ?? 0;
      const end = place[read] as number;
      coveredLists.set(list, Math.max(covered, end));
      for (let i = end - 1; i >= covered; i--) {
        const step = orders[list]?.[i] as number;
        const from = by[step] as number;
        if (!this.#members.has(from)) continue;
        if (this.#rankOf(from) < least) break;
        yield { from, to: one, kind: READS, step, since: read + 1 };
      }
    }
  }

  /** Returns an append of a transaction that the reader, from this step on, should have seen and did not. */
  #missed(reader: number, writer: number, since: number): number | undefined {
    const { does, object } = this.#transactions;
    const { place } = this.#analysis;
    const reads = this.#readsOf(reader).filter((step) => step >= since);
    return stepsOf(this.#transactions, writer).find(
      (step) =>
        does[step] === APPEND &&
        (place[step] as number) >= 0 &&
        reads.some(
          (read) => object[read] === object[step] && (place[step] as number) >= (place[read] as number),
        ),
    );
  }
}

/** Returns the cycle from the reader to the writer whose append it missed, and back along the causes. */
function proof(
  reader: number,
  writer: number,
  missed: number,
  causes: ReadonlyMap<number, Cause>,
): readonly Dependency[] {
  const cycle: Dependency[] = [{ from: reader, to: writer, kind: MISSES, step: missed }];
  for (let at = writer; at !== reader;) {
    const { from, to, kind, step } = causes.get(at) as Cause;
    cycle.push({ from, to, kind, step });
    at = to;
  }
  return cycle;
}
