import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { serves } from '../mariadb/ask.js';
import { claims } from './claims.js';
import { isJoined, openClient } from './client.js';
import { type GaleraOptions, options } from './options.js';

/** MariaDB with Galera, from Debian's packages: each node in a container, and each takes all transactions. */
export const galera = defineTarget<GaleraOptions>({
  name: 'galera',
  summary: 'MariaDB 11.8 with Galera: all nodes take transactions, and agree on each at its commit',
  options,
  operations: ['txn', 'read', 'write', 'append', 'inspect'],
  // Nodes that forget the commits of the last second may forget different ones.
  claims: whereCheckable(({ flush }) => (flush === 'commit' ? claims : [])),
  defaults: { workload: 'txn-list-append', nodes: 3, faults: [] },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/mariadb/image'),
    dockerfile: 'Dockerfile',
    command({ id, dir, port, nodes, options }) {
      const { isolation, syncWait, flush } = options as GaleraOptions;
      return [
        ...['sh', 'start-galera-node', dir, port, nodes.findIndex((node) => node.id === id) + 1],
        nodes.map(({ host }) => host).join(','),
        `--transaction-isolation=${isolation.toUpperCase()}`,
        `--wsrep-sync-wait=${syncWait ? 1 : 0}`,
        `--innodb-flush-log-at-trx-commit=${flush === 'commit' ? 1 : 0}`,
      ];
    },
    ready: serves,
    joined: isJoined,
    // A node serves when it has got what it had missed, and gives that to others one after the other.
    startTimeoutMs: 60_000,
    driver: 'mysql2',
  }),
  client: openClient,
});
