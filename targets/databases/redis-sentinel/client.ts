import type { RedisClient } from '@redis/client';
import { type NodeAddress, type OpenClient, Refused, type Value } from 'splitbrain';
import { type Address, CONNECT_TIMEOUT_MS, Connection, refuse } from '../connection.js';
import { type Entry, inspection, parseValue } from '../database.js';

/** The name under which the Sentinels monitor the master. */
export const MASTER_NAME = 'main';

type Driver = Pick<InstanceType<typeof RedisClient>, 'sendCommand' | 'destroy'>;

/** Creates a connection to a Redis server. Commands are never retried or queued while offline. */
export function connect({ host, port }: Address): Connection<Driver> {
  return new Connection<Driver>({
    async open(onLost) {
      // `createClient` would spend 100 ms generating a method for every command.
      const { RedisClient } = await import('@redis/client');
      const driver = new RedisClient({
        socket: { host, port, connectTimeout: CONNECT_TIMEOUT_MS, reconnectStrategy: false },
        ...{ RESP: 2, disableOfflineQueue: true, disableClientInfo: true, maintNotifications: 'disabled' },
      });
      driver.on('error', onLost);
      await driver.connect();
      return driver;
    },
    close: (driver) => driver.destroy(),
  });
}

/** Creates a connection to the Sentinel on a node. */
export const connectSentinel = ({ host, ports }: Pick<NodeAddress, 'host' | 'ports'>): Connection<Driver> =>
  connect({ host, port: ports['sentinel'] as number });

/** Returns the name of the node that a Sentinel considers the master. */
export async function masterOf(sentinel: Driver): Promise<string> {
  const [node] = await sentinel.sendCommand<[string]>(['SENTINEL', 'GET-MASTER-ADDR-BY-NAME', MASTER_NAME]);
  return node;
}

/** Reads a string, list or set. Returns null if the key does not exist. */
async function get(driver: Driver, key: string): Promise<Value> {
  // A key never changes its type.
  const type = await driver.sendCommand<string>(['TYPE', key]);
  if (type === 'list')
    return (await driver.sendCommand<string[]>(['LRANGE', key, '0', '-1'])).map(parseValue);
  if (type === 'set') return (await driver.sendCommand<string[]>(['SMEMBERS', key])).map(parseValue);
  return parseValue((await driver.sendCommand<string | null>(['GET', key])) ?? 'null');
}

/**
 * Opens a Redis client. It asks its node's Sentinel for the master before each operation, so it follows a failover as soon
 * as that Sentinel learns of it.
 */
export const openClient: OpenClient = ({ node, nodes, options, ...address }) => {
  const { reads, wait } = options as { readonly reads: string; readonly wait: number };
  const sentinel = connectSentinel(address);
  const servers = new Map(nodes.map((server) => [server.id, connect(server)]));
  const serverOf = (id: string): Promise<Driver> =>
    servers.get(id)?.open() ?? Promise.reject(new Refused(`Unknown node ${id}`));
  const master = async (): Promise<Driver> =>
    serverOf(await masterOf(await sentinel.open()).catch(refuse('The Sentinel did not name a master')));

  async function write(...command: string[]): Promise<void> {
    const { ErrorReply } = await import('@redis/client');
    const driver = await master();
    // Commands are atomic, so an error reply means that nothing changed.
    await driver.sendCommand(command).catch(refuse('Not executed', (error) => error instanceof ErrorReply));
    // The master has applied the write, so any error from WAIT is indeterminate.
    if (wait > 0) await driver.sendCommand(['WAIT', String(wait), '0']);
  }

  return {
    read: async (key) => get(await (reads === 'master' ? master() : serverOf(node)), key),
    write: (key, value) => write('SET', key, JSON.stringify(value)),
    append: (key, value) => write('RPUSH', key, JSON.stringify(value)),
    add: (key, value) => write('SADD', key, JSON.stringify(value)),
    remove: (key, value) => write('SREM', key, JSON.stringify(value)),
    increment: (key) => write('INCR', key),
    async inspect() {
      const driver = await serverOf(node);
      const keys = await driver.sendCommand<string[]>(['KEYS', '*']);
      return inspection(
        await Promise.all(keys.map(async (key): Promise<Entry> => [key, await get(driver, key)])),
      );
    },
    close: () => Promise.all([sentinel, ...servers.values()].map((connection) => connection.close())),
  };
};
