import { z } from 'zod';
import { guaranteeSchema } from '../../api/checker.js';
import { decisionSchema } from './decision.js';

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
