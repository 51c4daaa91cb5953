import type { OpenClient, ServerContext } from 'splitbrain';
import { getDirectly, getFromLeader, isReplicated, put } from './bucket.js';
import { connect } from './connect.js';
import type { NatsOptions } from './options.js';

/** Maximum number of replicas of the bucket, as NATS' documentation recommends. */
const REPLICAS = 3;

/** Returns whether a node reaches a leader whose replicas all have what it has. */
export async function hasJoined({ nodes, options, ...at }: ServerContext): Promise<boolean> {
  const connection = connect(at);
  try {
    const { reads } = options as NatsOptions;
    return await isReplicated(await connection.open(), Math.min(REPLICAS, nodes.length), reads === 'direct');
  } finally {
    await connection.close();
  }
}

/** Opens the client of a process. It speaks only to its own node, and repeats nothing. */
export const openClient: OpenClient = ({ options, ...at }) => {
  const { reads } = options as NatsOptions;
  const connection = connect(at);
  const get = reads === 'direct' ? getDirectly : getFromLeader;
  return {
    read: async (key) => get(await connection.open(), key),
    write: async (key, value) => put(await connection.open(), key, value),
    close: () => connection.close(),
  };
};
