import type { ConfirmChannel } from 'amqplib';
import type { NodeAddress } from 'splitbrain';
import { Connection, OPEN_WITHIN_MS } from '../connection.js';

/** Seconds without a word from a node after which its connection is given up, at the latest. */
const HEARTBEAT_S = 5;

/** Makes a connection to a node, with one channel on which the node confirms what is published. */
export function connect({ host, port }: Pick<NodeAddress, 'host' | 'port'>): Connection<ConfirmChannel> {
  const sockets = new WeakMap<ConfirmChannel, AbortController>();
  return new Connection<ConfirmChannel>({
    async open(lost) {
      const { connect: dial } = await import('amqplib');
      const socket = new AbortController();
      // After an error the node closes the channel, and leaves the connection open.
      const end = (): void => {
        lost();
        socket.abort();
      };
      // Its types do not know that the driver hands all options to the socket.
      const socketOptions = { timeout: OPEN_WITHIN_MS, noDelay: true, signal: socket.signal };
      const driver = await dial({ hostname: host, port, heartbeat: HEARTBEAT_S }, socketOptions);
      driver.on('error', end);
      driver.on('close', end);
      const channel = await driver.createConfirmChannel();
      channel.on('error', end);
      channel.on('close', end);
      sockets.set(channel, socket);
      return channel;
    },
    // To say goodbye would wait for an answer, from a node that may be silent.
    close: (channel) => sockets.get(channel)?.abort(),
  });
}
