import type { Claim } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';

/**
 * Guarantees that MariaDB promises for Galera. Its documentation names lost updates and stale reads among the known
 * limitations, whatever the isolation level.
 */
export const claims: readonly Claim[] = withImplied([
  { guarantee: 'read-committed', because: 'a node shows what all nodes have agreed to commit' },
  { guarantee: 'convergence', because: 'all nodes repeat the same commits in the same order' },
]);
