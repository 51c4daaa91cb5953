import { type Dependency, MISSES, OVERWRITES, PRECEDES, READS } from '../dependencies.js';
import type { Order } from '../order-of-transactions.js';
import { Edges } from './edges.js';
import type { Excerpt, Reading, Version } from './excerpt.js';
import { Reachability } from './reachability.js';
import type { Rules } from './rules.js';
import { forSuccessions, precedes } from './succession.js';

/**
 * A graph of what must come before what, if a level of isolation holds. Where transactions have snapshots, each has a node for its
 * beginning and one for its end; otherwise both are the same.
 */
export class OrderGraph {
  readonly excerpt: Excerpt;
  /** Versions of each register, with only those readings that say something about their order. */
  readonly registers: readonly (readonly Version[])[];
  readonly edges: Edges;
  /** Number of edges that stand for reads and for the order of transactions. All later ones follow from them. */
  readonly #certain: number;
  readonly #rules: Rules;
  readonly #orders: readonly Order[];
  /** For each member the reads of other members' writes. */
  readonly #sources: readonly { readonly from: number; readonly step: number; readonly written: number }[][];
  /** Paths of reads and of the order of transactions. */
  readonly #causes: Reachability;
  #reach: Reachability;

  constructor(excerpt: Excerpt, rules: Rules, order: Order) {
    const { members, registers, transactions } = excerpt;
    this.excerpt = excerpt;
    this.#rules = rules;
    // Causal consistency always includes the order of sessions.
    this.#orders = rules.sees === 'causes' && order !== 'session' ? ['session', order] : [order];
    this.registers = registers.map((versions) => withReadingsFor(rules, versions));
    this.edges = new Edges(rules.hasSnapshots ? 2 * members.length : members.length);
    if (rules.hasSnapshots) {
      for (const one of members.keys()) this.edges.add({ from: this.begin(one), to: this.end(one) });
    }
    for (const each of this.#orders) {
      forSuccessions(transactions, members, each, (from, to) => this.#depend(from, to, PRECEDES, -1));
    }
    this.#sources = members.map(() => []);
    for (const { by, step: written, readings } of registers.flat()) {
      if (by < 0) continue;
      for (const { by: reader, step } of readings) {
        this.#depend(by, reader, READS, written);
        this.#sources[reader]?.push({ from: by, step, written });
      }
    }
    this.#certain = this.edges.edgeCount;
    this.#causes = this.#reach = new Reachability(this.edges);
  }

  /** True if some transaction would have to come before itself. */
  get isCyclic(): boolean {
    return this.#reach.isCyclic;
  }

  begin(member: number): number {
    return this.#rules.hasSnapshots ? 2 * member : member;
  }

  end(member: number): number {
    return this.#rules.hasSnapshots ? 2 * member + 1 : member;
  }

  /** Returns the node that must come after the end of the transaction whose version was overwritten. */
  overwriting(later: Version): number {
    return this.#rules.isolatesWriters ? this.begin(later.by) : this.end(later.by);
  }

  /** Returns whether one version certainly came before another one, as far as was known at the last `update`. */
  isPlaced(earlier: Version, later: Version): boolean {
    return earlier.by < 0 || this.#reach.reaches(this.end(earlier.by), this.overwriting(later));
  }

  /** Returns whether a read must not miss what a member wrote. */
  sees({ by, step }: Reading, writer: number): boolean {
    switch (this.#rules.sees) {
      case 'nothing':
        return false;
      case 'causes':
        return this.#causes.reaches(writer, by);
      case 'all':
        return this.#reach.reaches(this.end(writer), this.begin(by));
      case 'before':
      case 'sources':
        return this.#sourceOf({ by, step }, writer) !== undefined || this.#isMemberBefore(writer, by);
    }
  }

  /** Returns the dependencies by which a read must not miss what a member wrote, using only the first `limit` edges. */
  reasonToSee(reading: Reading, writer: number, limit: number): readonly (number | Dependency)[] | undefined {
    const { sees } = this.#rules;
    if (sees === 'all') return this.edges.path(this.end(writer), this.begin(reading.by), limit);
    if (sees === 'causes') return this.edges.path(writer, reading.by, this.#certain);
    const step = this.#sourceOf(reading, writer);
    if (step !== undefined) return [this.dependency(writer, reading.by, READS, step)];
    return this.#isMemberBefore(writer, reading.by)
      ? [this.dependency(writer, reading.by, PRECEDES, -1)]
      : undefined;
  }

  /** Returns whether one transaction came before another one in its session or in time, as far as that counts. */
  isBefore(earlier: number, later: number): boolean {
    return this.#orders.some((order) => precedes(this.excerpt.transactions, order)(earlier, later));
  }

  /** Adds what follows if one version came before another one. Returns whether anything of it was unknown at the last `update`. */
  place(earlier: Version, later: Version): boolean {
    const before = this.edges.edgeCount;
    if (!this.isPlaced(earlier, later))
      this.#depend(earlier.by, later.by, OVERWRITES, later.step, { earlier, later });
    if (this.#rules.missing !== 'none') {
      for (const { by } of earlier.readings) {
        if (by === later.by || this.#reach.reaches(this.begin(by), this.end(later.by))) continue;
        this.#depend(by, later.by, MISSES, later.step, { earlier, later });
      }
    }
    return this.edges.edgeCount > before;
  }

  /** Finds out what can be reached with all edges. */
  update(): void {
    this.#reach = new Reachability(this.edges);
  }

  dependency(from: number, to: number, kind: number, step: number): Dependency {
    const { members } = this.excerpt;
    return { from: members[from] as number, to: members[to] as number, kind, step };
  }

  #isMemberBefore(earlier: number, later: number): boolean {
    const { members } = this.excerpt;
    return this.isBefore(members[earlier] as number, members[later] as number);
  }

  /** Returns the write from which the member of a reading has read, early enough for it. */
  #sourceOf({ by, step }: Reading, writer: number): number | undefined {
    const isBefore = this.#rules.sees === 'before';
    return this.#sources[by]?.find((one) => one.from === writer && (!isBefore || one.step < step))?.written;
  }

  #depend(
    from: number,
    to: number,
    kind: number,
    step: number,
    order?: { readonly earlier: Version; readonly later: Version },
  ): void {
    const isToEnd = kind === MISSES || (kind === OVERWRITES && !this.#rules.isolatesWriters);
    this.edges.add({
      from: kind === MISSES ? this.begin(from) : this.end(from),
      to: isToEnd ? this.end(to) : this.begin(to),
      dependency: this.dependency(from, to, kind, step),
      ...(order && { order }),
    });
  }
}

/** Returns the versions of a register with those readings that say something about their order. */
function withReadingsFor({ sees, missing }: Rules, versions: readonly Version[]): readonly Version[] {
  if (sees === 'nothing') return versions.map((version) => ({ ...version, readings: [] }));
  if (missing !== 'updates') return versions;
  const writers = new Set(versions.map(({ by }) => by));
  return versions.map((version) => ({
    ...version,
    readings: version.readings.filter(({ by }) => writers.has(by)),
  }));
}
