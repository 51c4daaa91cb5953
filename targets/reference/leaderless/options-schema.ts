import { z } from 'zod';
import { majorityOf } from '../parts/cluster.js';
import { copiesOn, type LeaderlessOptions } from './options.js';

/** Returns the schema of the leaderless store's options for this number of nodes. */
export function optionsFor(n: number): z.ZodType<LeaderlessOptions> {
  const quorum = z.int().min(0).max(n).default(0);
  const milliseconds = z.number().min(0).default(0);
  return z
    .strictObject({
      replicationFactor: z
        .int()
        .min(0)
        .max(n)
        .default(0)
        .describe(
          'number of replicas of each key, which a ring of hashes chooses among the nodes; 0: every node has every key',
        ),
      w: quorum.describe(
        'number of replicas that must have synced a write before it is acknowledged; 0: a majority of the replicationFactor',
      ),
      r: quorum.describe(
        'number of replicas that must answer a read, and a write that asks for the newest version; 0: a majority of the replicationFactor',
      ),
      quorums: z
        .enum(['all', 'local', 'each'])
        .default('all')
        .describe(
          'replicas that count. all: wherever they are; local: those in the place of the coordinator, and the others get writes later; each: w in every place for writes, and r in the coordinator’s for reads',
        ),
      handoff: z
        .enum(['none', 'hints', 'sloppy-quorum'])
        .default('none')
        .describe(
          'what is done for replicas that do not answer. hints: the coordinator keeps the write and delivers it later; quorum: other nodes take their place, count in quorums, and deliver it later (sloppy quorum)',
        ),
      hintTtlMs: milliseconds.describe(
        'time after which a write that was kept for another node is thrown away; 0 for never',
      ),
      antiEntropyMs: milliseconds.describe(
        'pause after which a replica compares its keys with another one, by a Merkle tree; 0 for never',
      ),
      antiEntropyKeys: z
        .int()
        .min(1)
        .default(100)
        .describe('maximum number of keys that two replicas send each other in such a comparison'),
      coordinator: z
        .enum(['node', 'client'])
        .default('node')
        .describe(
          'who asks the replicas. node: the node that the client has chosen; client: the client itself, which needs no particular node',
        ),
      order: z
        .enum(['counter', 'last-write-wins'])
        .default('counter')
        .describe(
          'order of versions. counter: a counter that is one above the highest of a quorum, so that writes need r replicas too; last-write-wins: the wall clock of the coordinator',
        ),
      repair: z
        .enum(['write-back', 'responders', 'async', 'none'])
        .default('write-back')
        .describe(
          'repair of replicas that a read found to be behind. write-back: a quorum gets the newest version before the read is answered, so that reads need w replicas too; responders: only the replicas that answered get it; async: after the read is answered; none: no repair',
        ),
      snapshot: z
        .enum(['double-collect', 'single-collect'])
        .default('double-collect')
        .describe(
          'reads of several keys. double-collect: repeated until two of them agree; single-collect: one read of each key',
        ),
      versions: z
        .enum(['dotted', 'single-vector', 'counter', 'client-ids'])
        .default('dotted')
        .describe(
          'what tells which versions of a page a save replaces. dotted: a version vector, and for each version its own write; whole: one version vector for all of them; numbers: a number for each key; clients: a version vector with numbers of clients, which count from 1 when they connect',
        ),
      context: z
        .enum(['sent', 'omitted'])
        .default('sent')
        .describe('whether clients say, when they save a page, which versions they have seen'),
      carts: z
        .enum(['observed-remove', 'union', 'tombstones'])
        .default('observed-remove')
        .describe(
          'who merges carts. observed: the store, which takes out what its replica has seen; union: clients join all versions; tombstones: the same, but they leave a mark for what they take out',
        ),
      tombstoneMs: milliseconds.describe(
        'time after which a replica forgets that a record was deleted; 0 for never',
      ),
      spares: z
        .int()
        .min(0)
        .max(n - 1)
        .default(0)
        .describe('number of nodes, counted from the last, that are not members until an operator adds them'),
      join: z
        .enum(['bootstrap', 'immediate'])
        .default('bootstrap')
        .describe(
          'change of the members by an operator. copy: one node after the other, each of which first replicationFactor the data of a read quorum, and only as many as keep quorums overlapping; at-once: all at once, as each node hears of it',
        ),
      phaseTimeoutMs: z
        .number()
        .positive()
        .default(300)
        .describe('time, in milliseconds, that a coordinator waits for a quorum'),
    })
    .superRefine(({ w, r, quorums, handoff, coordinator, spares, ...given }, context) => {
      const replicationFactor = copiesOn(given, n);
      const refuse = (path: string, message: string): void =>
        context.addIssue({ code: 'custom', path: [path], message });
      if (w > replicationFactor)
        refuse('w', `w is ${w}, but there are only ${replicationFactor} copies of each key`);
      if (r > replicationFactor)
        refuse('r', `r is ${r}, but there are only ${replicationFactor} copies of each key`);
      if (quorums !== 'all' && (w === 0 || r === 0)) {
        const [one, count] = w === 0 ? ['w', 'store a write'] : ['r', 'answer a read'];
        refuse(one, `with quorums=${quorums}, name the number of replicas in a place that must ${count}`);
      }
      if (quorums !== 'all' && handoff === 'sloppy-quorum') {
        refuse('handoff', `handoff=sloppy-quorum needs quorums=all: other nodes stand in wherever they are`);
      }
      if (coordinator === 'client' && handoff === 'hints') {
        refuse('handoff', 'a client keeps nothing for others: handoff=hints needs coordinator=node');
      }
      if (spares > 0 && replicationFactor < n) {
        refuse('spares', 'spares need a copy of each key on every node: leave out replicationFactor');
      }
      if (spares > 0 && coordinator === 'client') {
        refuse('coordinator', 'clients do not hear of new members: coordinator=client needs spares=0');
      }
    })
    .transform((given) => ({
      ...given,
      w: given.w || majorityOf(copiesOn(given, n)),
      r: given.r || majorityOf(copiesOn(given, n)),
    }));
}
