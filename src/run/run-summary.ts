import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Target } from '../api/target.js';

const nameSchema = z.union([z.string(), z.number().transform(String)]);
const countSchema = z.number().catch(0);

/** Schema of the part of a verdict that lists of runs show. */
const outcomeSchema = z.object({
  valid: z.union([z.boolean(), z.literal('unknown')]),
  /** Kinds of the anomalies that broke promises. */
  broken: z.array(z.string()),
  /** Kinds of the anomalies that broke no promise. */
  allowed: z.array(z.string()),
  operations: z.object({ ok: z.number(), fail: z.number(), info: z.number() }),
  /** Kinds of the faults that struck. */
  faults: z.array(z.string()),
});

/** Schema of `summary.json` in a run's folder: everything that lists of runs show. */
export const summarySchema = z.object({
  version: z.literal(1),
  target: z.string(),
  workload: z.string(),
  seed: z.string(),
  /** Number of nodes. */
  nodes: z.number(),
  /** Options of the target. */
  options: z.record(z.string(), z.unknown()),
  /** Names of the options that differ from the target's defaults; all of them where the target is unknown. */
  chosen: z.array(z.string()),
  /** Names of the planted bugs. */
  bugs: z.array(z.string()),
  /** Kind of the cluster. */
  cluster: z.string(),
  /** Time at which the run began, in ISO 8601; absent where unknown. */
  startedAt: z.string().optional(),
  /** Milliseconds of real time that the run took; absent where unknown. */
  wallMs: z.number().optional(),
  /** Absent if the run was not judged. */
  verdict: outcomeSchema.optional(),
});

/** Summary of a run, made of its plan, environment and verdict. */
export type Summary = z.infer<typeof summarySchema>;

/** Files of a run, as parsed JSON. Anybody may have written them, so fields may be missing or of another type. */
export interface SummarizedFiles {
  readonly plan: unknown;
  readonly environment?: unknown;
  readonly verdict?: unknown;
}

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
 * Summarises a run. Missing and damaged parts of its files are left out.
 * @param targets among them the run's target, if it is known
 * @throws ZodError when the plan is not an object
 */
export function summarizeRun(
  { plan, environment = {}, verdict }: SummarizedFiles,
  targets: readonly Target[] = [],
): Summary {
  const { nodes, ...planned } = planSchema.parse(plan);
  const target = targets.find(({ name }) => name === planned.target);
  const checked = verdictSchema.safeParse(verdict).data;
  return {
    version: 1,
    ...planned,
    nodes: nodes.length,
    chosen: nonDefaultOptions(target, nodes.length, planned.options),
    ...environmentSchema.catch({ cluster: 'unknown' }).parse(environment),
    ...(checked && { verdict: outcomeOf(checked) }),
  };
}

/** Returns the names of the options that differ from a target's defaults; all of them where the target is unknown. */
export function nonDefaultOptions(
  target: Target | undefined,
  nodes: number,
  options: Readonly<Record<string, unknown>>,
): string[] {
  const parsed = target?.options(nodes).safeParse({});
  const defaults = parsed?.success ? (parsed.data as Record<string, unknown>) : {};
  return Object.keys(options).filter((name) => !isDeepStrictEqual(defaults[name], options[name]));
}

function outcomeOf({ valid, results, operations, faults }: z.infer<typeof verdictSchema>) {
  const kinds = (claimed: boolean): string[] => [
    ...new Set(
      results
        .filter(({ claim }) => (claim !== undefined) === claimed)
        .flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind)),
    ),
  ];
  const broken = kinds(true);
  return {
    valid,
    broken,
    allowed: kinds(false).filter((kind) => !broken.includes(kind)),
    operations,
    faults: faults.filter(({ injected }) => injected > 0).map(({ kind }) => kind),
  };
}
