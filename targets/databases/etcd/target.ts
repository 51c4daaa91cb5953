import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { claims } from './claims.js';
import { isJoined, openClient, serves } from './client.js';
import { members, peerUrl } from './members.js';
import { type EtcdOptions, options } from './options.js';

/** etcd from Debian's packages, with each node in a container. */
export const etcd = defineTarget<EtcdOptions>({
  name: 'etcd',
  summary: 'etcd 3.5: registers with linearizable or serializable reads, and locks whose leases end',
  options,
  claims: whereCheckable(claims),
  defaults: { nodes: 3, faults: ['partition', 'kill', 'pause'] },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/etcd/image'),
    dockerfile: 'Dockerfile',
    ports: ['client', 'peer'],
    command: ({ dir, nodes, joins, ...own }) => {
      const [client, peer] = [`http://${own.host}:${own.ports['client']}`, peerUrl(own)];
      const all = (joins ? [...joins, own] : nodes).map((node) => `${node.id}=${peerUrl(node)}`);
      return [
        'etcd',
        ...['--name', own.id, '--data-dir', dir, '--log-level', 'warn'],
        ...['--listen-client-urls', client, '--advertise-client-urls', client],
        ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
        ...['--initial-cluster', all.join(','), '--initial-cluster-state', joins ? 'existing' : 'new'],
        // Half of the defaults, as all nodes are near: faults are short, and a new leader should come before they end.
        ...['--heartbeat-interval', 50, '--election-timeout', 500],
      ];
    },
    ready: serves,
    joined: isJoined,
    members,
  }),
  client: openClient,
});
