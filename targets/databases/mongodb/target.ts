import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { claims } from './claims.js';
import { openClient } from './client.js';
import { type MongoOptions, options } from './options.js';
import { hasJoined, REPLICA_SET } from './replica-set.js';

/** MongoDB from conda-forge, as a replica set with each node in a container. */
export const mongodb = defineTarget<MongoOptions>({
  name: 'mongodb',
  summary: 'MongoDB 8: a replica set, with its write concerns, read concerns and transactions',
  options,
  operations: ['read', 'write', 'append', 'add', 'remove', 'txn', 'inspect'],
  claims: whereCheckable(claims),
  defaults: { workload: 'append-log', nodes: 3, faults: ['partition', 'kill', 'pause'] },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/conda-forge/image'),
    dockerfile: 'mongodb.Dockerfile',
    versions: ['8.0', '7.0', '6.0'],
    command: ({ dir, host, port }) => [
      ...['mongod', '--replSet', REPLICA_SET, '--dbpath', dir],
      ...['--bind_ip', host, '--port', port, '--nounixsocket', '--quiet', '--slowms', 10_000],
      // The least that it takes, as the data is small.
      ...['--wiredTigerCacheSizeGB', '0.25', '--setParameter', 'diagnosticDataCollectionEnabled=false'],
    ],
    joined: hasJoined,
    startTimeoutMs: 120_000,
    joinTimeoutMs: 120_000,
    driver: 'mongodb',
  }),
  client: openClient,
});
