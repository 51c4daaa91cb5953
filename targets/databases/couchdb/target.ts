import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { claims } from './claims.js';
import { openClient } from './client.js';
import { type CouchOptions, options } from './options.js';
import { hasJoined, serves } from './replication.js';

/** CouchDB from conda-forge. Each node in a container takes writes, and copies those of all others. */
export const couchdb = defineTarget<CouchOptions>({
  name: 'couchdb',
  summary:
    'CouchDB 3.3: every node takes writes and copies those of the others; conflicts stay until a client merges them',
  options,
  claims: whereCheckable(claims),
  defaults: { workload: 'wiki', nodes: 3 },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/conda-forge/image'),
    dockerfile: 'couchdb.Dockerfile',
    command: ({ dir, host, port }) => ['sh', 'start-couchdb-node', dir, host, port],
    ready: serves,
    joined: hasJoined,
    startTimeoutMs: 120_000,
  }),
  client: openClient,
});
