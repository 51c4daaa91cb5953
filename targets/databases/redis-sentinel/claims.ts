import type { Claim } from 'splitbrain';

/** Returns the guarantees that Redis promises with Sentinel. They are the same under all options. */
export function claims(_: unknown, nodeCount: number): readonly Claim[] {
  if (nodeCount === 1) return [];
  // "Redis Sentinel", section "Consistency under partitions". WAIT "does not make Redis a strongly consistent store".
  return [
    {
      guarantee: 'convergence',
      because: 'in the end all nodes copy the master that the last failover chose',
    },
  ];
}
