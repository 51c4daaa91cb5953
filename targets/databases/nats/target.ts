import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { claims } from './claims.js';
import { hasJoined, openClient } from './client.js';
import { type NatsOptions, options } from './options.js';

/** Seconds between the starts of two nodes. */
const APART_S = 0.25;

/** NATS from Debian's packages, with a key-value bucket of JetStream that three nodes have. */
export const nats = defineTarget<NatsOptions>({
  name: 'nats',
  summary: 'NATS 2.10: a key-value bucket of JetStream, which all replicas answer for, or only the leader',
  options,
  operations: ['read', 'write'],
  claims: whereCheckable(claims),
  defaults: { nodes: 3 },
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/nats/image'),
    dockerfile: 'Dockerfile',
    ports: ['client', 'cluster'],
    command: ({ id, dir, host, port, ports, nodes }) => [
      // Two nodes that dial each other at the same moment may each close one of the two connections, and then have none.
      ...['sh', '-c', 'sleep "$0" && exec "$@"', nodes.findIndex((node) => node.id === id) * APART_S],
      ...['nats-server', '--config', 'server.conf', '--name', id, '--addr', host, '--port', port],
      ...['--jetstream', '--store_dir', dir],
      ...['--cluster_name', 'splitbrain', '--cluster', `nats://${host}:${ports['cluster']}`],
      ...['--routes', nodes.map((node) => `nats://${node.host}:${node.ports['cluster']}`).join()],
    ],
    env: ({ options: { sync } }) => ({ SYNC_INTERVAL: sync === 'always' ? 'always' : '2m' }),
    joined: hasJoined,
    driver: '@nats-io/transport-node',
  }),
  client: openClient,
});
