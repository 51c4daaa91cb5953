import { defineTarget, server, shippedFolder, whereCheckable } from 'splitbrain';
import { slowStart } from '../slow-start.js';
import { claims } from './claims.js';
import { isJoined, openClient } from './client.js';
import { dataCenterName, dataCenterSizes } from './data-centres.js';
import { type CassandraOptions, options } from './options.js';

/** Number of tokens in the ring, which begins with the least one. */
const RING = 2n ** 64n;

/** Cassandra as Apache publishes it, with each node in a container. */
export const cassandra = defineTarget<CassandraOptions>({
  name: 'cassandra',
  summary:
    'Cassandra 5 at its consistency levels, with the latest timestamp winning or lightweight transactions',
  options,
  claims: whereCheckable(claims),
  defaults: slowStart,
  nodes: server({
    clusters: ['docker'],
    cwd: shippedFolder('targets/databases/cassandra/image'),
    dockerfile: 'Dockerfile',
    ports: ['client', 'peer'],
    command: ({ id, dir, host, ports, nodes, options }) => {
      const { sync, hints } = options as CassandraOptions;
      const place = nodes.findIndex((node) => node.id === id);
      const [inFirst = 0] = dataCenterSizes(nodes.length, options as CassandraOptions);
      return [
        ...['sh', 'start-node', dir, nodes.map((node) => `${node.host}:${node.ports['peer']}`).join()],
        dataCenterName(place < inFirst ? 0 : 1),
        `initial_token: ${(RING * BigInt(place)) / BigInt(nodes.length) - RING / 2n}`,
        `listen_address: ${host}`,
        `storage_port: ${ports['peer']}`,
        `rpc_address: ${host}`,
        `native_transport_port: ${ports['client']}`,
        `commitlog_sync: ${sync === 'always' ? 'batch' : 'periodic'}`,
        ...(sync === 'always' ? [] : ['commitlog_sync_period: 10s']),
        // Where one replica is enough, a node asks itself, and not the one that was the fastest lately.
        'dynamic_snitch: false',
        // A node whose clock is wrong would otherwise take the messages of others for old, and others its own.
        'internode_timeout: false',
        `hinted_handoff_enabled: ${hints}`,
      ];
    },
    startTimeoutMs: 300_000,
    joined: isJoined,
    joinTimeoutMs: 120_000,
    driver: 'cassandra-driver',
  }),
  client: openClient,
});
