import type { Host } from 'splitbrain/replica';
import type { ChangedRow, Table } from './table.js';

/** A committed transaction, as one leader tells others about it. */
export interface Commit {
  /** Number of the commit, by its coordinator. */
  readonly at: number;
  readonly rows: readonly ChangedRow[];
}

/** The place of a commit among those of all leaders. */
export type Stamp = readonly [at: number, leader: string];

/**
 * Adds the rows of a commit to a table, under its number.
 * @param stamp place of the commit in the order that all nodes share, for the truth of a simulation
 */
export function addTo(table: Table, { at, rows }: Commit, stamp: Stamp, host: Host): void {
  for (const row of rows) table.put(row, at);
  for (const { key, value } of rows) host.record?.({ key, version: stamp, value, holds: table.read(key) });
}
