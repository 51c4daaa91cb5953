import { z } from 'zod';
import { failureSchema } from './failure.js';

const count = z.number().nonnegative();

/** Schema of a seed's report, a line of a campaign's journal. */
export const seedReportSchema = z.looseObject({
  number: z.int().nonnegative(),
  cell: z.string(),
  seed: z.string(),
  valid: z.union([z.boolean(), z.literal('unknown')]),
  canary: z.literal(true).optional(),
  failures: z.array(failureSchema),
  crash: z.string().optional(),
  otherCrashes: z.array(z.string()).optional(),
  whyUnknown: z.string().optional(),
  evidence: z.record(z.string(), z.looseObject({ met: count, needed: count })),
  operations: count,
  simulatedMs: count,
  wallMs: count,
  faults: z.record(z.string(), count),
  probes: z.record(z.string(), count),
});
