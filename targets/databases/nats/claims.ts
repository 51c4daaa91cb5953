import type { Claim } from 'splitbrain';

/**
 * Returns the guarantees that NATS promises of key-value buckets, whoever answers reads. Reads may be behind ("ADR-8:
 * JetStream based Key-Value Stores", section "Consistency guarantees").
 */
export const claims = (): readonly Claim[] => [
  { guarantee: 'durability', because: 'a write is acknowledged when a majority of the replicas has it' },
];
