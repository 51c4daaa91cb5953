import type { Claim, Guarantee } from 'splitbrain';

/** The guarantees that each of Maelstrom's workloads requires (`doc/workloads.md`). */
const byWorkload: Readonly<Record<string, readonly Guarantee[]>> = {
  'unique-ids': ['unique-ids'],
  echo: ['echo'],
  broadcast: ['eventual-visibility', 'set-full'],
  'g-set': ['eventual-visibility', 'set-full'],
  'g-counter': ['eventual-visibility'],
  'pn-counter': ['eventual-visibility'],
  kafka: ['offset-log'],
  'txn-list-append': ['strict-serializability'],
  'lin-kv': ['linearizability'],
  register: ['linearizability'],
};

/** Returns the guarantees that nodes of a workload must keep. */
export const claimsOf = (workload = ''): readonly Claim[] =>
  (byWorkload[workload] ?? []).map((guarantee) => ({
    guarantee,
    because: `Maelstrom’s workload ${workload} asks for it`,
  }));
