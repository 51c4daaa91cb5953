// A NATS cluster with a JetStream key-value bucket. `client.ts` maps operations to the driver and classifies its
// errors. The findings are in docs/databases/nats.md.

import { defineTarget, exemptFromPowerLoss, server, whereCheckable, z } from 'splitbrain';
import { claim, dockerImage, nodeIndex } from '../database.js';
import { connect, isReplicated, openClient } from './client.js';

/** The replication factor that the NATS documentation recommends. */
const MAX_REPLICAS = 3;
/** Delay between the starts of two nodes. If they dial each other simultaneously, each may close a different route. */
const START_STAGGER_S = 0.25;

/** NATS from Debian, with one JetStream key-value bucket. */
export const nats = defineTarget({
  name: 'nats',
  summary: 'NATS 2.10: a JetStream key-value bucket, read from any replica or from the leader',
  options: z.strictObject({
    reads: z
      .enum(['direct', 'leader'])
      .default('direct')
      .describe(
        'who serves reads. direct: any replica (allow_direct, the default for buckets); leader: the stream leader',
      ),
    sync: z
      .enum(['periodic', 'always'])
      .default('periodic')
      .describe("sync_interval: fsync every two minutes (NATS's default), or before acknowledging a write"),
  }),
  operations: ['read', 'write'],
  // Reads may be stale in either mode ("Consistency guarantees" in ADR-8, "JetStream based Key-Value Stores").
  claims: whereCheckable(() => [
    claim('durability', 'a write is acknowledged after a majority of replicas has it'),
  ]),
  exemptions: ({ sync }) =>
    sync === 'always' ? [] : [exemptFromPowerLoss('NATS fsyncs only every two minutes (sync_interval)')],
  defaults: { nodes: 3 },
  nodes: server({
    ...dockerImage('nats'),
    ports: ['client', 'cluster'],
    command: ({ id, dir, host, port, ports, nodes }) => [
      ...['sh', '-c', 'sleep "$0" && exec "$@"', nodeIndex({ id, nodes }) * START_STAGGER_S],
      ...['nats-server', '--config', 'server.conf', '--name', id, '--addr', host, '--port', port],
      ...['--jetstream', '--store_dir', dir],
      ...['--cluster_name', 'splitbrain', '--cluster', `nats://${host}:${ports['cluster']}`],
      ...['--routes', nodes.map((node) => `nats://${node.host}:${node.ports['cluster']}`).join()],
    ],
    env: ({ options: { sync } }) => ({ SYNC_INTERVAL: sync === 'always' ? 'always' : '2m' }),
    joined: ({ nodes, options: { reads }, ...address }) =>
      connect(address).use((driver) =>
        isReplicated(driver, Math.min(MAX_REPLICAS, nodes.length), reads === 'direct'),
      ),
    driver: '@nats-io/transport-node',
  }),
  client: openClient,
});
