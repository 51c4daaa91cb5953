// The result of a causality analysis (`splitbrain explain`), as it is stored with a run.

import { z } from 'zod';
import { guaranteeSchema } from '../api/checker.js';

const text = z.string();
const ns = z.number();

/** Schema of what one random draw of a simulation can decide. Times are in nanoseconds. */
const decisionSchema = z.discriminatedUnion('kind', [
  /** Whether and when a message arrived. */
  z.object({
    kind: z.literal('message'),
    /** `refused` and `reset` notify a client that its connection failed. */
    message: z.enum(['message', 'request', 'reply', 'refused', 'reset']),
    from: text,
    to: text,
    /** Type of the message's body. */
    type: text,
    /** The `Operation.index` of the operation that it belongs to, if any. */
    operation: z.number().optional(),
    /** Absent if it never arrived. */
    arrivedAt: ns.optional(),
    /** Why it was not received: a partition, random loss, corruption, a connection reset, or a receiver that was down. */
    lost: z.enum(['cut', 'dropped', 'damaged', 'reset', 'down']).optional(),
    /** Whether the message was duplicated. Present only if that is what the draw decided. */
    again: z.boolean().optional(),
  }),
  /** The latency of a link for the whole run, as a multiple of the mean. */
  z.object({ kind: z.literal('pace'), from: text, to: text, factor: z.number() }),
  /** The duration of an fsync. */
  z.object({ kind: z.literal('sync'), node: text, tookNs: ns }),
  /** How much unsynced data survived a crash, or which bit was flipped. */
  z.object({ kind: z.literal('disk'), node: text }),
  /** The duration of a replica's timer, such as an election timeout. */
  z.object({ kind: z.literal('timer'), node: text, tookNs: ns }),
  /** Any other random choice of a replica. */
  z.object({ kind: z.literal('choice'), node: text }),
]);

/** The effect of one random draw of a simulation. */
export type Decision = z.infer<typeof decisionSchema>;

const count = z.int().nonnegative();
const frequencySchema = z.object({ failed: count, of: count.positive() });

/** Schema of `explanation.json` in a run directory. Times are in nanoseconds. */
export const explanationSchema = z.object({
  version: z.literal(1),
  /** The rolling hash of all events of the explained run. */
  eventHash: z.string(),
  failure: z.object({ guarantee: guaranteeSchema, kind: z.string() }),
  /** The time by which forks had to fail in order to count; absent if they ran to the end. */
  until: z.number().optional(),
  /** Total number of forks. */
  forks: count,
  /** The failure rate at each fork point, in time order. The last point is the end of the run. */
  curve: z.array(frequencySchema.extend({ at: z.number() })).min(1),
  /** The moments at which the failure became much more likely, largest step first. */
  steps: z.array(
    z.object({
      at: z.number(),
      before: frequencySchema,
      after: frequencySchema,
      decision: decisionSchema,
    }),
  ),
  /** Why the search stopped early, if it did. */
  stoppedBy: z.enum(['time', 'interrupt']).optional(),
});

/** How the probability of a run's failure rose over time, and what caused each rise. */
export type Explanation = z.infer<typeof explanationSchema>;
