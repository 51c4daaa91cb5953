import type { Host } from 'splitbrain/replica';
import { addTo, type Commit, type Stamp } from './commit.js';
import type { Journal, JournalRecord, Merged } from './journal.js';
import type { Table } from './table.js';

/**
 * Takes over the commits of other leaders. Of two that changed the same row without knowing of each other, the later one wins,
 * row by row: nothing holds the rows of a transaction together.
 */
export class Merging {
  readonly #host: Host;
  readonly #journal: Journal;
  readonly #table: Table;
  /** The last commit of another leader that changed a row, with its number here. */
  readonly #merged = new Map<string, { readonly at: number; readonly stamp: Stamp }>();
  /** Number of commits that each leader has sent. */
  readonly #positions = new Map<string, number>();

  constructor(host: Host, journal: Journal, table: Table) {
    this.#host = host;
    this.#journal = journal;
    this.#table = table;
  }

  /** Returns the number of commits of another leader that are here already. */
  positionOf(leader: string): number {
    return this.#positions.get(leader) ?? 0;
  }

  /** Repeats a record of an earlier life. */
  recover(record: JournalRecord): void {
    if ('merged' in record) this.#add(record.merged);
  }

  /**
   * Takes over the next commit of another leader.
   * @param at number of the commit here
   */
  take(leader: string, commit: Commit, at: number): void {
    const stamp = [commit.at, leader] as const;
    const merged = { at, stamp, rows: commit.rows.filter(({ row }) => isNewer(stamp, this.#stampOf(row))) };
    this.#journal.write({ merged, at });
    this.#add(merged);
  }

  #add(merged: Merged): void {
    const { at, stamp, rows } = merged;
    const [, leader] = stamp;
    this.#positions.set(leader, this.positionOf(leader) + 1);
    for (const { row } of rows) this.#merged.set(row, { at, stamp });
    addTo(this.#table, merged, stamp, this.#host);
  }

  /** Returns the place of the commit that a row's value comes from. */
  #stampOf(row: string): Stamp {
    const [at, merged] = [this.#table.lastChangeOfRow(row), this.#merged.get(row)];
    return merged?.at === at ? merged.stamp : [at, this.#host.id];
  }
}

const isNewer = ([at, leader]: Stamp, than: Stamp): boolean =>
  at > than[0] || (at === than[0] && leader > than[1]);
