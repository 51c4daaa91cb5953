import type { Db, Document } from 'mongodb';
import type { ServerContext } from 'splitbrain';
import { connect } from './connect.js';
import { OBJECTS } from './objects.js';

/** Name of the replica set. */
export const REPLICA_SET = 'splitbrain';

/** Code of the error of a node that belongs to no replica set yet. */
const NOT_YET_INITIALIZED = 94;

/**
 * Makes a replica set of all nodes. When the others have not heard of the primary for two seconds, they elect another one, and not after ten as
 * by default, because faults are short. The first node takes over again as soon as it can.
 */
const initiate = (admin: Db, nodes: ServerContext['nodes']): Promise<Document> =>
  admin.command({
    replSetInitiate: {
      _id: REPLICA_SET,
      members: nodes.map(({ address }, index) => ({
        _id: index,
        host: address,
        priority: index === 0 ? 2 : 1,
      })),
      settings: { electionTimeoutMillis: 2_000, heartbeatIntervalMillis: 500 },
    },
  });

/** A member of the replica set, as another one sees it. */
interface Member {
  readonly stateStr: string;
  /** The last operation that it has. */
  readonly optime: { readonly ts: unknown };
}

/**
 * Returns whether a node sees the first one as the primary, and all others with all that it has. The first node makes the replica set and the
 * collection, unless they are there.
 */
export async function hasJoined({ id, nodes, ...at }: ServerContext): Promise<boolean> {
  const isFirst = id === nodes[0]?.id;
  const connection = connect(at);
  try {
    const driver = await connection.open();
    const admin = driver.db('admin');
    let members: readonly Member[];
    try {
      members = (await admin.command({ replSetGetStatus: 1 }))['members'] as readonly Member[];
    } catch (error) {
      const isNew = (error as { readonly code?: unknown }).code === NOT_YET_INITIALIZED;
      if (isFirst && isNew) await initiate(admin, nodes);
      return false;
    }
    if (!members.every(({ stateStr }, index) => stateStr === (index === 0 ? 'PRIMARY' : 'SECONDARY')))
      return false;
    if (new Set(members.map(({ optime }) => String(optime.ts))).size > 1) return false;
    // Before version 7 it is an error to create a collection that exists.
    if (isFirst && (await driver.db().collections()).length === 0)
      await driver.db().createCollection(OBJECTS);
    return true;
  } finally {
    await connection.close();
  }
}
