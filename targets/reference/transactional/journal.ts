import { type Host, RecordLog, type Step } from 'splitbrain/replica';
import type { Commit, Stamp } from './commit.js';
import type { Transaction } from './transaction.js';

/** A transaction that a partition is ready to commit, and that only its coordinator may now end. */
export interface Prepared {
  readonly transaction: Transaction;
  readonly changes: readonly Step[];
  /** Keys that it has read. */
  readonly reads: readonly string[];
}

/** A commit of another leader, with the rows of it that were taken over. */
export interface Merged extends Commit {
  /** Place of the commit among those of all leaders. */
  readonly stamp: Stamp;
}

/** A record of a node's disk. */
export type JournalRecord =
  /** A coordinator has decided to commit a transaction. */
  | { readonly decided: string; readonly at: number }
  | { readonly prepared: Prepared }
  /** A partition has committed a transaction that it had prepared. */
  | { readonly committed: string; readonly at: number }
  | { readonly aborted: string }
  /** A leader has taken over a commit of another one, under a number of its own. */
  | { readonly merged: Merged; readonly at: number };

/** The records of a node, which survive a crash once they are synced. */
export class Journal {
  readonly #log: RecordLog<JournalRecord>;
  /** Records that an earlier life of the node has left. */
  readonly recovered: readonly JournalRecord[];

  constructor(host: Host) {
    this.#log = new RecordLog(host, 'journal');
    this.recovered = this.#log.recover();
  }

  /** Adds a record, and calls back when it is durable. */
  write(record: JournalRecord, done: () => void = () => {}): void {
    this.#log.append(record);
    this.#log.sync(done);
  }
}
