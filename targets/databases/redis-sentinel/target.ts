import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { majorityOf } from '../../reference/parts/cluster.js';
import { claims } from './claims.js';
import { openClient } from './client.js';
import { optionsFor, type RedisOptions } from './options.js';
import { hasJoined } from './sentinel.js';

/** Redis from Debian's packages, with replicas, and a Sentinel on each node that lets one of them take over. */
export const redisSentinel = defineTarget<RedisOptions>({
  name: 'redis-sentinel',
  summary: 'Redis 8 or Valkey 8 with replicas, and Sentinels that choose another master when it fails',
  options: optionsFor,
  operations: ['read', 'write', 'append', 'add', 'remove', 'increment', 'inspect'],
  claims: whereCheckable(claims),
  defaults: { workload: 'append-log', nodes: 3 },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/redis-sentinel/image'),
    dockerfile: 'Dockerfile',
    ports: ['server', 'sentinel'],
    command: ({ id, dir, nodes, options }) => [
      ...['sh', 'start-node', options['server'] as string, dir, id],
      ...[majorityOf(nodes.length), options['minReplicas'] as number],
      options['sync'] === 'always' ? 'always' : 'everysec',
      ...nodes.map(({ id, host, ports }) => [host, id, ports['server'], ports['sentinel']].join()),
    ],
    joined: hasJoined,
    driver: '@redis/client',
  }),
  client: openClient,
});
