import type { PlantedBug } from 'splitbrain';

const definitions = [
  {
    name: 'expose-uncommitted',
    summary: 'reads see the writes of uncommitted transactions',
    causes: ['aborted-read', 'intermediate-read', 'circular-information'],
    options: { isolation: 'read-committed' },
  },
  {
    name: 'partial-abort',
    summary: 'the first write of an aborted transaction is not rolled back',
    causes: ['aborted-read'],
    options: { isolation: 'read-committed' },
  },
  {
    name: 'unlock-early',
    summary: 'locks are released at prepare instead of at commit',
    causes: ['lost-update'],
  },
  {
    name: 'snapshot-per-step',
    summary: 'a transaction takes a new snapshot for each step',
    causes: ['read-skew', 'non-repeatable-read'],
    options: { isolation: 'snapshot' },
  },
  {
    name: 'last-committer-wins',
    summary: 'a transaction commits even if a concurrent one has written the same row',
    causes: ['lost-update'],
    options: { isolation: 'snapshot' },
  },
  {
    name: 'non-atomic-commit',
    summary: 'the rows of a commit become visible one at a time',
    causes: ['read-skew'],
    options: { isolation: 'snapshot' },
  },
  {
    name: 'read-without-lock',
    summary: 'reads take no shared locks',
    causes: ['write-skew', 'read-skew', 'lost-update'],
  },
  {
    name: 'unchecked-lock-upgrade',
    summary: 'a shared lock is upgraded even if other transactions also hold it',
    causes: ['lost-update', 'read-skew'],
  },
  {
    name: 'lock-rows-only',
    summary: 'an insert locks its row but not the predicate',
    causes: ['phantom'],
    workload: 'predicate',
  },
  {
    name: 'skip-read-validation',
    summary: 'an optimistic transaction commits even if its read set has changed',
    causes: ['write-skew'],
    options: { conflicts: 'validation' },
  },
  {
    name: 'ack-before-fsync',
    summary: 'a commit is acknowledged before the fsync of the coordinator’s decision',
    causes: ['read-skew', 'read-skew-in-time', 'write-cycle-in-time'],
  },
  {
    name: 'reset-sequence',
    summary: 'a coordinator restarts its commit timestamps at 1 after a crash',
    causes: ['read-skew-in-time'],
    options: { conflicts: 'validation' },
  },
  {
    name: 'forget-prepared',
    summary: 'a participant aborts its prepared transactions when it restarts',
    causes: ['write-cycle', 'read-skew', 'read-skew-in-time'],
    options: { partitions: 2 },
  },
  {
    name: 'prepare-one',
    summary: 'two-phase commit prepares only the first participant',
    causes: ['lost-update', 'write-skew'],
    options: { partitions: 2, conflicts: 'validation' },
  },
  {
    name: 'ignore-prepared',
    summary: 'a snapshot read does not wait for prepared transactions',
    causes: ['read-skew', 'non-repeatable-read', 'lost-update'],
    options: { partitions: 2, isolation: 'snapshot' },
  },
  {
    name: 'follower-without-snapshot',
    summary: 'a follower applies commits between the reads of a transaction',
    causes: ['read-skew', 'non-repeatable-read'],
    options: { isolation: 'snapshot', reads: 'followers' },
  },
  {
    name: 'skip-read-index',
    summary: 'a follower serves a transaction without waiting for the leader’s read index',
    causes: ['read-skew-in-time'],
    options: { reads: 'followers' },
  },
] as const satisfies readonly PlantedBug[];

/** The name of a planted bug. */
export type TransactionalBug = (typeof definitions)[number]['name'];

/** The planted bugs of the store. Each one breaks a single mechanism. */
export const bugs: readonly (PlantedBug & { readonly name: TransactionalBug })[] = definitions;
