import { z } from 'zod';

const level = z
  .enum(['one', 'quorum', 'all', 'serial', 'local-quorum', 'local-serial', 'each-quorum'])
  .default('quorum');

/** Schema of the options of Cassandra. */
export const options = z.strictObject({
  reads: level.describe(
    'consistency level of reads: how many replicas answer; serial: a majority, after unfinished lightweight transactions',
  ),
  writes: level.describe(
    'consistency level of writes: how many replicas have one before it is acknowledged; serial: each is a lightweight transaction',
  ),
  timestamps: z
    .enum(['clients', 'nodes'])
    .default('clients')
    .describe('whose clock says which write is the last one, which wins'),
  sync: z
    .enum(['later', 'always'])
    .default('always')
    .describe('when a node syncs its commit log: every ten seconds, or before it acknowledges a write'),
  hints: z
    .boolean()
    .default(true)
    .describe('whether nodes keep writes for others that are away, and hand them over later'),
  readRepair: z
    .boolean()
    .default(true)
    .describe('whether a read that finds an old value at a replica replaces it before it answers'),
  dataCenters: z
    .literal([1, 2])
    .default(1)
    .describe('number of data centres; the first half of the nodes is in the first one'),
});

/** Options of Cassandra. */
export type CassandraOptions = z.output<typeof options>;
