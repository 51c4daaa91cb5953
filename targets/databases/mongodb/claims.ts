import type { Claim } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import type { MongoOptions } from './options.js';

/** Workloads whose operations are transactions. Single operations read no snapshots. */
const transactional: ReadonlySet<string> = new Set([
  'txn-list-append',
  'txn-rw-register',
  'write-skew',
  'long-fork',
]);

/** Returns the guarantees that MongoDB promises with these options (manual of version 8.0). */
export function claims(
  { writeConcern, readConcern }: MongoOptions,
  nodeCount: number,
  workload = '',
): readonly Claim[] {
  const claimed: Claim[] = [];
  if (nodeCount > 1) {
    claimed.push({
      guarantee: 'convergence',
      because: 'all nodes repeat what the primary does, and take back what no majority has',
    });
  }
  if (writeConcern === 'majority') {
    // "Write Concern" and "Replica Set Rollbacks".
    const because = 'what a majority has acknowledged cannot be rolled back';
    claimed.push({ guarantee: 'durability', because });
    // Local reads also show what may still be rolled back.
    if (readConcern !== 'local') claimed.push({ guarantee: 'set-full', because });
    // "Read Concern snapshot", which promises that only of transactions that commit with this write concern.
    if (transactional.has(workload)) {
      claimed.push({
        guarantee: 'snapshot-isolation',
        because:
          'transactions read a snapshot of what a majority has, and fail if what they change has changed',
      });
    }
    // "Read Concern linearizable", section "Real Time Order".
    if (readConcern === 'linearizable') {
      claimed.push({
        guarantee: 'linearizability',
        because: 'clients read and write a document as if a single thread did all of that in real time',
      });
    }
  }
  return withImplied(claimed);
}
