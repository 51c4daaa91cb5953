import { z } from 'zod';
import { guaranteeSchema } from '../api/checker.js';

const text = z.string();
const ns = z.number();

/** Schema of everything that one random draw of a simulation can decide. Times are nanoseconds. */
export const decisionSchema = z.discriminatedUnion('kind', [
  /** Whether and when a message arrived. */
  z.object({
    kind: z.literal('message'),
    /** `refused` and `reset` tell a client that its connection failed. */
    message: z.enum(['message', 'request', 'reply', 'refused', 'reset']),
    from: text,
    to: text,
    /** Type of the message's body. */
    type: text,
    /** `Operation.index` of the operation that it belongs to; absent if it belongs to none. */
    operation: z.number().optional(),
    /** Absent if it never arrived. */
    arrivedAt: ns.optional(),
    /** Reason why it was not received: a cut link, the network's loss, damage, or a receiver that was down. */
    lost: z.enum(['cut', 'dropped', 'damaged', 'down']).optional(),
    /** Whether the message was doubled; present if the draw decided that and not the message's own arrival. */
    again: z.boolean().optional(),
  }),
  /** How long all messages on a link take: a factor of the mean latency, for the whole run. */
  z.object({ kind: z.literal('pace'), from: text, to: text, factor: z.number() }),
  /** How long a disk needed to sync. */
  z.object({ kind: z.literal('sync'), node: text, tookNs: ns }),
  /** How much a crash left of unsynced data, or which bit of a disk was flipped. */
  z.object({ kind: z.literal('disk'), node: text }),
  /** How long a timer of a replica would run, such as that for the next election. */
  z.object({ kind: z.literal('timer'), node: text, tookNs: ns }),
  /** Another random choice of a replica. */
  z.object({ kind: z.literal('choice'), node: text }),
]);

/** The effect of one random draw of a simulation. */
export type Decision = z.infer<typeof decisionSchema>;

const count = z.int().nonnegative();
const frequencySchema = z.object({ failed: count, of: count.positive() });

/** Schema of `explanation.json` in a run's folder: how likely its failure was from each moment on. Times are nanoseconds. */
export const explanationSchema = z.object({
  version: z.literal(1),
  /** The rolling hash over all events of the run that is explained. */
  eventHash: z.string(),
  failure: z.object({ guarantee: guaranteeSchema, kind: z.string() }),
  /** Time by which futures had to fail to be counted; absent if they ran to the end. */
  until: z.number().optional(),
  /** Number of futures that were run. */
  futures: count,
  /** How many futures of a moment failed in the same way, in the order of time. The last one is the end of the run. */
  curve: z.array(frequencySchema.extend({ at: z.number() })).min(1),
  /** Moments at which the failure became much more frequent, the greatest step first. */
  steps: z.array(
    z.object({
      at: z.number(),
      before: frequencySchema,
      after: frequencySchema,
      decision: decisionSchema,
    }),
  ),
  /** Reason why the search ended early; absent if it did not. */
  cutOffBy: z.enum(['time', 'interrupt']).optional(),
});

/** How likely the failure of a run was from each moment on, and what made it likely. */
export type Explanation = z.infer<typeof explanationSchema>;
