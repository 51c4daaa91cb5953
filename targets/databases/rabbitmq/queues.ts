import { setTimeout as sleep } from 'node:timers/promises';
import type { ConfirmChannel } from 'amqplib';
import type { ServerContext } from 'splitbrain';
import type { RabbitmqOptions } from './options.js';

/**
 * Milliseconds after which a node has on its disk which quorum queues it has. RabbitMQ 4.0 writes that down some time after
 * it has declared them, and a queue whose nodes are killed before may never work again.
 */
const KNOWN_AFTER_MS = 3_000;

/** Creates a queue that survives restarts, unless it exists. */
const declare = (
  channel: ConfirmChannel,
  queue: string,
  kind: RabbitmqOptions['queues'],
  place: 'client-local' | 'balanced',
): Promise<unknown> =>
  channel.assertQueue(queue, {
    durable: true,
    arguments: { 'x-queue-type': kind, 'x-queue-leader-locator': place },
  });

/**
 * Creates the queues that a run needs, and checks that a node reaches those of all others. Each node has one of its own for
 * that.
 * @throws Error if the node does not reach a queue
 */
export async function prepareQueues(
  channel: ConfirmChannel,
  { id, nodes, keys, options }: Pick<ServerContext, 'id' | 'nodes' | 'keys' | 'options'>,
): Promise<void> {
  const { queues } = options as RabbitmqOptions;
  const queueOn = (node: string): string => `on-${node}`;
  await declare(channel, queueOn(id), 'classic', 'client-local');
  for (const node of nodes) await channel.checkQueue(queueOn(node.id));
  // One node after the other gets a queue, which several that declare at once would not know.
  for (const key of keys) {
    if (id === nodes[0]?.id) await declare(channel, key, queues, 'balanced');
    else await channel.checkQueue(key);
  }
  if (queues !== 'classic') await sleep(KNOWN_AFTER_MS);
}
