import { createConnection } from 'node:net';
import { text } from 'node:stream/consumers';
import {
  type Claim,
  defineTarget,
  type FindLeader,
  server,
  type ServerContext,
  whereCheckable,
  z,
} from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import { withTimeout } from '../connection.js';
import { claim, dockerImage, nodeIndex } from '../database.js';
import { connect, openClient, sync } from './client.js';

const options = z.strictObject({
  reads: z
    .enum(['plain', 'sync', 'write'])
    .default('plain')
    .describe(
      'request that precedes each read. plain: none; sync: the server catches up with the leader; write: a quorum operation',
    ),
});

/**
 * Follows "Consistency Guarantees" in "ZooKeeper Internals" (3.9). `sync` adds no guarantee: it is not a quorum operation,
 * so a deposed leader may serve it.
 */
function claims({ reads }: z.output<typeof options>, nodeCount: number): readonly Claim[] {
  const claimed = [
    claim('durability', 'an applied update persists until a client overwrites it'),
    claim('integrity', 'updates succeed or fail, with no partial results'),
    claim(
      'sequential-consistency',
      "all servers apply updates in the same order, and a client's view never moves backward",
    ),
  ];
  if (nodeCount > 1) claimed.push(claim('convergence', 'all servers apply the same updates'));
  if (reads === 'write')
    claimed.push(
      claim('linearizability', 'writes are linearizable, and each read follows a write by the same client'),
    );
  return withImplied(claimed);
}

const SYNC_TIMEOUT_MS = 1_000;

/** A server accepts sessions only while it is part of a quorum. */
async function hasJoined(node: ServerContext): Promise<boolean> {
  await connect(node).use((session) => withTimeout(SYNC_TIMEOUT_MS, sync(session), 'No response to sync'));
  return true;
}

/** Sends `srvr`, the only four-letter command that is enabled by default. */
const isLeader: FindLeader<ServerContext> = async ({ host, port }, { signal }) => {
  const socket = createConnection({ host, port, signal });
  socket.write('srvr');
  return /^Mode: (leader|standalone)$/m.test(await text(socket));
};

/** A ZooKeeper ensemble from Debian. */
export const zookeeper = defineTarget({
  name: 'zookeeper',
  summary: 'ZooKeeper 3.9: registers that any server reads, optionally after a sync or a write',
  options,
  claims: whereCheckable(claims),
  // Leader election takes seconds. With all kinds of faults, there would rarely be a leader.
  defaults: { nodes: 3, faults: ['partition', 'kill'] },
  nodes: server({
    ...dockerImage('zookeeper'),
    // The quorum port is not listed under `ports`, because only the leader listens on it.
    command: ({ id, dir, port, nodes }) => [
      ...['sh', 'start-node', dir, port, nodeIndex({ id, nodes }) + 1],
      ...nodes.map(({ host }) => host),
    ],
    joined: hasJoined,
    leader: isLeader,
  }),
  client: openClient,
});
