import type { Table } from './table.js';

/** Benchmarks that share a table. */
export interface Group {
  /** The names that select benchmarks. Each covers one or more rows. */
  readonly names: readonly string[];
  /** Set if the group takes minutes and runs only on request. */
  readonly optIn?: true;
  /** Present when the table is printed as Markdown, for the documentation. */
  readonly isMarkdown?: true;
  readonly measure: (isWanted: (name: string) => boolean) => Promise<Measurement>;
}

export interface Measurement {
  readonly table: Table;
  /** Errors that invalidate the measurements, such as wrong verdicts or crashes. */
  readonly failures: readonly string[];
}
