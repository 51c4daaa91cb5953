import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { claims } from './claims.js';
import { areTogether, openClient } from './client.js';
import { type BucardoOptions, options } from './options.js';

/** PostgreSQL from Debian's packages on each node, and on the first one Bucardo, which copies changed rows among them. */
export const bucardo = defineTarget<BucardoOptions>({
  name: 'bucardo',
  summary:
    'PostgreSQL 17 with Bucardo 5.6: all nodes take writes, and changed rows are copied a little later',
  options,
  operations: ['txn', 'read', 'write', 'append', 'inspect'],
  claims: whereCheckable(claims),
  defaults: { workload: 'register', nodes: 3, faults: [] },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/bucardo/image'),
    dockerfile: 'Dockerfile',
    command({ id, dir, port, nodes, options: { conflict } }) {
      const ids = nodes.map((node) => node.id).join(' ');
      const copied = id === nodes[0]?.id ? nodes.map((node) => `${node.id}:${node.host}:${node.port}`) : [];
      const rule = conflict === 'ranked' ? ids : 'bucardo_latest';
      return ['tini', '-s', '--', 'sh', 'start-node', dir, port, rule, ...copied];
    },
    joined: areTogether,
    startTimeoutMs: 60_000,
    joinTimeoutMs: 120_000,
    driver: 'pg',
  }),
  client: openClient,
});
