import type { PlantedBug } from 'splitbrain';

const definitions = [
  {
    name: 'expose-uncommitted',
    summary: 'a read shows changes of transactions that have not ended',
    causes: ['aborted-read', 'intermediate-read', 'circular-information'],
    options: { isolation: 'read-committed' },
  },
  {
    name: 'partial-abort',
    summary: 'of a transaction that gave way to an older one the first change stays',
    causes: ['aborted-read'],
    options: { isolation: 'read-committed' },
  },
  {
    name: 'unlock-early',
    summary: 'locks are released when a transaction is ready to commit, and not when it has',
    causes: ['lost-update'],
  },
  {
    name: 'snapshot-per-step',
    summary: 'a transaction takes a new snapshot for each of its steps',
    causes: ['read-skew', 'non-repeatable-read'],
    options: { isolation: 'snapshot' },
  },
  {
    name: 'last-committer-wins',
    summary: 'a commit is not refused when another transaction has changed the same row meanwhile',
    causes: ['lost-update'],
    options: { isolation: 'snapshot' },
  },
  {
    name: 'non-atomic-commit',
    summary: 'the rows of a commit are changed one after the other, while others read',
    causes: ['read-skew'],
    options: { isolation: 'snapshot' },
  },
  {
    name: 'read-without-lock',
    summary: 'what a transaction reads is not locked',
    causes: ['write-skew', 'read-skew', 'lost-update'],
  },
  {
    name: 'unchecked-lock-upgrade',
    summary: 'a transaction that has read something may change it although others have read it too',
    causes: ['lost-update', 'read-skew'],
  },
  {
    name: 'lock-rows-only',
    summary: 'a transaction that inserts a row does not lock the conditions that the row fulfils',
    causes: ['phantom'],
    workload: 'predicate',
  },
  {
    name: 'skip-read-validation',
    summary: 'a commit is not refused when what the transaction has read has changed',
    causes: ['write-skew'],
    options: { conflicts: 'validation' },
  },
  {
    name: 'ack-before-fsync',
    summary: 'a client is told that its transaction is committed before the disk has synced that',
    causes: ['read-skew', 'read-skew-in-time', 'write-cycle-in-time'],
  },
  {
    name: 'reset-sequence',
    summary: 'a leader that restarts numbers its commits from 1 again',
    causes: ['read-skew-in-time'],
    options: { conflicts: 'validation' },
  },
  {
    name: 'forget-prepared',
    summary: 'a leader that restarts forgets the transactions that it was ready to commit',
    causes: ['write-cycle', 'read-skew', 'read-skew-in-time'],
    options: { partitions: 2 },
  },
  {
    name: 'prepare-one',
    summary: 'of several leaders only one is asked whether it can commit a transaction',
    causes: ['lost-update', 'write-skew'],
    options: { partitions: 2, conflicts: 'validation' },
  },
  {
    name: 'ignore-prepared',
    summary: 'a snapshot is read although a transaction that may be part of it has not ended everywhere',
    causes: ['read-skew', 'non-repeatable-read', 'lost-update'],
    options: { partitions: 2, isolation: 'snapshot' },
  },
  {
    name: 'follower-without-snapshot',
    summary: 'a follower takes over commits between two reads of one transaction',
    causes: ['read-skew', 'non-repeatable-read'],
    options: { isolation: 'snapshot', reads: 'followers' },
  },
  {
    name: 'skip-read-index',
    summary: 'a follower does not ask how far it must be before it answers',
    causes: ['read-skew-in-time'],
    options: { reads: 'followers' },
  },
] as const satisfies readonly PlantedBug[];

/** Name of a planted bug. */
export type TransactionalBug = (typeof definitions)[number]['name'];

/** Planted bugs of the store, each against one of its mechanisms. */
export const bugs: readonly (PlantedBug & { readonly name: TransactionalBug })[] = definitions;
