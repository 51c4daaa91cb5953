// Transactions, commits, and the write-ahead log that makes two-phase commit recoverable. The field names in this file are
// part of the on-disk format. `at` is always a commit timestamp.

import { type Host, RecordLog, type Step } from 'splitbrain/replica';
import type { Context } from './options.js';
import type { RowWrite, Table } from './table.js';

/** A running transaction. */
export interface Transaction {
  /** Unique across nodes and restarts. */
  readonly id: string;
  readonly coordinator: string;
  /** Sequence number at its coordinator, for wait-die. Older transactions have lower numbers. */
  readonly age: number;
  /** The last commit timestamp in its snapshot. */
  readonly snapshot: number;
}

/** A transaction that a participant has voted to commit. Only its coordinator can abort it now. */
export interface Prepared {
  readonly transaction: Transaction;
  readonly changes: readonly Step[];
  readonly reads: readonly string[];
}

/** The writes of a committed transaction in one partition, in the form in which they are replicated. */
export interface Commit {
  readonly at: number;
  readonly rows: readonly RowWrite[];
}

/** Orders commits across leaders: the commit timestamp at the origin, with the origin as the tie-breaker. */
export type GlobalTimestamp = readonly [timestamp: number, origin: string];

/** Another leader's commit, reduced to the rows for which it won, under a local commit timestamp. */
export interface RemoteCommit extends Commit {
  readonly stamp: GlobalTimestamp;
}

/** A record of the write-ahead log. */
export type JournalRecord =
  /** A coordinator's decision to commit. A transaction without one is presumed aborted. */
  | { readonly decided: string; readonly at: number }
  | { readonly prepared: Prepared }
  | { readonly committed: string; readonly at: number }
  | { readonly aborted: string }
  | { readonly merged: RemoteCommit; readonly at: number };

/** The write-ahead log that a node's coordinator and participant share. */
export class Journal extends RecordLog<JournalRecord> {
  /** Appends a record, and calls back after its fsync. */
  write(record: JournalRecord, done: () => void = () => {}): void {
    this.append(record);
    this.sync(done);
  }
}

/** Installs the rows of a commit in a table, and reports them to the simulator as ground truth. */
export function install(host: Host, table: Table, commit: Commit, version: GlobalTimestamp): void {
  for (const row of commit.rows) table.put(row, commit.at);
  for (const { key, value } of commit.rows) host.record?.({ key, version, value, holds: table.read(key) });
}

/** Returns the leader of a key's partition. The last character decides, which separates keys with adjacent names. */
export function leaderOf({ host, options }: Context, key: string): string {
  if (options.leaders === 'all') return host.id;
  return host.nodes[(key.charCodeAt(key.length - 1) || 0) % options.partitions] as string;
}

/** Runs a transaction's next step after a random delay of `pauseMs` ± 25 %. */
export function afterPause({ host, options }: Context, step: () => void): void {
  host.after(options.pauseMs * (0.75 + host.random() / 2), step);
}
