import { connect as dial } from 'node:net';
import type { Connection as Driver } from 'mysql2/promise';
import type { NodeAddress } from 'splitbrain';
import { Connection, OPEN_WITHIN_MS } from '../connection.js';

/** Makes a connection to a node of MariaDB or Galera. */
export function connect({ host, port }: Pick<NodeAddress, 'host' | 'port'>): Connection<Driver> {
  return new Connection<Driver>({
    async open(lost) {
      const { createConnection } = await import('mysql2/promise');
      const driver = await createConnection({
        ...{ user: 'splitbrain', database: 'splitbrain', connectTimeout: OPEN_WITHIN_MS },
        // The driver reports some ends of a connection only to the statement under way, so we watch its socket.
        stream: () => dial({ host, port, noDelay: true }).once('close', lost),
      });
      // An error without a listener would end this process. The statement under way fails as well, and says why.
      driver.on('error', lost);
      return driver;
    },
    // To say goodbye would wait for the statement under way, on a node that may be silent.
    close: (driver) => driver.destroy(),
  });
}
