import { z } from 'zod';
import type { ParameterValues } from '../../api/checker.js';
import { parameters } from './registry.js';

/**
 * Version of `verdict.json` that the schema describes. Within a version fields are added, but never removed or changed.
 */
export const VERDICT_VERSION = 1;

const count = z.int().nonnegative();
const ms = z.number().nonnegative();
const share = z.number().min(0).max(1);
const name = z.string().regex(/^[a-z0-9-]+$/);
const guarantee = name.describe(
  'A guarantee, such as read-your-writes; later versions of splitbrain know more.',
);
const index = z.int().nonnegative().describe('Operation.index: the line of its invocation in history.jsonl.');
const facts = z.record(z.string(), z.unknown());
const holds = z.union([z.boolean(), z.literal('unknown')]);

const anomaly = z.object({
  kind: name.describe('What kind of contradiction it is, such as stale-read; later versions know more.'),
  guarantee,
  key: z.string().optional(),
  operations: z
    .array(index)
    .describe('The operations that prove it, in the order in which the story is told.'),
  relations: z
    .array(
      z.object({
        from: index,
        to: index,
        reason: z.enum(['session order', 'wr', 'real time', 'rw', 'same read', 'ww']),
      }),
    )
    .describe('The argument step by step: why one operation is tied to another.'),
  versionOrder: z
    .enum(['real time', 'session order', 'causality', 'replicas'])
    .optional()
    .describe('Where the order of versions comes from that the argument rests on.'),
  facts: facts.describe('Further figures, such as staleForMs.'),
  headline: z.string().optional(),
  text: z
    .string()
    .optional()
    .describe("What happened, in words; present where a project's own checker found it."),
});

const claim = z.object({
  guarantee,
  because: z.string().describe('The argument, in a sentence: which options make it so.'),
  required: z
    .literal(true)
    .optional()
    .describe('The target does not claim it in this run: whoever ran it requires it (--require).'),
  mappedFrom: z
    .array(name)
    .optional()
    .describe('Names that are checked as this guarantee, their counterpart for the data type.'),
  ...(Object.fromEntries(parameters.map(({ name, schema }) => [name, schema.optional()])) as {
    [name in keyof ParameterValues]-?: z.ZodOptional<z.ZodType<ParameterValues[name] & {}>>;
  }),
});

const result = z.object({
  guarantee,
  meaning: z.string().optional().describe("Meaning of a project's own guarantee, in a sentence."),
  holds,
  title: z.string().optional(),
  implies: z.array(guarantee).optional(),
  reason: z
    .looseObject({ kind: z.enum(['unsupported', 'timeout', 'too-little-evidence', 'undecided']) })
    .optional(),
  anomalies: z.array(anomaly).describe('The smallest and earliest first; not all, if there are many.'),
  anomalyCount: count.describe('How many there are in all.'),
  evidence: z.object({
    checked: count.describe('How often the guarantee could have been seen to fail.'),
    what: z.string().describe('What such a chance is.'),
  }),
  facts: facts.optional(),
  why: z.string().optional().describe('Why the answer is unknown.'),
  impliedBy: guarantee.optional().describe('From whose answer this one follows.'),
  claim: claim.optional().describe('Present when the target promised it, or when it was asked for.'),
});

const bounds = z.object({ atLeast: count, atMost: count });

const staleness = z.object({
  k: bounds,
  deltaMs: ms,
  gammaMs: ms,
  keys: z.array(z.object({ key: z.string().optional(), k: bounds, deltaMs: ms, gammaMs: ms })),
  staleKeys: count,
  impossibleReads: count,
  reads: count,
  stale: count,
  missed: z.array(z.object({ from: count, to: count, reads: count })),
  visibility: z.array(z.object({ fromMs: ms, toMs: ms, meanMs: ms, reads: count, stale: count })),
  staleForMs: z.object({ p50: ms, p90: ms, p99: ms, max: ms }).optional(),
  prediction: z
    .object({
      n: count,
      w: count,
      r: count,
      missAtLeast: z.array(share),
      staleShares: z.array(share),
    })
    .optional(),
});

const evidence = z.object({
  planned: count.optional().describe('Operations in the plan.'),
  executed: count.describe('Operations of the workload that were invoked.'),
  succeeded: count,
  kinds: z.array(z.object({ f: z.string(), executed: count, succeeded: count, unserved: count })),
  duringFaults: count.optional().describe('Operations that succeeded while a fault lasted.'),
  workloadMs: ms,
  finalOutageMs: ms.describe('Time from the last success to the last invocation of the workload.'),
  finalReads: z.object({ attempted: count, completed: count, failedOn: z.array(z.string()) }),
  recoveryProbes: z
    .array(z.object({ f: z.string(), node: z.string().optional(), attempts: count, served: z.boolean() }))
    .optional()
    .describe('Retries, after the final reads, of kinds of operations that had stopped working.'),
});

/** Schema of `verdict.json`, on which other programs may rely. docs/verdicts.md explains it. */
export const verdictSchema = z
  .object({
    version: z.literal(VERDICT_VERSION),
    valid: holds.describe(
      'false: a promise was broken. unknown: one could not be judged, or evidence is thin.',
    ),
    reasons: z.array(z.string()).describe('Why it is not true, a sentence each.'),
    causes: z
      .array(
        z.looseObject({
          kind: name.describe('Such as violation, crash, unsupported or timeout; later versions know more.'),
          valid: z
            .union([z.literal(false), z.literal('unknown')])
            .describe('The verdict that this cause alone gives.'),
          text: z.string(),
          guarantee: guarantee.optional(),
        }),
      )
      .optional()
      .describe('The reasons as tagged data, in the same order. Further fields depend on the kind.'),
    results: z.array(result),
    dataType: z
      .object({ name, title: z.string() })
      .optional()
      .describe('What a history from elsewhere was taken to be about.'),
    sourcePositions: z
      .record(z.string(), z.object({ line: count, index: z.number().optional() }))
      .optional()
      .describe('Line and own index, in the file, of the operations that anomalies name, by their index.'),
    asked: z.boolean().optional().describe('The guarantees were only asked for: nobody promised them.'),
    suspended: z
      .array(z.object({ fault: z.string(), guarantees: z.array(guarantee), because: z.string() }))
      .optional()
      .describe('What the target promises, but not under the faults of this run.'),
    unchecked: z
      .array(guarantee)
      .optional()
      .describe('Claims of the target that this run could not check, and did not have to.'),
    lattice: z
      .object({ strongestHeld: z.array(guarantee), weakestBroken: z.array(guarantee) })
      .optional()
      .describe('The strongest guarantees that hold, and the weakest that are violated.'),
    staleness: staleness.optional().describe('How stale reads were; for histories of registers.'),
    operations: z.object({ ok: count, fail: count, info: count }),
    evidence: evidence.optional().describe('What the run did, on which a pass rests.'),
    faults: z.array(
      z.object({
        kind: z.string(),
        injected: count,
        operations: count,
        failed: z
          .object({ count, why: z.string() })
          .optional()
          .describe('Attempts to inject or to heal it that failed, and the first error.'),
      }),
    ),
  })
  .meta({ title: 'Verdict of a run of splitbrain' });

/** Returns the schema as a JSON Schema, for programs in other languages: `verdict.schema.json` in the package. */
export function verdictJsonSchema(): object {
  return z.toJSONSchema(verdictSchema, { io: 'input', target: 'draft-2020-12' });
}
