import type { Claim } from 'splitbrain';
import type { RabbitmqOptions } from './options.js';

/** Returns the guarantees that RabbitMQ promises with these options. */
export function claims({ queues, publisher }: RabbitmqOptions): readonly Claim[] {
  if (queues === 'classic' || (queues === 'stream' && publisher === 'retrying')) return [];
  if (queues === 'stream')
    return [
      { guarantee: 'set-full', because: 'a message is confirmed when a majority of the replicas has it' },
    ];
  const noLoss = { guarantee: 'at-least-once', because: 'a confirmed message is on the disks of a majority' };
  // A publisher that retries may create duplicates ("Reliability Guide" in RabbitMQ's documentation).
  if (publisher === 'retrying') return [noLoss];
  const because =
    'a confirmed message is on the disks of a majority, and one that was taken out is not sent again';
  return [{ guarantee: 'total-queue', because }, noLoss];
}
