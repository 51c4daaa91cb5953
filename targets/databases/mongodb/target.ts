// A MongoDB replica set, tested with each write concern and read concern. `options.ts` has the options, and
// `client.ts` maps operations to the driver and classifies its errors. The findings are in docs/databases/mongodb.md.

import type { MongoClient } from 'mongodb';
import { defineTarget, server, type ServerContext, whereCheckable } from 'splitbrain';
import { dockerImage } from '../database.js';
import { COLLECTION, connect, openClient } from './client.js';
import { claims, type MongoOptions, options } from './options.js';

const REPLICA_SET = 'splitbrain';
const NOT_YET_INITIALIZED = 94;

/** The first member has the highest priority. The election timeout is 2 s instead of 10 s, because faults are short. */
const replicaSetConfig = (nodes: ServerContext['nodes']): object => ({
  _id: REPLICA_SET,
  members: nodes.map(({ address }, index) => ({ _id: index, host: address, priority: index === 0 ? 2 : 1 })),
  settings: { electionTimeoutMillis: 2_000, heartbeatIntervalMillis: 500 },
});

/**
 * Returns true if a member sees the first node as the primary, and all members at the same optime. The first node initiates
 * the replica set and creates the collection.
 */
async function hasJoined(driver: MongoClient, { id, nodes }: ServerContext): Promise<boolean> {
  const isFirst = id === nodes[0]?.id;
  const admin = driver.db('admin');
  let members: readonly { readonly stateStr: string; readonly optime: { readonly ts: unknown } }[];
  try {
    members = (await admin.command({ replSetGetStatus: 1 }))['members'] as typeof members;
  } catch (error) {
    if (isFirst && (error as { code?: unknown }).code === NOT_YET_INITIALIZED)
      await admin.command({ replSetInitiate: replicaSetConfig(nodes) });
    return false;
  }
  if (!members.every(({ stateStr }, index) => stateStr === (index === 0 ? 'PRIMARY' : 'SECONDARY')))
    return false;
  if (new Set(members.map(({ optime }) => String(optime.ts))).size > 1) return false;
  // Before MongoDB 7, creating an existing collection is an error.
  if (isFirst && (await driver.db().collections()).length === 0)
    await driver.db().createCollection(COLLECTION);
  return true;
}

const isPrimary = async (driver: MongoClient): Promise<boolean> =>
  (await driver.db().command({ hello: 1 }))['isWritablePrimary'] === true;

/** A MongoDB replica set from conda-forge. */
export const mongodb = defineTarget<MongoOptions>({
  name: 'mongodb',
  summary: 'MongoDB 8: a replica set, with write concerns, read concerns and transactions',
  options,
  operations: ['read', 'write', 'append', 'add', 'remove', 'txn', 'inspect'],
  claims: whereCheckable(claims),
  defaults: { workload: 'append-log', nodes: 3, faults: ['partition', 'kill', 'pause'] },
  nodes: server({
    ...dockerImage('conda-forge', 'mongodb.Dockerfile'),
    versions: ['8.0', '7.0', '6.0'],
    command: ({ dir, host, port }) => [
      ...['mongod', '--replSet', REPLICA_SET, '--dbpath', dir],
      ...['--bind_ip', host, '--port', port, '--nounixsocket', '--quiet', '--slowms', 10_000],
      // The minimum cache size.
      ...['--wiredTigerCacheSizeGB', '0.25', '--setParameter', 'diagnosticDataCollectionEnabled=false'],
    ],
    joined: (node) => connect(node).use((driver) => hasJoined(driver, node)),
    leader: (node, { signal }) => connect(node).use(isPrimary, signal),
    startTimeoutMs: 120_000,
    joinTimeoutMs: 120_000,
    driver: 'mongodb',
  }),
  client: openClient,
});
