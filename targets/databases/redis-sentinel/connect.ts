import type { RedisClient } from '@redis/client';
import type { NodeAddress } from 'splitbrain';
import { Connection, OPEN_WITHIN_MS } from '../connection.js';

/** A driver that speaks to one server or Sentinel. */
export type Driver = Pick<InstanceType<typeof RedisClient>, 'sendCommand' | 'destroy'>;

/** Makes a connection to a server or Sentinel. Commands are never repeated, nor kept for later. */
export function connect({ host, port }: Pick<NodeAddress, 'host' | 'port'>): Connection<Driver> {
  return new Connection<Driver>({
    async open(lost) {
      // `createClient` would add a method for each command, which takes it a tenth of a second.
      const { RedisClient } = await import('@redis/client');
      const driver = new RedisClient({
        socket: { host, port, connectTimeout: OPEN_WITHIN_MS, reconnectStrategy: false },
        ...{ RESP: 2, disableOfflineQueue: true, disableClientInfo: true, maintNotifications: 'disabled' },
      });
      driver.on('error', lost);
      await driver.connect();
      return driver;
    },
    close: (driver) => driver.destroy(),
  });
}
