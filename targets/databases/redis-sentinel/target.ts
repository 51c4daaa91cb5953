// Redis or Valkey with asynchronous replication and automatic failover by Sentinel. `client.ts` maps operations to
// the driver and classifies its errors. The findings are in docs/databases/redis-sentinel.md.

import {
  type Claim,
  defineTarget,
  exemptFromCorruption,
  server,
  type ServerContext,
  whereCheckable,
  z,
} from 'splitbrain';
import { claim, dockerImage, majorityOf } from '../database.js';
import { connect, connectSentinel, MASTER_NAME, masterOf, openClient } from './client.js';

function options(nodeCount: number) {
  const replicaCount = z
    .int()
    .min(0)
    .max(nodeCount - 1)
    .default(0);
  return z.strictObject({
    server: z
      .enum(['redis', 'valkey'])
      .default('redis')
      .describe('implementation of the servers and Sentinels'),
    minReplicas: replicaCount.describe(
      'min-replicas-to-write: the master rejects writes unless this many replicas responded within the last 2 s',
    ),
    wait: replicaCount.describe('number of replicas that must acknowledge each write (WAIT)'),
    reads: z
      .enum(['master', 'anywhere'])
      .default('master')
      .describe("where clients read: from the master, or from the client's own node"),
    appendfsync: z
      .enum(['everysec', 'always'])
      .default('everysec')
      .describe('fsync the append-only file once per second, or before each reply'),
  });
}

/** Follows "Consistency under partitions" in "Redis Sentinel". WAIT "does not make Redis a strongly consistent store". */
const claims = (_options: unknown, nodeCount: number): readonly Claim[] =>
  nodeCount > 1
    ? [claim('convergence', 'all nodes eventually replicate the master of the last failover')]
    : [];

/**
 * Returns true if a node's Sentinel knows all other Sentinels and replicas, and its server is that Sentinel's master or a
 * connected replica of it.
 */
async function hasJoined(node: ServerContext): Promise<boolean> {
  const peerCount = node.nodes.length - 1;
  const master = await connectSentinel(node).use(async (sentinel) => {
    const fields = await sentinel.sendCommand<string[]>(['SENTINEL', 'MASTER', MASTER_NAME]);
    const field = (name: string): string | undefined => fields[fields.indexOf(name) + 1];
    const knowsAll = ['num-other-sentinels', 'num-slaves'].every((name) => field(name) === String(peerCount));
    // Any other flag means that the master is down or that a failover is in progress.
    return knowsAll && field('flags') === 'master' ? masterOf(sentinel) : undefined;
  });
  if (master === undefined) return false;
  const [role, ...details] = await connect(node).use((server) => server.sendCommand<unknown[]>(['ROLE']));
  if (master === node.id) return role === 'master' && (details[1] as unknown[]).length === peerCount;
  return role === 'slave' && details[0] === master && details[2] === 'connected';
}

/** Redis or Valkey from Debian, with a server and a Sentinel on every node. */
export const redisSentinel = defineTarget({
  name: 'redis-sentinel',
  summary: 'Redis 8 or Valkey 8 with asynchronous replication and automatic failover by Sentinel',
  options,
  operations: ['read', 'write', 'append', 'add', 'remove', 'increment', 'inspect'],
  claims: whereCheckable(claims),
  exemptions: () => [exemptFromCorruption('Redis does not checksum the commands in its append-only file')],
  defaults: { workload: 'append-log', nodes: 3 },
  nodes: server({
    ...dockerImage('redis-sentinel'),
    ports: ['server', 'sentinel'],
    command: ({ id, dir, nodes, options }) => [
      ...['sh', 'start-node', options['server'] as string, dir, id, majorityOf(nodes.length)],
      ...[options['minReplicas'] as number, options['appendfsync'] as string],
      ...nodes.map(({ id, ports }) => [id, ports['server'], ports['sentinel']].join()),
    ],
    joined: hasJoined,
    leader: (node, { signal }) => connectSentinel(node).use(masterOf, signal),
    driver: '@redis/client',
  }),
  client: openClient,
});
