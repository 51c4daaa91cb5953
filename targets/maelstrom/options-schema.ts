import { topologyNames } from 'splitbrain';
import { z } from 'zod';

const chance = z.number().min(0).max(1);

/** Schema of the options of the target `maelstrom`. */
export const optionsSchema = z.strictObject({
  bin: z
    .string({ error: 'expected the command that starts a node, such as --bin "python3 node.py"' })
    .min(1)
    .describe('command that starts a node, with its arguments quoted as in a shell (--bin)'),
  topology: z
    .enum(topologyNames)
    .default('grid')
    .describe('arrangement of the nodes in the workload broadcast (--topology)'),
  latency: z
    .number()
    .nonnegative()
    .nullable()
    .default(null)
    .describe('latency of each message, in milliseconds; null: drawn for each message'),
  loss: chance.default(0).describe('share of the messages between nodes that are lost'),
  duplication: chance.default(0).describe('share of the messages between nodes that arrive twice'),
});

/** The options of the target `maelstrom`, with all defaults filled in. */
export type MaelstromOptions = z.infer<typeof optionsSchema>;
