import { z } from 'zod';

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
