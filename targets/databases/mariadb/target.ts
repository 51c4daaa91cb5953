import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { failoverRefusal } from '../sql/failover.js';
import { serves } from './ask.js';
import { claims } from './claims.js';
import { isJoined, openClient } from './client.js';
import { computedWrites } from './computed-writes.js';
import { type MariadbOptions, options } from './options.js';
import { promote } from './promote.js';

/** Settings of a node that an operator may make the primary, or replace. */
const replaceable: readonly string[] = [
  // A new primary has to tell the others all that it was told.
  ...['--log-bin=all', '--log-slave-updates'],
  // By default others see a commit that still waits for a replica, and that would be lost.
  '--rpl-semi-sync-master-wait-point=AFTER_SYNC',
];

/** MariaDB from Debian's packages: a primary in a container, and a replica in each further one. */
export const mariadb = defineTarget<MariadbOptions>({
  name: 'mariadb',
  summary: 'MariaDB 11.8 at each isolation level of InnoDB, as MySQL has them too, with replicas if wanted',
  options,
  operations: ['txn', 'read', 'write', 'append', 'inspect', ...Object.keys(computedWrites)],
  validate(given, _, orders, operations) {
    if (given.binlog === 'statement' && given.isolation.startsWith('read-'))
      return `InnoDB logs no statements under ${given.isolation}: use binlog=row, or isolation=repeatable-read.`;
    if (given.failover !== 'none' && operations.includes('insert'))
      return 'This workload runs on the first node only: use failover=none, or --workload append-log.';
    return failoverRefusal(given, orders);
  },
  claims: whereCheckable(claims),
  // Any fault would stop the only server, and fewer transactions would run at the same time.
  defaults: { workload: 'txn-list-append', nodes: 1, faults: [] },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/mariadb/image'),
    dockerfile: 'Dockerfile',
    command({ id, dir, port, nodes, joins, options }) {
      const { isolation, snapshotIsolation, replication, semiSyncTimeoutMs, binlog, flush, failover } =
        options as MariadbOptions;
      const [primary] = joins ?? nodes;
      const isPrimary = !primary || primary.id === id;
      return [
        ...['sh', 'start-node', dir, port, nodes.findIndex((node) => node.id === id) + 1],
        ...(isPrimary ? ['', ''] : [primary.host, primary.port]),
        `--transaction-isolation=${isolation.toUpperCase()}`,
        `--innodb-snapshot-isolation=${snapshotIsolation ? 'ON' : 'OFF'}`,
        `--innodb-flush-log-at-trx-commit=${flush === 'commit' ? 1 : 0}`,
        `--binlog-format=${binlog.toUpperCase()}`,
        `--rpl-semi-sync-master-timeout=${semiSyncTimeoutMs}`,
        ...(replication === 'asynchronous'
          ? []
          : [`--rpl-semi-sync-${isPrimary ? 'master' : 'slave'}-enabled=ON`]),
        ...(failover === 'none' ? [] : replaceable),
        ...(failover === 'none' || isPrimary ? [] : ['--read-only=ON']),
      ];
    },
    ready: serves,
    joined: isJoined,
    promote,
    driver: 'mysql2',
  }),
  client: openClient,
});
