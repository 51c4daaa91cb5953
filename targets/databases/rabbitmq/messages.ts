import type { ConfirmChannel } from 'amqplib';
import { Refused, type Value } from 'splitbrain';

/**
 * Publishes a message, and resolves when the node has confirmed it. After a negative confirmation the message may still be
 * there: a queue says so, too, when its node ends before it could answer.
 * @throws Refused if no queue got it
 */
export function publish(
  channel: ConfirmChannel,
  queue: string,
  value: Value,
  isPersistent: boolean,
): Promise<void> {
  return new Promise((resolve, reject) => {
    let isReturned = false;
    // The node sends a message back before it confirms it.
    const returned = (): void => void (isReturned = true);
    channel.once('return', returned);
    channel.sendToQueue(
      queue,
      Buffer.from(JSON.stringify(value)),
      { persistent: isPersistent, mandatory: true },
      (error: Error | null) => {
        channel.off('return', returned);
        if (isReturned) reject(new Refused('No queue got the message'));
        else if (error) reject(error);
        else resolve();
      },
    );
  });
}

/**
 * Takes a message out of a queue, and returns null if it has none. With this automatic acknowledgement it is gone from the
 * queue as soon as the node sends it.
 */
export async function take(channel: ConfirmChannel, queue: string): Promise<Value> {
  const message = await channel.get(queue, { noAck: true });
  return message ? (JSON.parse(message.content.toString()) as Value) : null;
}

/** Takes all messages out of a queue, over several channels at once. */
export async function takeAll(channels: readonly ConfirmChannel[], queue: string): Promise<readonly Value[]> {
  const taken: Value[] = [];
  await Promise.all(
    channels.map(async (channel) => {
      for (let value = await take(channel, queue); value !== null; value = await take(channel, queue)) {
        taken.push(value);
      }
    }),
  );
  return taken;
}
