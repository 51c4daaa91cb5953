import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { z } from 'zod';
import { guaranteeSchema } from '../../api/checker.js';
import type { Plan } from '../../api/plan.js';
import { requirementsIn } from '../../api/verdict.js';
import { findNamed } from '../../base/collections.js';
import { fileNameFor, fileNameSchema } from '../../base/file-name.js';
import { writeFileAtomic } from '../../base/files.js';
import { parseJson } from '../../history/parser.js';
import { migrate } from '../../plan/migrate.js';
import { type KnownToPlans, parsePlan, PlanError } from '../../plan/parse-plan.js';
import type { Catalog } from '../../run/catalog.js';
import { drawPlan } from '../../run/draw-plan.js';
import { defaultSettings, type RunSettings, settingsSchema } from '../../run/settings.js';
import type { FailureKind, Frequency } from './failure.js';
import { drawSwarm } from './swarm.js';

/** The settings that a plan was drawn from. Other seeds give new plans of the same settings. */
export interface Origin {
  readonly settings: Omit<RunSettings, 'seed'>;
  /** True if faults, rates and clients were drawn around the settings. */
  readonly swarm: boolean;
  /** Name of the matrix cell that had these settings, which known failures may refer to. */
  readonly cell?: string;
}

/** Draws a new plan from the same settings, for simulation even where the original ran on a cluster. */
export function freshPlan({ settings, swarm }: Origin, seed: string, catalog: Catalog): Plan {
  const own: RunSettings = { ...settings, cluster: 'simulation', seed };
  return drawPlan(swarm ? drawSwarm(own, catalog) : own, catalog);
}

/**
 * Returns the settings that a plan was drawn from. A plan that was changed since, as by shrinking, no longer has its original
 * length, and gets at least the default one.
 */
export function originOf(plan: Plan, catalog: Catalog): Origin {
  const {
    target,
    workload,
    options,
    bugs,
    timeLimitMs,
    operationTimeoutMs,
    quiescenceMs,
    minEvidence,
    required,
    containerMemoryMb,
  } = plan;
  const { rate, concurrency, faults, faultIntervalMs, faultDurationMs, workloadOptions } = plan.settings;
  const settings: Omit<RunSettings, 'seed'> = {
    target,
    cluster: 'simulation',
    nodes: plan.nodes.length,
    workload,
    faults,
    timeLimitMs,
    rate,
    concurrency,
    options,
    workloadOptions,
    bugs,
    faultIntervalMs,
    faultDurationMs,
    operationTimeoutMs,
    quiescenceMs,
    minEvidence,
    ...(containerMemoryMb !== undefined && { containerMemoryMb }),
    ...requirementsIn(plan),
    ...(plan.regions && { regions: countByRegion(plan) }),
    ...(plan.capacity !== undefined && { capacity: plan.capacity }),
    ...(required && { require: required }),
    ...(plan.allowUnchecked && { allowUnchecked: plan.allowUnchecked }),
  };
  const origin: Origin = { settings, swarm: false };
  return JSON.stringify(freshPlan(origin, plan.seed, catalog)) === JSON.stringify(plan)
    ? origin
    : {
        ...origin,
        settings: { ...settings, timeLimitMs: Math.max(timeLimitMs, defaultSettings.timeLimitMs) },
      };
}

function countByRegion({ nodes, regions }: Plan): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const region of nodes.flatMap((node) => regions?.nodes[node] ?? []))
    counts[region] = (counts[region] ?? 0) + 1;
  return counts;
}

/** Returns a regression's fresh plan with this number. The same plans are used to measure its failure rate and to check a fix. */
export const freshPlanOf = (origin: Origin, name: string, number: number, catalog: Catalog): Plan =>
  freshPlan(origin, `${name} fresh ${number}`, catalog);

/**
 * A failure that must not come back, with the whole plan that showed it, so that it still works when plans are drawn
 * differently.
 */
