import { randomUUID } from 'node:crypto';
import type { ConfirmChannel, ConsumeMessage } from 'amqplib';
import { type OpenClient, type OperationFunction, Refused, type Value } from 'splitbrain';
import { type Address, CONNECT_TIMEOUT_MS, Connection, retrying, withTimeout } from '../connection.js';
import { parseValue } from '../database.js';

const HEARTBEAT_S = 5;
/** Time that a retrying publisher waits for a publisher confirm. */
const CONFIRM_TIMEOUT_MS = 1_000;
/** Draining a queue over one connection would take seconds. */
const DRAIN_CONNECTIONS = 4;
const STREAM_PREFETCH = 1_000;

/** Creates a connection with one channel in confirm mode. */
export function connect({ host, port }: Address): Connection<ConfirmChannel> {
  const sockets = new WeakMap<ConfirmChannel, AbortController>();
  return new Connection<ConfirmChannel>({
    async open(onLost) {
      const amqp = await import('amqplib');
      const socket = new AbortController();
      // A channel exception closes the channel but not the connection.
      const disconnect = (): void => {
        onLost();
        socket.abort();
      };
      // The driver passes all options to the socket, although its types do not say so.
      const socketOptions = { timeout: CONNECT_TIMEOUT_MS, noDelay: true, signal: socket.signal };
      const driver = await amqp.connect({ hostname: host, port, heartbeat: HEARTBEAT_S }, socketOptions);
      driver.on('error', disconnect).on('close', disconnect);
      const channel = await driver.createConfirmChannel();
      channel.on('error', disconnect).on('close', disconnect);
      sockets.set(channel, socket);
      return channel;
    },
    // A graceful close would wait for a response, possibly from an unresponsive node.
    close: (channel) => sockets.get(channel)?.abort(),
  });
}

/**
 * Publishes a message and waits for the confirm. A nack is indeterminate: the broker also sends one if the queue's node
 * fails before it can confirm.
 * @throws Refused if the message was unroutable
 */
function publish(channel: ConfirmChannel, queue: string, value: Value, persistent: boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    let isReturned = false;
    // basic.return arrives before the confirm.
    const onReturn = (): void => void (isReturned = true);
    channel.once('return', onReturn);
    const content = Buffer.from(JSON.stringify(value));
    channel.sendToQueue(queue, content, { persistent, mandatory: true }, (error: Error | null) => {
      channel.off('return', onReturn);
      if (isReturned) reject(new Refused('The message was unroutable'));
      else if (error) reject(error);
      else resolve();
    });
  });
}

/** Dequeues a message with automatic acknowledgment, which removes it as soon as it is sent. Returns null if there is none. */
async function dequeue(channel: ConfirmChannel, queue: string): Promise<Value> {
  const message = await channel.get(queue, { noAck: true });
  return message ? parseValue(message.content.toString()) : null;
}

/** Reads a whole stream. AMQP does not signal the end of a stream, so this appends a sentinel message and reads up to it. */
export async function readStream(channel: ConfirmChannel, stream: string): Promise<readonly Value[]> {
  const sentinel = randomUUID();
  const values: Value[] = [];
  await channel.prefetch(STREAM_PREFETCH);
  channel.sendToQueue(stream, Buffer.alloc(0), { messageId: sentinel });
  const length = await new Promise<number>((resolve, reject) => {
    let received = 0;
    const onMessage = (message: ConsumeMessage | null): void => {
      if (!message) return reject(new Error('The broker canceled the consumer'));
      const id: unknown = message.properties.messageId;
      if (id === sentinel || ++received % (STREAM_PREFETCH / 2) === 0) channel.ack(message, true);
      if (id === sentinel) resolve(values.length);
      else if (id === undefined) values.push(parseValue(message.content.toString()));
    };
    channel
      .consume(stream, onMessage, { consumerTag: sentinel, arguments: { 'x-stream-offset': 'first' } })
      .catch(reject);
  });
  await channel.cancel(sentinel);
  return values.slice(0, length);
}

/** Opens a RabbitMQ client, which talks only to its own node. */
export const openClient: OpenClient = (node) => {
  const { messages, publisher } = node.options;
  const connection = connect(node);
  const enqueue: OperationFunction = (queue, value, { signal }) => {
    const attempt = async (): Promise<void> =>
      publish(await connection.open(), queue, value, messages === 'persistent');
    if (publisher !== 'retrying') return attempt();
    return retrying(() => withTimeout(CONFIRM_TIMEOUT_MS, attempt(), 'No confirm'), signal);
  };
  return {
    enqueue,
    append: enqueue,
    async read(stream, _, { signal }) {
      // Otherwise a consumer whose sentinel is lost would run forever.
      const disconnect = (): void => void connection.close();
      signal.addEventListener('abort', disconnect);
      const values = await readStream(await connection.open(), stream);
      signal.removeEventListener('abort', disconnect);
      return values;
    },
    dequeue: async (queue) => dequeue(await connection.open(), queue),
    async drain(queue) {
      const connections = Array.from({ length: DRAIN_CONNECTIONS }, () => connect(node));
      const values: Value[] = [];
      const drainOver = async (channel: ConfirmChannel): Promise<void> => {
        for (let value; (value = await dequeue(channel, queue)) !== null;) values.push(value);
      };
      try {
        const channels = await Promise.all(connections.map((connection) => connection.open()));
        await Promise.all(channels.map(drainOver));
        return values;
      } finally {
        for (const connection of connections) await connection.close();
      }
    },
    close: () => connection.end(),
  };
};
