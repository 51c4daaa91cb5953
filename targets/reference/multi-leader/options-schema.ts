import { z } from 'zod';
import { type ConflictRuleName, conflictRules } from './objects/conflict-rules.js';
import type { MultiLeaderOptions } from './options.js';

const ruleNames = Object.keys(conflictRules) as [ConflictRuleName, ...ConflictRuleName[]];

/** Schema of the multi-leader store's options. */
export const options: z.ZodType<MultiLeaderOptions> = z
  .strictObject({
    topology: z
      .enum(['all-to-all', 'ring', 'star', 'tree'])
      .default('all-to-all')
      .describe(
        'paths on which writes travel between leaders. circle: from each to the next; star: through the first; tree: between a leader and up to two below it',
      ),
    followers: z
      .int()
      .min(0)
      .default(0)
      .describe(
        'number of followers of each leader: the nodes after it in the same place, which take no writes',
      ),
    exchange: z
      .enum(['writes', 'states'])
      .default('writes')
      .describe(
        'what leaders send each other. writes: each write, once; states: everything that they hold, which the other joins with its own',
      ),
    delivery: z
      .enum(['causal', 'arrival'])
      .default('causal')
      .describe(
        'order in which writes of other leaders are applied. causal: a write waits for all that its leader had seen; arrival: as they come',
      ),
    tags: z
      .enum(['on', 'off'])
      .default('on')
      .describe(
        'on: a write names the nodes that it has passed, returns to none of them, and counts once; off: it goes round and round, 128 times at most, and counts whenever it comes',
      ),
    clock: z
      .enum(['hybrid', 'wall'])
      .default('hybrid')
      .describe(
        'clock that gives writes their times. hybrid: the wall clock, but later than all that the leader has seen; wall: the wall clock alone',
      ),
    writes: z
      .enum(['anywhere', 'home', 'home-with-failover', 'unanimous'])
      .default('anywhere')
      .describe(
        'leader that takes a write. anywhere: the client’s own; home: always the same one for a key; home-with-failover: another one while that cannot be reached; agreed: the client’s own, once all others have agreed',
      ),
    reads: z
      .enum(['local', 'home'])
      .default('local')
      .describe('where clients read. near: at their own node; home: at the leader that is home to the key'),
    conflicts: z
      .enum(['last-write-wins', 'last-arrival', ...ruleNames])
      .default('last-write-wins')
      .describe(
        `what a register holds after writes that did not know of each other. last-write-wins: the one with the latest time; last-arrival: whatever came last, which differs between leaders; ${ruleNames.map((name) => `${name}: ${conflictRules[name].summary}`).join('; ')}`,
      ),
    staleSaves: z
      .enum(['accepted', 'rejected'])
      .default('accepted')
      .describe('whether a leader takes a save although somebody else has saved since its client opened'),
    sets: z
      .enum(['add-wins', 'remove-wins', 'last-write-wins', 'union'])
      .default('add-wins')
      .describe(
        'what becomes of an element that is added and removed at the same time. union: each write carries the whole set, and they are joined',
      ),
    tombstoneMs: z
      .number()
      .min(0)
      .default(0)
      .describe('with sets=last-write-wins: time after which a removal is forgotten; 0 for never'),
    counters: z
      .enum(['totals', 'deltas'])
      .default('totals')
      .describe(
        'what a write of a counter carries: the total of its leader, which may come twice, or the addition, which may not',
      ),
    texts: z
      .enum(['fugue', 'logoot', 'transformed'])
      .default('fugue')
      .describe(
        'how typed letters find their place. fugue: what is typed together stays together; logoot: letters typed at one place are mixed; transformed: by positions, which each leader transforms by itself, so that leaders may differ',
      ),
    ids: z
      .enum(['interleaved', 'sequential'])
      .default('interleaved')
      .describe(
        'ids of new rows. steps: each leader has numbers of its own; next: the next one after all that it knows',
      ),
    triggers: z
      .enum(['none', 'origin', 'everywhere'])
      .default('none')
      .describe(
        'where a trigger counts each inserted row. origin: at the leader that took it; everywhere: at each leader that it reaches',
      ),
    retryMs: z
      .number()
      .min(1)
      .default(200)
      .describe('maximum pause between two attempts to reach another leader, in milliseconds'),
  })
  .refine(({ exchange, counters }) => exchange === 'writes' || counters === 'totals', {
    message: 'counters=deltas needs exchange=writes: joined states would count additions twice',
    path: ['counters'],
  })
  .refine(({ tags, topology }) => tags === 'on' || topology === 'ring' || topology === 'all-to-all', {
    message:
      'tags=off needs topology=ring or all-to-all: in a star or a tree each write would become more at every turn',
    path: ['tags'],
  })
  .refine(({ writes, topology }) => writes !== 'unanimous' || topology === 'all-to-all', {
    message:
      'writes=unanimous needs topology=all-to-all: a leader must hear of every other that it has a write',
    path: ['writes'],
  })
  .refine(({ writes, followers }) => writes !== 'unanimous' || followers === 0, {
    message: 'writes=unanimous needs followers=0: followers take no part in the agreement',
    path: ['writes'],
  });
