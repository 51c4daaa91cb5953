import type { ServerContext } from 'splitbrain';
import { connect, type Driver } from './connect.js';

/** Name by which Sentinels know the master and its replicas. */
const GROUP = 'main';

/** Returns the node that a Sentinel holds for the master. */
export async function masterOf(sentinel: Driver): Promise<string> {
  const [node] = await sentinel.sendCommand<string[]>(['SENTINEL', 'GET-MASTER-ADDR-BY-NAME', GROUP]);
  return node as string;
}

/** Returns the fields of an answer that is a list of names and values. */
const fieldsOf = (list: readonly string[]): ReadonlyMap<string, string> =>
  new Map(list.flatMap((name, index) => (index % 2 === 0 ? [[name, list[index + 1] as string]] : [])));

/**
 * Returns whether a node works together with the others: its Sentinel knows theirs and the replicas, and its server
 * copies the master that the Sentinel names, or is it.
 */
export async function hasJoined({ id, host, port, ports, nodes }: ServerContext): Promise<boolean> {
  const connections = [
    connect({ host, port: ports['sentinel'] as number }),
    connect({ host, port }),
  ] as const;
  try {
    const [sentinel, server] = await Promise.all([connections[0].open(), connections[1].open()]);
    const known = fieldsOf(await sentinel.sendCommand<string[]>(['SENTINEL', 'MASTER', GROUP]));
    const others = String(nodes.length - 1);
    if (known.get('num-other-sentinels') !== others || known.get('num-slaves') !== others) return false;
    // Otherwise it misses the master, or another one is being chosen.
    if (known.get('flags') !== 'master') return false;
    const master = await masterOf(sentinel);
    const [role, ...more] = await server.sendCommand<unknown[]>(['ROLE']);
    if (master === id) return role === 'master' && (more[1] as unknown[]).length === nodes.length - 1;
    return role === 'slave' && more[0] === master && more[2] === 'connected';
  } finally {
    await Promise.all(connections.map((connection) => connection.close()));
  }
}
