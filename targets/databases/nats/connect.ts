import type { NatsConnection } from '@nats-io/transport-node';
import type { NodeAddress } from 'splitbrain';
import { Connection, OPEN_WITHIN_MS } from '../connection.js';

/** Makes a connection to one node, which the driver does not replace by one to another node. */
export const connect = ({ host, port }: Pick<NodeAddress, 'host' | 'port'>): Connection<NatsConnection> =>
  new Connection<NatsConnection>({
    async open(lost) {
      const driver = await import('@nats-io/transport-node');
      const connection = await driver.connect({
        servers: `${host}:${port}`,
        timeout: OPEN_WITHIN_MS,
        reconnect: false,
        ignoreClusterUpdates: true,
      });
      void connection.closed().then(lost);
      return connection;
    },
    close: (connection) => connection.close(),
  });
