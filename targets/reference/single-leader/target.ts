import { cachedByNodeCount, type ReplicatedTarget, whereCheckable } from 'splitbrain';
import { bugs } from './bugs.js';
import { claims } from './claims.js';
import { connect, operations } from './client.js';
import { optionsFor } from './options-schema.js';
import { quorumSize, type SingleLeaderOptions } from './options.js';
import { presets } from './presets.js';
import { start } from './server.js';
import { settling } from './settling.js';

/**
 * A store with one leader, which orders all writes in a log; followers apply them in the same order. How many copies a
 * write needs, how a leader is elected and where clients read are options. The defaults are a consensus-grade
 * configuration.
 */
export const singleLeader: ReplicatedTarget<SingleLeaderOptions> = {
  name: 'single-leader',
  summary: 'one leader orders the writes, followers apply its log; linearizable by default',
  options: cachedByNodeCount((n) =>
    optionsFor(n)
      .refine(
        ({ acks, consumers, partitions }) => acks <= n - consumers && (consumers === 0 || partitions === 1),
        {
          path: ['consumers'],
          error: `consumers hold no copies, and take changes from one log: copies and consumers are at most ${n} together, and partitions is 1`,
        },
      )
      .refine(
        ({ spares, consumers, partitions, topology }) =>
          spares === 0 || (spares + consumers < n && partitions === 1 && topology === 'star'),
        {
          path: ['spares'],
          error: `spares are added to one log that the leader sends to all: of ${n} nodes one at least is neither spare nor consumer, partitions is 1, and topology is star`,
        },
      ),
  ),
  timeouts: ['electionTimeoutMs', 'demoteMs', 'leaseMs', 'waitMs', 'maxLagMs'],
  swarmOptions: {
    electionTimeoutMs: [40, 80, 150],
    demoteMs: [150, 2_000],
    snapshotEvery: [2, 8],
    retain: [0, 4],
  },
  operations,
  bugs,
  probes: [
    'a leader after the first is elected',
    'a leader steps down',
    'a leader of an older term is refused',
    'a follower lacks earlier entries',
    'a follower takes entries back',
    'a write outlives its leader',
    'a write is acknowledged by the leader alone',
    'a leader cannot answer a read yet, or was replaced',
    'a read waits for what its session saw',
    'a follower refuses pages of another storage format',
    'a consumer begins again from a snapshot',
    'a replica is too far behind for a read',
    'an incomplete record is cut off after a crash',
    'a silent node is left out of the chain',
    'a node joins the end of the chain',
    'a resource refuses an old fencing token',
    'the end of a chain lacks entries that clients may have seen',
    'the members change',
    'a leader removes itself',
    'a learner needs a snapshot',
    'a change of members is taken back',
    'a follower shows an entry before an earlier one',
  ],
  adminCommands: ['promote', 'members', 'damage'],
  presets,
  claims: whereCheckable(claims),
  convergenceBound: settling,
  quorumSize,
  start,
  module: new URL('./server.js', import.meta.url),
  connect,
};
