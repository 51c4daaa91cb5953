import type { TransactionalBug } from './bugs.js';

/** The options of the transactional store, with all defaults filled in. */
export type TransactionalOptions = {
  /** How far transactions that run at the same time are kept apart. */
  readonly isolation:
    | 'none'
    | 'read-uncommitted'
    | 'read-committed'
    | 'snapshot'
    | 'serializable'
    | 'strict-serializable';
  /** How transactions become serializable: by locks while they run, or by a look at what they read when they commit. */
  readonly conflicts: 'locks' | 'validation';
  /** Nodes at which transactions read that change nothing. */
  readonly reads: 'leader' | 'followers';
  /** Number of partitions of the data, each led by a node of its own. */
  readonly partitions: number;
  /** Whether one node takes all transactions, or each node those of its clients. */
  readonly leaders: 'one' | 'all';
  /** Mean pause, in milliseconds, between two steps of a transaction. */
  readonly pauseMs: number;
  /** Mean time, in milliseconds, between two requests of a follower for new commits. */
  readonly pullMs: number;
  /** Time, in milliseconds, after which a transaction gives up on a partition that does not answer. */
  readonly requestTimeoutMs: number;
};

/** Options with which a replica is started. */
export type ReplicaOptions = TransactionalOptions & { readonly bugs: readonly TransactionalBug[] };
