import { cachedByNodeCount } from 'splitbrain';
import { z } from 'zod';
import type { TransactionalOptions } from './options.js';

/** Returns the schema of the transactional store's options for this number of nodes. */
export const options = cachedByNodeCount((nodeCount): z.ZodType<TransactionalOptions> =>
  z
    .strictObject({
      isolation: z
        .enum([
          'none',
          'read-uncommitted',
          'read-committed',
          'snapshot',
          'serializable',
          'strict-serializable',
        ])
        .default('strict-serializable')
        .describe(
          'how far transactions that run at the same time are kept apart. none: each step is a transaction of its own; snapshot: they read the data of one moment, and the first to commit wins; strict-serializable: also followers show all that was committed before',
        ),
      conflicts: z
        .enum(['locks', 'validation'])
        .default('locks')
        .describe(
          'how transactions become serializable. locks: what they read and change is locked until they end; validation: they are refused if what they read has changed when they commit',
        ),
      reads: z
        .enum(['leader', 'followers'])
        .default('leader')
        .describe('where transactions run that only read. followers: at the client’s node, on its own copy'),
      partitions: z
        .int()
        .min(1)
        .max(nodeCount)
        .default(1)
        .describe('number of partitions of the data, each led by a node of its own'),
      leaders: z
        .enum(['one', 'all'])
        .default('one')
        .describe(
          'nodes that run transactions. all: each node those of its clients, on all data; of conflicting changes the latest stays, row by row',
        ),
      pauseMs: z
        .number()
        .min(0)
        .default(2)
        .describe('mean pause between two steps of a transaction, in milliseconds'),
      pullMs: z
        .number()
        .min(1)
        .default(20)
        .describe('mean time between two requests of a follower for new commits, in milliseconds'),
      requestTimeoutMs: z
        .number()
        .min(1)
        .default(300)
        .describe(
          'time after which a transaction gives up on a leader that does not answer, in milliseconds',
        ),
    })
    .refine(({ leaders, partitions }) => leaders === 'one' || partitions === 1, {
      message: 'leaders=all needs partitions=1: each leader has all data',
      path: ['partitions'],
    })
    .refine(({ leaders, reads }) => leaders === 'one' || reads === 'leader', {
      message: 'leaders=all needs reads=leader: there are no followers',
      path: ['reads'],
    })
    .refine(
      ({ isolation, reads, partitions }) =>
        isolation !== 'strict-serializable' || reads === 'leader' || partitions === 1,
      {
        message:
          'isolation=strict-serializable with reads=followers needs partitions=1: a follower can ask only one leader how far it must be',
        path: ['partitions'],
      },
    ),
);
