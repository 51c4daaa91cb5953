import { z } from 'splitbrain';
import type { ReplicaContext } from '../parts/replica-context.js';
import type { MultiLeaderBug } from './bugs.js';

/** The options of the multi-leader store, with defaults applied. */
export type MultiLeaderOptions = z.output<typeof optionsSchema>;

/** The environment of a replica. Replica code imports only types from this file. */
export type Context = ReplicaContext<MultiLeaderOptions, MultiLeaderBug>;

const conflictResolutions = {
  'last-write-wins': 'the highest timestamp wins',
  'last-arrival': 'the last write to arrive wins (diverges)',
  'keep-all': 'all are kept as siblings, read returns the newest, and open returns all',
  'highest-leader': 'the write from the highest-numbered leader wins',
  merge: 'the values are concatenated in alphabetical order',
  concatenate: 'the values are concatenated in arrival order (diverges)',
  average: 'the pairwise mean, which is not associative',
  longest: 'the longest text wins, with ties broken by arrival order (diverges)',
  'three-way': 'three-way merge in timestamp order',
  'three-way-by-arrival': 'three-way merge in arrival order (can diverge)',
};

/** The schema of the options. */
export const optionsSchema = z
  .strictObject({
    topology: z
      .enum(['all-to-all', 'ring', 'star', 'tree'])
      .default('all-to-all')
      .describe(
        'replication topology. ring: each leader forwards to the next; star: the first leader is the hub; tree: a binary tree rooted at the first leader',
      ),
    followers: z
      .int()
      .min(0)
      .default(0)
      .describe('number of read-only followers of each leader, which are the next nodes in its region'),
    exchange: z
      .enum(['writes', 'states'])
      .default('writes')
      .describe(
        'unit of replication. writes: individual writes (operation-based); states: the full state, which the receiver merges (state-based)',
      ),
    delivery: z
      .enum(['causal', 'arrival'])
      .default('causal')
      .describe(
        'order in which remote writes are applied. causal: after their causal dependencies; arrival: immediately',
      ),
    tags: z
      .enum(['on', 'off'])
      .default('on')
      .describe(
        'loop prevention. on: a write is tagged with the nodes it has passed through, and is applied once; off: it circulates for up to 128 hops, and is applied every time it arrives',
      ),
    clock: z
      .enum(['hybrid', 'wall'])
      .default('hybrid')
      .describe('source of timestamps. hybrid: a hybrid logical clock; wall: the wall clock'),
    writes: z
      .enum(['anywhere', 'home', 'home-with-failover', 'unanimous'])
      .default('anywhere')
      .describe(
        'leader that accepts a write. anywhere: the client’s leader; home: a fixed home leader for each key; home-with-failover: the next leader if that one is unreachable; unanimous: the client’s leader, after all other leaders approve',
      ),
    reads: z
      .enum(['local', 'home'])
      .default('local')
      .describe('node that serves a read. local: the client’s node; home: the home leader of the key'),
    conflicts: z
      .enum(Object.keys(conflictResolutions) as (keyof typeof conflictResolutions)[])
      .default('last-write-wins')
      .describe(
        `resolution of concurrent writes to a register. ${Object.entries(conflictResolutions)
          .map(([name, summary]) => `${name}: ${summary}`)
          .join('; ')}`,
      ),
    staleSaves: z
      .enum(['accepted', 'rejected'])
      .default('accepted')
      .describe('whether a leader accepts a save if the page has changed since the client opened it'),
    sets: z
      .enum(['add-wins', 'remove-wins', 'last-write-wins', 'union'])
      .default('add-wins')
      .describe(
        'resolution of a concurrent add and remove of the same element. union: each write carries the whole set, and concurrent sets are merged by union',
      ),
    tombstoneMs: z
      .number()
      .min(0)
      .default(0)
      .describe(
        'age at which the tombstone of a removed element is purged, with sets=last-write-wins; 0: never',
      ),
    counters: z
      .enum(['totals', 'deltas'])
      .default('totals')
      .describe(
        'content of a counter write. totals: the leader’s running total, which is idempotent; deltas: the increment, which must be applied exactly once',
      ),
    texts: z
      .enum(['fugue', 'logoot', 'transformed'])
      .default('fugue')
      .describe(
        'algorithm for collaborative text. fugue: a CRDT that does not interleave concurrent insertions; logoot: a CRDT that does; transformed: operational transformation without a server (can diverge)',
      ),
    ids: z
      .enum(['interleaved', 'sequential'])
      .default('interleaved')
      .describe(
        'auto-increment ids. interleaved: each leader has a different offset; sequential: one more than the highest id that the leader knows',
      ),
    triggers: z
      .enum(['none', 'origin', 'everywhere'])
      .default('none')
      .describe(
        'leaders on which a trigger counts inserted rows. origin: the one that accepted the insert; everywhere: each one that applies it',
      ),
    retryMs: z.number().min(1).default(200).describe('maximum backoff between retransmissions to a peer'),
  })
  .refine(({ exchange, counters }) => exchange === 'writes' || counters === 'totals', {
    message: 'counters=deltas requires exchange=writes, because merging states would count increments twice',
    path: ['counters'],
  })
  .refine(({ tags, topology }) => tags === 'on' || topology === 'ring' || topology === 'all-to-all', {
    message: 'tags=off requires topology=ring or all-to-all, because writes would multiply in a star or tree',
    path: ['tags'],
  })
  .refine(({ writes, topology }) => writes !== 'unanimous' || topology === 'all-to-all', {
    message:
      'writes=unanimous requires topology=all-to-all, because every leader must acknowledge each write',
    path: ['writes'],
  })
  .refine(({ writes, followers }) => writes !== 'unanimous' || followers === 0, {
    message: 'writes=unanimous requires followers=0, because followers do not approve writes',
    path: ['writes'],
  });
