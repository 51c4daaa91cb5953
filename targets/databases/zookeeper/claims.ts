import type { Claim } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import type { ZookeeperOptions } from './options.js';

/**
 * Returns the guarantees that ZooKeeper promises with these options ("Consistency Guarantees" in "ZooKeeper Internals",
 * version 3.9). `sync` adds none: no majority confirms that the leader which answers it still is one.
 */
export function claims({ reads }: ZookeeperOptions, nodeCount: number): readonly Claim[] {
  const applied = 'an update that has been applied persists until a client overwrites it';
  const claimed: Claim[] = [
    { guarantee: 'durability', because: applied },
    { guarantee: 'integrity', because: 'updates succeed or fail, with no partial results' },
    {
      guarantee: 'sequential-consistency',
      because: 'all nodes execute updates in one order, and no client sees an older state than before',
    },
  ];
  if (nodeCount > 1)
    claimed.push({ guarantee: 'convergence', because: 'all nodes execute the same updates' });
  if (reads === 'write') {
    claimed.push({
      guarantee: 'linearizability',
      because: 'writes are linearizable, and each read follows one of its own client',
    });
  }
  return withImplied(claimed);
}
