// A RabbitMQ cluster, tested with quorum queues, classic queues and streams. `client.ts` maps operations to the
// driver and classifies its errors. The findings are in docs/databases/rabbitmq.md.

import { setTimeout as sleep } from 'node:timers/promises';
import type { ConfirmChannel } from 'amqplib';
import {
  type Claim,
  defineTarget,
  exemptFromPowerLoss,
  server,
  type ServerContext,
  whereCheckable,
  z,
} from 'splitbrain';
import { withTimeout } from '../connection.js';
import { claim, dockerImage, slowStart } from '../database.js';
import { connect, openClient, readStream } from './client.js';

const options = z.strictObject({
  queues: z
    .enum(['quorum', 'classic', 'stream'])
    .default('quorum')
    .describe(
      'queue type: quorum (replicated with Raft), classic (on one node), or stream (a replicated log)',
    ),
  messages: z
    .enum(['persistent', 'transient'])
    .default('persistent')
    .describe('delivery mode. Classic queues lose transient messages on restart'),
  publisher: z
    .enum(['once', 'retrying'])
    .default('once')
    .describe('whether a message is republished if it is not confirmed within a second'),
  partitions: z
    .enum(['pause-minority', 'autoheal'])
    .default('pause-minority')
    .describe(
      'cluster_partition_handling: the minority pauses, or the losing side restarts after the partition',
    ),
});

function claims({ queues, publisher }: z.output<typeof options>): readonly Claim[] {
  if (queues === 'classic' || (queues === 'stream' && publisher === 'retrying')) return [];
  if (queues === 'stream')
    return [claim('set-full', 'a message is confirmed after a majority of replicas has it')];
  const durable = 'a confirmed message is on disk on a majority of replicas';
  // Republishing can create duplicates ("Reliability Guide" in RabbitMQ's documentation).
  if (publisher === 'retrying') return [claim('at-least-once', durable)];
  return [
    claim('total-queue', `${durable}, and a dequeued one is not redelivered`),
    claim('at-least-once', durable),
  ];
}

/**
 * RabbitMQ 4.0 persists its list of quorum queues some time after they are declared. A queue whose nodes are killed before
 * that may never recover.
 */
const METADATA_FLUSH_MS = 3_000;
const STREAM_READ_TIMEOUT_MS = 1_000;

/** Declares the run's queues, and checks that the node can reach them and a probe queue on every other node. */
async function hasJoined(
  channel: ConfirmChannel,
  { id, nodes, keys, options }: ServerContext,
): Promise<boolean> {
  const type = options['queues'];
  const declare = (queue: string, queueType: unknown, locator: 'client-local' | 'balanced') =>
    channel.assertQueue(queue, {
      durable: true,
      arguments: { 'x-queue-type': queueType, 'x-queue-leader-locator': locator },
    });
  await declare(`on-${id}`, 'classic', 'client-local');
  for (const node of nodes) await channel.checkQueue(`on-${node.id}`);
  // Only the first node declares them, because concurrent declarations would not be balanced across nodes.
  for (const key of keys)
    await (id === nodes[0]?.id ? declare(key, type, 'balanced') : channel.checkQueue(key));
  if (type !== 'classic') await sleep(METADATA_FLUSH_MS);
  // A node knows of a stream before its local replica is running.
  if (type === 'stream')
    for (const key of keys)
      await withTimeout(STREAM_READ_TIMEOUT_MS, readStream(channel, key), `${key} was not read`);
  return true;
}

/** A RabbitMQ cluster from Debian. */
export const rabbitmq = defineTarget({
  name: 'rabbitmq',
  summary: 'RabbitMQ 4: quorum queues, classic queues and streams',
  options,
  operations: ['enqueue', 'dequeue', 'drain', 'append', 'read'],
  validate({ queues }, _nodes, _adminCommands, operations) {
    if (queues === 'stream' && operations.includes('dequeue'))
      return 'Streams do not support dequeue: use queues=stream with --workload append-log.';
    if (queues !== 'stream' && operations.includes('read'))
      return 'Only streams support non-destructive reads: add -o queues=stream, or use --workload queue.';
    return undefined;
  },
  claims: whereCheckable(claims),
  // See "Data Safety" in "Streams". Quorum queues fsync before they confirm.
  exemptions: ({ queues }) =>
    queues === 'stream' ? [exemptFromPowerLoss('streams confirm messages without fsyncing them')] : [],
  // Operations on a queue without a leader block until one is elected.
  defaults: { workload: 'queue', ...slowStart, operationTimeoutMs: 5_000 },
  nodes: server({
    ...dockerImage('rabbitmq'),
    command: ({ id, dir, port, nodes, options: { partitions } }) => [
      ...['sh', 'start-node', dir, port, (partitions as string).replace('-', '_'), id],
      ...nodes.map((node) => node.id),
    ],
    ready: (node) => connect(node).use(() => true),
    startTimeoutMs: 300_000,
    joined: (node) => connect(node).use((channel) => hasJoined(channel, node)),
    unsupported: { clock: 'the Erlang runtime compensates for clock changes' },
    driver: 'amqplib',
  }),
  client: openClient,
});