export interface Regression {
  readonly version: 1;
  readonly name: string;
  readonly failure: FailureKind;
  /** Number of neighbours of the plan that were run when the failure was found, and of those that showed it; absent if unknown. */
  readonly failureRate?: Frequency;
  /**
   * The settings that its plan was drawn from, and how often new plans from them showed the failure when it was found;
   * absent where these are unknown.
   */
  readonly origin?: Origin & { readonly seen?: Frequency };
  /** The simulation's rolling hash over everything that happened. */
  readonly hash: string;
  /** Commit at which it was found; absent outside of a repository. */
  readonly commit?: string;
  /** Time at which it was added, in ISO 8601. */
  readonly addedAt: string;
  readonly plan: Plan;
}

/** Thrown when a file is not a regression of this version. */
export class RegressionError extends Error {
  override readonly name = 'RegressionError';
}

const count = z.int().nonnegative();

const frequency = z.looseObject({ failed: count, of: count.positive() });

const schema = z.looseObject({
  version: z.literal(1),
  name: fileNameSchema,
  failure: z.looseObject({ guarantee: guaranteeSchema, kind: fileNameSchema }),
  failureRate: frequency.optional(),
  origin: z
    .looseObject({
      settings: settingsSchema.partial({ seed: true }),
      swarm: z.boolean(),
      cell: z.string().optional(),
      seen: frequency.optional(),
    })
    .optional(),
  hash: z.string(),
  commit: z.string().optional(),
  addedAt: z.string(),
  plan: z.looseObject({}),
});

/**
 * Reads a regression file.
 * @throws RegressionError that says what is wrong with it
 */
export function readRegression(file: string, known: KnownToPlans): Regression {
  let json: unknown;
  try {
    json = migrate('regression', parseJson(readFileSync(file, 'utf8')));
  } catch (error) {
    throw new RegressionError(`${file} cannot be read as JSON: ${(error as Error).message}`);
  }
  const result = schema.safeParse(json);
  if (!result.success) {
    throw new RegressionError(`${file} is not a regression of version 1:\n${z.prettifyError(result.error)}`);
  }
  try {
    return {
      ...result.data,
      plan: parsePlan(JSON.stringify(result.data.plan), known),
    } as unknown as Regression;
  } catch (error) {
    if (error instanceof PlanError) throw new RegressionError(`${file}: ${error.message}`);
    throw error;
  }
}

/** Returns whether a file looks like a regression, rather than a plan or another file of a run. */
export function isRegressionFile(path: string): boolean {
  try {
    const json = JSON.parse(readFileSync(path, 'utf8')) as Partial<Regression>;
    return json.failure !== undefined && json.plan !== undefined;
  } catch {
    return false;
  }
}

/** The corpus: a folder of regression files that a project commits. */
export class Corpus {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  /** Returns the paths of the regression files, sorted by name. */
  files(): string[] {
    if (!existsSync(this.path)) return [];
    const names = readdirSync(this.path).filter((name) => name.endsWith('.json'));
    return names.sort().map((name) => join(this.path, name));
  }

  fileOf(name: string): string {
    return join(this.path, `${fileNameFor(name)}.json`);
  }

  /** Returns the file of a regression, given its name in the corpus or a path. */
  fileNamed(name: string): string {
    if (/[\\/]/.test(name)) return name;
    const own = this.fileOf(basename(name, '.json'));
    return !existsSync(own) && statSync(name, { throwIfNoEntry: false })?.isFile() ? name : own;
  }

  /**
   * Adds a regression and returns its file.
   * @throws RegressionError when the name is taken, unless it may be replaced
   */
  add(regression: Regression, replace = false): string {
    const file = this.fileOf(regression.name);
    if (existsSync(file) && !replace) {
      throw new RegressionError(`There is ${file} already: give another --name, or --replace it.`);
    }
    mkdirSync(this.path, { recursive: true });
    writeFileAtomic(file, `${JSON.stringify(regression, undefined, 2)}\n`);
    return file;
  }

  /**
   * Removes a regression.
   * @throws UnknownNameError that lists the regressions there are
   */
  remove(name: string): void {
    const files = this.files();
    const wanted = resolve(this.fileNamed(name));
    const found = files.find((file) => resolve(file) === wanted);
    rmSync(found ?? findNamed('regression', files, name, (file) => basename(file, '.json')));
  }
}
