import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { failoverRefusal } from '../sql/failover.js';
import { claims } from './claims.js';
import { openClient, serves } from './client.js';
import { options, type PostgresOptions } from './options.js';
import { promote } from './promote.js';
import { SOURCE } from './subscribe.js';

/** PostgreSQL from Debian's packages: a primary in a container, and a standby in each further one. */
export const postgres = defineTarget<PostgresOptions>({
  name: 'postgres',
  summary: 'PostgreSQL 17 at each of its isolation levels, with standbys if there are several nodes',
  options,
  operations: ['txn', 'read', 'write', 'append', 'inspect'],
  validate(options, _, orders) {
    const { writes, replication, failover } = options;
    if (replication !== 'logical' && writes === 'anywhere')
      return 'Standbys take no writes: writes=anywhere needs replication=logical.';
    if (replication === 'logical' && failover !== 'none')
      return 'Only a standby can replace the primary: failover needs another replication than logical.';
    return failoverRefusal(options, orders);
  },
  claims: whereCheckable(claims),
  // Any fault would stop the only server, and fewer transactions would run at the same time.
  defaults: { workload: 'txn-list-append', nodes: 1, faults: [] },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/postgres/image'),
    dockerfile: 'Dockerfile',
    command({ id, dir, port, nodes, joins, options }) {
      const { replication, standbys, failover } = options as PostgresOptions;
      const [primary] = joins ?? nodes;
      const isPrimary = !primary || primary.id === id;
      const source = isPrimary
        ? ''
        : `host=${primary.host} port=${primary.port} user=postgres application_name=${id}`;
      const start = ['sh', 'start-node', dir, port, joins ? 'copy' : 'empty'];
      if (replication === 'logical')
        return [...start, '', '-c', 'wal_level=logical', '-c', `${SOURCE}=${source}`];
      // Standbys ignore it, until one is made the primary.
      const count = { first: 'FIRST 1', any: 'ANY 1', all: `ANY ${nodes.length - 1}` }[standbys];
      const awaited = replication === 'asynchronous' || nodes.length === 1 ? '' : `${count} (*)`;
      const settings = ['-c', `synchronous_standby_names=${awaited}`];
      // A primary that is stopped waits for standbys that it does not reach.
      if (failover !== 'none') settings.push('-c', 'wal_sender_timeout=2s');
      return [...start, source, ...settings];
    },
    ready: serves,
    promote,
    // A disk with faults takes the files of an empty database slowly.
    startTimeoutMs: 120_000,
    // At SIGTERM it would wait for its clients.
    stopSignal: 'SIGINT',
    driver: 'pg',
  }),
  client: openClient,
});
