import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { claims } from './claims.js';
import { openClient } from './client.js';
import { configurationOf } from './configuration.js';
import { options, type PatroniOptions } from './options.js';
import { areTogether } from './together.js';

/** PostgreSQL from Debian's packages, with a Patroni and a member of etcd on each node, which replace a lost leader. */
export const patroni = defineTarget<PatroniOptions>({
  name: 'patroni',
  summary: 'PostgreSQL 17 with Patroni 4, which makes a standby the leader when that is gone',
  options,
  operations: ['txn', 'read', 'write', 'append', 'inspect'],
  claims: whereCheckable(claims),
  defaults: { workload: 'append-log', nodes: 3, faults: ['partition', 'kill'] },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/patroni/image'),
    dockerfile: 'Dockerfile',
    ports: ['postgres', 'patroni', 'etcd', 'etcdPeer'],
    env: (place) => ({ PATRONI_CONFIGURATION: JSON.stringify(configurationOf(place)) }),
    command: ({ id, dir, host, ports, nodes }) => {
      const [client, peer] = [`http://${host}:${ports['etcd']}`, `http://${host}:${ports['etcdPeer']}`];
      const all = nodes.map((node) => `${node.id}=http://${node.host}:${node.ports['etcdPeer']}`);
      return [
        // Patroni lets go of PostgreSQL's process, which then belongs to this one.
        ...['tini', '-s', '--', 'bash', 'start-node', dir, host, ports['etcd'] as number],
        ...['--name', id, '--log-level', 'warn'],
        ...['--listen-client-urls', client, '--advertise-client-urls', client],
        ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
        ...['--initial-cluster', all.join(',')],
      ];
    },
    joined: areTogether,
    // Standbys wait until there is a leader.
    startTimeoutMs: 120_000,
    // After a long partition etcd takes up to half a minute to find together.
    joinTimeoutMs: 120_000,
    driver: 'pg',
  }),
  client: openClient,
});
