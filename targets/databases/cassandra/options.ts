import { type Claim, z } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import { claim, majorityOf } from '../database.js';

const consistencyLevel = z
  .enum(['one', 'quorum', 'all', 'serial', 'local-quorum', 'local-serial', 'each-quorum'])
  .default('quorum');

/** The options schema of the cassandra target. */
export const options = z.strictObject({
  reads: consistencyLevel.describe(
    'consistency level of reads. serial: a quorum read that first completes pending lightweight transactions',
  ),
  writes: consistencyLevel.describe(
    'consistency level of writes. serial: each write is a lightweight transaction',
  ),
  timestamps: z
    .enum(['clients', 'nodes'])
    .default('clients')
    .describe("source of last-write-wins timestamps: the clients' shared clock, or the coordinator's clock"),
  commitlogSync: z
    .enum(['periodic', 'batch'])
    .default('batch')
    .describe('commitlog_sync: fsync the commit log every ten seconds, or before acknowledging a write'),
  hints: z
    .boolean()
    .default(true)
    .describe('hinted handoff: store writes for unavailable replicas and replay them later'),
  readRepair: z
    .boolean()
    .default(true)
    .describe('blocking read repair: update stale replicas before a read returns'),
  dataCenters: z
    .literal([1, 2])
    .default(1)
    .describe('number of datacenters. The first half of the nodes is in the first one'),
});

/** Parsed options of the cassandra target. */
export type CassandraOptions = z.output<typeof options>;

type Level = CassandraOptions['reads'];

/** Returns the number of nodes in each datacenter. */
export function dataCenterSizes(nodeCount: number, { dataCenters }: CassandraOptions): readonly number[] {
  const first = Math.ceil(nodeCount / dataCenters);
  return first < nodeCount ? [first, nodeCount - first] : [nodeCount];
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

/** Returns the minimum number of replicas that take part in an operation, given the size of each datacenter. */
function replicasFor(level: Level, sizes: readonly number[]): number {
  if (level === 'one') return 1;
  if (level === 'all') return sum(sizes);
  if (level === 'each-quorum') return sum(sizes.map(majorityOf));
  return level.startsWith('local-') ? Math.min(...sizes.map(majorityOf)) : majorityOf(sum(sizes));
}

/** Returns true if any two operations at these levels share a replica. */
function intersect(a: Level, b: Level, sizes: readonly number[]): boolean {
  if (replicasFor(a, sizes) + replicasFor(b, sizes) > sum(sizes)) return true;
  return [a, b].includes('each-quorum') && [a, b].some((level) => level.startsWith('local-'));
}

/** Returns the guarantees that "Guarantees" and "Dynamo" in the documentation of Cassandra 5.0 claim for these options. */
export function claims(options: CassandraOptions, nodeCount: number): readonly Claim[] {
  const { reads, writes, timestamps, commitlogSync, readRepair } = options;
  const sizes = dataCenterSizes(nodeCount, options);
  const isGloballySerial = (level: Level): boolean =>
    level === 'serial' || (level === 'local-serial' && sizes.length === 1);
  const claimed: Claim[] = [];
  const add = (because: string, ...guarantees: readonly Claim['guarantee'][]): void => {
    claimed.push(...guarantees.map((guarantee) => claim(guarantee, because)));
  };

  if (nodeCount > 1) add('all replicas eventually have the write with the latest timestamp', 'convergence');
  // A killed node loses the unsynced tail of its commit log, and under clock skew an earlier write may win.
  const ordersWrites = isGloballySerial(writes) || (timestamps === 'clients' && writes !== 'local-serial');
  if (commitlogSync !== 'batch' || !ordersWrites) return claimed;

  if (intersect(reads, writes, sizes)) {
    const because = 'read and write quorums intersect, so acknowledged writes are visible to later reads';
    add(because, 'regular-register', 'durability', 'set-full', 'set-total');
  }
  if (readRepair && intersect(reads, reads, sizes))
    add('a read repairs its replicas before it returns, and read quorums intersect', 'monotonic-reads');
  if (isGloballySerial(reads) && isGloballySerial(writes))
    add('lightweight transactions are linearizable', 'linearizability', 'counter-total');
  return withImplied(claimed);
}
