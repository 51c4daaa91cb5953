import type { Claim } from 'splitbrain';
import type { PatroniOptions } from './options.js';

/** Returns the guarantees that Patroni 4 promises with these options (its documentation, "Replication modes"). */
export function claims({ replication }: PatroniOptions, nodeCount: number): readonly Claim[] {
  if (nodeCount === 1) return [];
  const together: Claim = {
    guarantee: 'convergence',
    because: 'in the end all nodes repeat what the leader has committed',
  };
  if (replication === 'asynchronous') return [together];
  const because = 'only a standby takes over that has all transactions whose success clients were told';
  return [{ guarantee: 'durability', because }, together];
}
