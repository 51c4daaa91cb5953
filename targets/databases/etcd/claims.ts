import type { Claim } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import type { EtcdOptions } from './options.js';

/**
 * Returns the guarantees that etcd promises with these options ("etcd API guarantees" and "Notes on the usage of lock and
 * lease" in the documentation of version 3.5). Mutual exclusion is none of them: a lease may end before its owner knows.
 */
export function claims({ reads, fencing }: EtcdOptions, nodeCount: number): readonly Claim[] {
  const durable = 'completed operations are durable, and all nodes execute them in one order';
  const claimed: Claim[] = [
    { guarantee: 'durability', because: durable },
    { guarantee: 'integrity', because: 'reads return nothing that was not written' },
  ];
  if (nodeCount > 1) claimed.push({ guarantee: 'convergence', because: durable });
  if (reads === 'linearizable') {
    claimed.push({
      guarantee: 'linearizability',
      because: 'operations take effect in one order, which is that of real time',
    });
  }
  if (fencing === 'transactions') {
    claimed.push({
      guarantee: 'fencing',
      because: 'a transaction checks the lock and writes at the same moment',
    });
  }
  return withImplied(claimed);
}
