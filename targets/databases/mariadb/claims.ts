import type { Claim, Guarantee } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import type { MariadbOptions } from './options.js';

const at = (guarantee: Guarantee, because: string): Claim => ({ guarantee, because });

type Claimed = Readonly<Record<MariadbOptions['isolation'] | 'snapshot', Claim>>;

/** The levels as MariaDB's documentation describes them ("SET TRANSACTION", "innodb_snapshot_isolation"). */
const onPrimary: Claimed = {
  'read-uncommitted': at('strong-read-uncommitted', 'a row that was changed is locked until the commit'),
  'read-committed': at('strong-read-committed', 'each read has a snapshot of its own'),
  // It shows the rows that the transaction itself has changed as they are now, and all others as they were.
  'repeatable-read': at(
    'strong-read-committed',
    'all reads have one snapshot, but changes start from the newest rows',
  ),
  snapshot: at(
    'strong-snapshot-isolation',
    'all reads have one snapshot, and a change fails if its row has changed since',
  ),
  serializable: at('strict-serializability', 'rows that were read are locked until the commit'),
};

/** The levels where replicas answer, which repeat the commits in the same order, a little later. */
const onReplicas: Claimed = {
  'read-uncommitted': at('read-uncommitted', 'replicas repeat the changes, a little later'),
  'read-committed': at('read-committed', 'replicas repeat what was committed, a little later'),
  'repeatable-read': at('read-committed', 'replicas repeat what was committed, a little later'),
  snapshot: at('snapshot-isolation', 'replicas show snapshots, a little later'),
  serializable: at('serializability', 'replicas repeat the commits in their order, a little later'),
};

/**
 * Returns the guarantees that MariaDB promises with these options: none if a crash may lose the commits of the last
 * second.
 */
export function claims(
  { isolation, snapshotIsolation, reads, binlog, flush, failover }: MariadbOptions,
  nodeCount: number,
  workload?: string,
): readonly Claim[] {
  if (flush === 'second') return [];
  // "Unsafe Statements for Statement-based Replication"
  if (binlog === 'statement' && workload === 'statements') return [];
  const level = isolation === 'repeatable-read' && snapshotIsolation ? 'snapshot' : isolation;
  const isolated = (reads === 'primary' || nodeCount === 1 ? onPrimary : onReplicas)[level];
  const together = at('convergence', 'replicas repeat all that was committed');
  // Two primaries, or one that has forgotten something, keep no level of isolation between them.
  if (failover !== 'none' && nodeCount > 1) return [together];
  return withImplied(nodeCount === 1 ? [isolated] : [isolated, together]);
}
