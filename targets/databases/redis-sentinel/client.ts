import { type OpenClient, Refused } from 'splitbrain';
import { change } from './change.js';
import { connect, type Driver } from './connect.js';
import { contentOf, valueOf } from './objects.js';
import type { RedisOptions } from './options.js';
import { masterOf } from './sentinel.js';

/**
 * Opens the client of a process. Before each operation it asks the Sentinel of its node which one is the master, so it
 * follows a failover as soon as that Sentinel knows of it. Operations are never repeated.
 */
export const openClient: OpenClient = ({ node, nodes, options, host, ports }) => {
  const { reads, wait } = options as RedisOptions;
  const sentinel = connect({ host, port: ports['sentinel'] as number });
  const servers = new Map(nodes.map((each) => [each.id, connect(each)]));
  const serverOf = async (id: string): Promise<Driver> => {
    const server = servers.get(id);
    if (!server) throw new Refused(`There is no node ${id}`);
    return server.open();
  };
  const master = async (): Promise<Driver> => {
    const asked = await sentinel.open();
    const id = await masterOf(asked).catch((cause: unknown) => {
      throw new Refused('The Sentinel did not say which node is the master', { cause });
    });
    return serverOf(id);
  };
  const changing =
    (command: string) =>
    async (key: string, value: unknown): Promise<void> =>
      change(await master(), [command, key, JSON.stringify(value)], wait);
  return {
    read: async (key) => valueOf(await (reads === 'master' ? master() : serverOf(node)), key),
    write: changing('SET'),
    append: changing('RPUSH'),
    add: changing('SADD'),
    remove: changing('SREM'),
    increment: async (key) => change(await master(), ['INCR', key], wait),
    inspect: async () => contentOf(await serverOf(node)),
    async close() {
      await Promise.all([sentinel, ...servers.values()].map((connection) => connection.close()));
    },
  };
};
