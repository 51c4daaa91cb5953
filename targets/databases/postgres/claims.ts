import type { Claim, Guarantee } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import type { PostgresOptions } from './options.js';

const at = (guarantee: Guarantee, because: string): Claim => ({ guarantee, because });

const sees = 'a transaction sees what was committed before it began';

/** The levels as PostgreSQL 17's documentation describes them (13.2, "Transaction Isolation"). */
const onPrimary: Readonly<Record<PostgresOptions['isolation'], readonly Claim[]>> = {
  'read-committed': [at('strong-read-committed', 'each statement sees what was committed before it began')],
  'repeatable-read': [
    at('strong-snapshot-isolation', `${sees}, and fails if a row that it changes has changed since`),
  ],
  serializable: [
    at('strong-snapshot-isolation', `${sees}, as with repeatable read`),
    at('serializability', 'transactions have the same effect as if they had run one after the other'),
  ],
};

/**
 * The levels where standbys answer. They show commits in the order of the log, and the primary may show two that do not
 * touch each other in another one.
 */
const onStandbys: typeof onPrimary = {
  'read-committed': [at('read-committed', 'standbys repeat what was committed, a little later')],
  'repeatable-read': [
    at(
      'parallel-snapshot-isolation',
      'standbys show snapshots, but a little later, and in the order of the log',
    ),
  ],
  serializable: [
    at('parallel-snapshot-isolation', 'standbys have no serializable transactions, but repeatable read'),
  ],
};

/** Returns the guarantees that PostgreSQL promises with these options. */
export function claims(
  { isolation, reads, writes, replication, standbys, failover }: PostgresOptions,
  nodeCount: number,
): readonly Claim[] {
  if (nodeCount === 1) return withImplied(onPrimary[isolation]);
  if (failover !== 'none') {
    // Two primaries, or one that has forgotten something, keep no level of isolation between them.
    const claimed = [at('convergence', 'in the end all nodes repeat what the last primary has committed')];
    // "Synchronous Replication" (26.2.8). Otherwise the operator may choose a standby that was not waited for.
    if (replication === 'synchronous' && (nodeCount === 2 || standbys === 'all')) {
      claimed.push(at('durability', 'a commit is acknowledged when each standby has it on its disk'));
    }
    return claimed;
  }
  // "Conflicts" (29.7): replication stops at the first one, until somebody resolves it.
  if (writes === 'anywhere') return [];
  const isolated = (reads === 'primary' ? onPrimary : onStandbys)[isolation];
  return withImplied([...isolated, at('convergence', 'standbys repeat all that was committed')]);
}
