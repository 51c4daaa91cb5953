import { randomUUID } from 'node:crypto';
import type { ConfirmChannel, ConsumeMessage } from 'amqplib';
import type { Value } from 'splitbrain';

/** Maximum number of messages that the node sends ahead of the acknowledgements. */
const PREFETCH = 1_000;

/**
 * Returns all values in a stream, from the first one on. AMQP does not say where a stream ends, so the reader appends a mark, an
 * empty message with an id, and reads up to that.
 */
export async function readStream(channel: ConfirmChannel, stream: string): Promise<readonly Value[]> {
  const mark = randomUUID();
  const values: Value[] = [];
  await channel.prefetch(PREFETCH);
  channel.sendToQueue(stream, Buffer.alloc(0), { messageId: mark });
  const length = await new Promise<number>((resolve, reject) => {
    let received = 0;
    const receive = (message: ConsumeMessage | null): void => {
      if (!message) return reject(new Error('The node has cancelled the consumer'));
      const id: unknown = message.properties.messageId;
      if (id === mark || ++received % (PREFETCH / 2) === 0) channel.ack(message, true);
      if (id === mark) resolve(values.length);
      else if (id === undefined) values.push(JSON.parse(message.content.toString()) as Value);
    };
    channel
      .consume(stream, receive, { consumerTag: mark, arguments: { 'x-stream-offset': 'first' } })
      .catch(reject);
  });
  await channel.cancel(mark);
  return values.slice(0, length);
}
