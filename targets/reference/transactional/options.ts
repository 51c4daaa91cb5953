import { z } from 'splitbrain';
import type { ReplicaContext } from '../parts/replica-context.js';
import type { TransactionalBug } from './bugs.js';

/** The options of the transactional store, with defaults applied. */
export type TransactionalOptions = z.output<ReturnType<typeof optionsFor>>;

/** The environment of a replica. Replica code imports only types from this file. */
export type Context = ReplicaContext<TransactionalOptions, TransactionalBug>;

/** Returns the schema of the options for a cluster of this size. */
export const optionsFor = (nodeCount: number) =>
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
          'isolation level. none: each step commits separately (autocommit); snapshot: MVCC reads, and the first committer wins; strict-serializable: serializable, and follower reads also see all earlier commits',
        ),
      conflicts: z
        .enum(['locks', 'validation'])
        .default('locks')
        .describe(
          'concurrency control at the serializable levels. locks: strict two-phase locking; validation: optimistic, aborting at commit if the read set has changed',
        ),
      reads: z
        .enum(['leader', 'followers'])
        .default('leader')
        .describe('where read-only transactions run. followers: on the read replica at the client’s node'),
      partitions: z
        .int()
        .min(1)
        .max(nodeCount)
        .default(1)
        .describe(
          'number of partitions, each led by a different node; transactions span them with two-phase commit',
        ),
      leaders: z
        .enum(['one', 'all'])
        .default('one')
        .describe(
          'nodes that run transactions. all: each node runs those of its clients on a full copy, and conflicts are resolved per row by last write wins',
        ),
      pauseMs: z.number().min(0).default(2).describe('mean delay before each step of a transaction'),
      pullMs: z.number().min(1).default(20).describe('mean interval at which followers poll for new commits'),
      requestTimeoutMs: z
        .number()
        .min(1)
        .default(300)
        .describe('time after which a transaction aborts if a partition does not respond'),
    })
    .refine(({ leaders, partitions }) => leaders === 'one' || partitions === 1, {
      message: 'leaders=all requires partitions=1, because each leader has all the data',
      path: ['partitions'],
    })
    .refine(({ leaders, reads }) => leaders === 'one' || reads === 'leader', {
      message: 'leaders=all requires reads=leader, because there are no followers',
      path: ['reads'],
    })
    .refine(
      ({ isolation, reads, partitions }) =>
        isolation !== 'strict-serializable' || reads === 'leader' || partitions === 1,
      {
        message:
          'isolation=strict-serializable with reads=followers requires partitions=1, because a follower gets its read index from a single leader',
        path: ['partitions'],
      },
    );
