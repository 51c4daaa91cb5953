import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { slowStart } from '../slow-start.js';
import { claims } from './claims.js';
import { isJoined, openClient, serves } from './client.js';
import { options, type RabbitmqOptions } from './options.js';

/** RabbitMQ from Debian's packages, as a cluster with each node in a container. */
export const rabbitmq = defineTarget<RabbitmqOptions>({
  name: 'rabbitmq',
  summary: 'RabbitMQ 4: queues that are replicated with Raft or on one node each, and streams',
  options,
  operations: ['enqueue', 'dequeue', 'drain', 'append', 'read'],
  validate({ queues }, _nodes, _orders, operations) {
    if (queues === 'stream' && operations.includes('dequeue'))
      return 'Nothing can be taken out of a stream: use queues=stream with --workload append-log.';
    if (queues !== 'stream' && operations.includes('read'))
      return 'Only a stream keeps what is read: add -o queues=stream, or use --workload queue.';
    return undefined;
  },
  claims: whereCheckable(claims),
  // A queue without a leader answers when it has one again.
  defaults: { workload: 'queue', ...slowStart, operationTimeoutMs: 5_000 },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/rabbitmq/image'),
    dockerfile: 'Dockerfile',
    command: ({ id, dir, port, nodes, options: { partitions } }) => [
      ...['sh', 'start-node', dir, port, (partitions as string).replace('-', '_'), id],
      ...nodes.map((node) => `${node.host}=${node.id}`),
    ],
    ready: serves,
    startTimeoutMs: 300_000,
    joined: isJoined,
    unsupported: { clock: 'Erlang corrects its clock by itself' },
    driver: 'amqplib',
  }),
  client: openClient,
});
