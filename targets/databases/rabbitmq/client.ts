import { type OpenClient, type OperationFunction, type ServerContext, within } from 'splitbrain';
import { retrying } from '../retrying.js';
import { connect } from './connect.js';
import { publish, take, takeAll } from './messages.js';
import type { RabbitmqOptions } from './options.js';
import { prepareQueues } from './queues.js';
import { readStream } from './read-stream.js';

/** Milliseconds that a retrying publisher waits for a confirmation. */
const CONFIRMED_WITHIN_MS = 1_000;

/** Number of connections over which a client empties a queue, which would take seconds over one. */
const DRAINS = 4;

/** Returns whether a node accepts clients. */
export async function serves(place: ServerContext): Promise<boolean> {
  const connection = connect(place);
  try {
    await connection.open();
    return true;
  } catch {
    return false;
  } finally {
    await connection.close();
  }
}

/** Returns whether a node reaches all queues. */
export async function isJoined(place: ServerContext): Promise<boolean> {
  const connection = connect(place);
  try {
    const channel = await connection.open();
    await prepareQueues(channel, place);
    // A stream is known to a node before its replica there runs.
    if (place.options['queues'] === 'stream')
      for (const key of place.keys)
        await within(CONFIRMED_WITHIN_MS, readStream(channel, key), `${key} was not read`);
    return true;
  } finally {
    await connection.close();
  }
}

/** Opens the client of a process, which speaks to its own node only. */
export const openClient: OpenClient = ({ options, host, port }) => {
  const { messages, publisher } = options as RabbitmqOptions;
  const connection = connect({ host, port });
  const enqueue: OperationFunction = (queue, value, { signal }) => {
    const attempt = async (): Promise<void> =>
      publish(await connection.open(), queue, value, messages === 'persistent');
    return publisher === 'retrying'
      ? retrying(() => within(CONFIRMED_WITHIN_MS, attempt(), 'No confirmation'), signal)
      : attempt();
  };
  return {
    enqueue,
    append: enqueue,
    async read(stream, _, { signal }) {
      // A consumer whose mark never comes would go on for ever.
      const hangUp = (): void => void connection.close();
      signal.addEventListener('abort', hangUp);
      const values = await readStream(await connection.open(), stream);
      signal.removeEventListener('abort', hangUp);
      return values;
    },
    dequeue: async (queue) => take(await connection.open(), queue),
    async drain(queue) {
      const connections = Array.from({ length: DRAINS }, () => connect({ host, port }));
      try {
        const channels = await Promise.all(connections.map((connection) => connection.open()));
        return await takeAll(channels, queue);
      } finally {
        for (const connection of connections) await connection.close();
      }
    },
    close: () => connection.end(),
  };
};
