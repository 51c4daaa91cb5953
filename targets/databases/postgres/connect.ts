import type { Client as Driver } from 'pg';
import type { NodeAddress } from 'splitbrain';
import { Connection, OPEN_WITHIN_MS } from '../connection.js';

/**
 * Makes a connection to a node.
 * @param settings the server's settings for this connection, such as `-c synchronous_commit=local`
 * @param openWithinMs maximum milliseconds until it is open
 */
export function connect(
  { host, port }: Pick<NodeAddress, 'host' | 'port'>,
  settings = '',
  openWithinMs = OPEN_WITHIN_MS,
): Connection<Driver> {
  return new Connection<Driver>({
    async open(lost) {
      const { Client } = await import('pg');
      const driver = new Client({
        ...{ host, port, user: 'postgres', database: 'postgres' },
        options: settings,
        connectionTimeoutMillis: openWithinMs,
      });
      // The statement under way fails as well, and says why.
      driver.on('error', lost);
      driver.on('end', lost);
      await driver.connect();
      return driver;
    },
    close: (driver) => driver.end(),
  });
}
