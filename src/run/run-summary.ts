// `summary.json` contains what listings of the store show about a run, so that they need not parse its other files.

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Target } from '../api/target.js';

const nameSchema = z.union([z.string(), z.number().transform(String)]);
const countSchema = z.number().catch(0);

const outcomeSchema = z.object({
  valid: z.union([z.boolean(), z.literal('unknown')]),
  /** The kinds of anomalies that violated a claim. */
  broken: z.array(z.string()),
  /** The kinds of anomalies that violated no claim. */
  allowed: z.array(z.string()),
  operations: z.object({ ok: z.number(), fail: z.number(), info: z.number() }),
  /** The kinds of faults that were injected. */
  faults: z.array(z.string()),
});

/** The schema of `summary.json`. */
export const summarySchema = z.object({
  version: z.literal(1),
  target: z.string(),
  workload: z.string(),
  seed: z.string(),
  nodes: z.number(),
  options: z.record(z.string(), z.unknown()),
  /** The options that differ from the target's defaults, or all of them if the target is unknown. */
  nonDefaultOptions: z.array(z.string()),
  bugs: z.array(z.string()),
  cluster: z.string(),
  /** The start time, in ISO 8601. */
  startedAt: z.string().optional(),
  wallMs: z.number().optional(),
  /** Absent if the run has not been checked. */
  verdict: outcomeSchema.optional(),
});

/** The summary of a run. */
export type Summary = z.infer<typeof summarySchema>;

const planSchema = z.object({
  target: nameSchema.catch('?'),
  workload: nameSchema.catch('?'),
  seed: nameSchema.catch('?'),
  nodes: z.array(z.unknown()).catch([]),
  options: z.record(z.string(), z.unknown()).catch({}),
  bugs: z.array(z.string()).catch([]),
});

const environmentSchema = z.object({
  cluster: z.string().catch('unknown'),
  startedAt: z.iso.datetime().optional().catch(undefined),
  wallMs: z.number().optional().catch(undefined),
});

const kindSchema = z.object({ kind: nameSchema.catch('?') });

const verdictSchema = z.object({
  valid: outcomeSchema.shape.valid,
  results: z
    .array(z.object({ claim: z.unknown().optional(), anomalies: z.array(kindSchema).catch([]) }))
    .catch([]),
  operations: z
    .object({ ok: countSchema, fail: countSchema, info: countSchema })
    .catch({ ok: 0, fail: 0, info: 0 }),
  faults: z.array(kindSchema.extend({ injected: countSchema })).catch([]),
});

/**
 * Summarizes the parsed files of a run, which are untrusted. Missing and damaged parts are omitted.
 * @throws ZodError if the plan is not an object
 */
export function summarizeRun(
  {
    plan,
    environment = {},
    verdict,
  }: { readonly plan: unknown; readonly environment?: unknown; readonly verdict?: unknown },
  targets: readonly Target[] = [],
): Summary {
  const { nodes, ...planned } = planSchema.parse(plan);
  const target = targets.find(({ name }) => name === planned.target);
  const checked = verdictSchema.safeParse(verdict).data;
  return {
    version: 1,
    ...planned,
    nodes: nodes.length,
    nonDefaultOptions: nonDefaultOptions(target, nodes.length, planned.options),
    ...environmentSchema.catch({ cluster: 'unknown' }).parse(environment),
    ...(checked && { verdict: outcomeOf(checked) }),
  };
}

/** Returns the names of the options that differ from a target's defaults, or all of them if the target is unknown. */
export function nonDefaultOptions(
  target: Target | undefined,
  nodes: number,
  options: Readonly<Record<string, unknown>>,
): string[] {
  const defaults: Readonly<Record<string, unknown>> = target?.options(nodes).safeParse({}).data ?? {};
  return Object.keys(options).filter((name) => !isDeepStrictEqual(defaults[name], options[name]));
}

function outcomeOf({ valid, results, operations, faults }: z.infer<typeof verdictSchema>) {
  const kinds = (isClaimed: boolean): string[] => {
    const matching = results.filter(({ claim }) => (claim !== undefined) === isClaimed);
    return [...new Set(matching.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind)))];
  };
  const broken = kinds(true);
  return {
    valid,
    broken,
    allowed: kinds(false).filter((kind) => !broken.includes(kind)),
    operations,
    faults: faults.filter(({ injected }) => injected > 0).map(({ kind }) => kind),
  };
}
