import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { guaranteeSchema } from '../../api/checker.js';
import type { Plan } from '../../api/plan.js';
import type { Verdict } from '../../api/verdict.js';
import { readHistory } from '../../history/formats/jsonl.js';
import type { History } from '../../history/operation.js';
import { parseJson } from '../../history/parser.js';
import type { Catalog } from '../../run/catalog.js';
import { checkRun, checkWithoutModules } from '../../run/check-run.js';
import { RunFolder } from '../../run/run-folder.js';
import { summarizeRun, type Summary, summarySchema } from '../../run/run-summary.js';
import { catalogForFile, missingDefinitions, modulesNamedIn } from '../../run/trust.js';
import type { StoreFolder } from './store-folders.js';

/** Summary of a run in lists. All of it comes from files that anybody may have written, so texts may contain anything. */
export interface RunSummary extends Omit<Summary, 'version' | 'options' | 'chosen' | 'startedAt'> {
  /** Path of its folder, relative to the store. */
  readonly path: string;
  /** Path of the campaign that has kept it, relative to the store. */
  readonly campaign?: string;
  /** All options of the target, as `name=value`. */
  readonly options: readonly string[];
  /** Those that differ from the target's defaults. */
  readonly nonDefaultOptions: readonly string[];
  /** Time at which it began or, where that is unknown, its plan was written: milliseconds since 1970. */
  readonly startedAt: number;
  /** True if it has an HTML report. */
  readonly hasReport: boolean;
}

/** Name of a run's summary in its folder. */
const SUMMARY = 'summary.json';

/** Files of a run that its summary is made of. */
const sources = { plan: 'plan.json', environment: 'environment.json', verdict: 'verdict.json' } as const;

/** Files whose times and sizes show whether what is known of a run is out of date. */
export const summaryFiles: readonly string[] = [SUMMARY, ...Object.values(sources), 'index.html'];

/**
 * Summarises a run for lists, from its `summary.json`. Where that is missing, damaged or older than the files that it is made
 * of, they are read instead; apart from the plan, missing and damaged ones are ignored.
 * @throws Error when the folder's `plan.json` cannot be read or is not a plan
 */
export function readRunSummary(
  store: string,
  { path, files, campaign }: StoreFolder,
  catalog: Catalog,
): RunSummary {
  const folder = join(store, path);
  const {
    version: _version,
    options,
    chosen,
    startedAt,
    ...summary
  } = keptSummary(folder, files) ?? summarize(folder, files, catalog);
  const began = Date.parse(startedAt ?? '');
  return {
    ...summary,
    path,
    ...(campaign !== undefined && { campaign }),
    options: Object.entries(options).map(optionWords),
    nonDefaultOptions: chosen.map((name) => optionWords([name, options[name]])),
    startedAt: Number.isFinite(began) ? began : statSync(join(folder, sources.plan)).mtimeMs,
    hasReport: files.has('index.html'),
  };
}

function keptSummary(folder: string, files: ReadonlySet<string>): Summary | undefined {
  if (!files.has(SUMMARY)) return undefined;
  const writtenAt = (name: string): number => statSync(join(folder, name)).mtimeMs;
  const kept = writtenAt(SUMMARY);
  if (Object.values(sources).some((name) => files.has(name) && writtenAt(name) > kept)) return undefined;
  return optional(() => summarySchema.parse(readJson(folder, SUMMARY)));
}

/** Summarises a run whose summary is missing, as in folders of older versions. */
function summarize(folder: string, files: ReadonlySet<string>, catalog: Catalog): Summary {
  // Only regular files: reading a pipe would block for ever.
  const ifThere = (name: string): unknown =>
    files.has(name) ? optional(() => readJson(folder, name)) : undefined;
  const [environment, verdict] = [ifThere(sources.environment), ifThere(sources.verdict)];
  const summary = optional(() =>
    summarizeRun({ plan: readJson(folder, sources.plan), environment, verdict }, catalog.targets),
  );
  if (!summary) throw new Error(`${join(folder, sources.plan)} is not a plan.`);
  return summary;
}

const readJson = (folder: string, name: string): unknown =>
  JSON.parse(readFileSync(join(folder, name), 'utf8'));

const optionWords = ([name, value]: readonly [string, unknown]): string =>
  `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`;

function optional<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** A run with the contents of all files in its folder. */
export interface LoadedRun {
  readonly summary: RunSummary;
  readonly plan: Plan;
  readonly history: History;
  readonly verdict: Verdict;
}

/**
 * Reads a whole run, and never loads a module. A run without a verdict is judged now, by what its target promises.
 * @throws PlanError, HistoryError or NoRunError when its files are not those of a run
 */
export async function loadRun(store: string, summary: RunSummary, loaded: Catalog): Promise<LoadedRun> {
  const folder = new RunFolder(join(store, summary.path));
  const catalog = catalogForFile(modulesNamedIn(folder.path).modules, loaded);
  const plan = folder.readPlan(catalog);
  const history = existsSync(folder.historyFile)
    ? await readHistory(folder.historyFile)
    : { operations: [], faults: [], endedAt: 0, events: 0 };
  const verdict =
    readVerdict(folder.verdictFile) ??
    (missingDefinitions(plan, catalog).length > 0
      ? checkWithoutModules(history, plan, undefined, catalog)
      : checkRun(history, plan, undefined, { claimedOnly: true, catalog }));
  return { summary, plan, history, verdict };
}

/** Schema of the fields that a comparison needs. */
const verdictSchema = z.looseObject({
  valid: z.union([z.boolean(), z.literal('unknown')]),
  results: z.array(
    z.looseObject({
      guarantee: guaranteeSchema,
      holds: z.union([z.boolean(), z.literal('unknown')]),
      claim: z.looseObject({}).optional(),
      anomalies: z.array(z.looseObject({ kind: z.string() })),
      anomalyCount: z.number(),
      evidence: z.looseObject({ checked: z.number() }),
    }),
  ),
  faults: z.array(z.looseObject({ kind: z.string(), injected: z.number(), operations: z.number() })),
});

/** Reads a verdict; returns undefined where it is missing or cannot be understood. */
function readVerdict(file: string): Verdict | undefined {
  try {
    return verdictSchema.parse(parseJson(readFileSync(file, 'utf8'))) as unknown as Verdict;
  } catch {
    return undefined;
  }
}

/** A search among runs. Empty fields match every run. */
export interface RunFilter {
  /** Words that must all occur in the run's names, settings or anomalies. */
  readonly words: string;
  readonly target: string;
  readonly workload: string;
  /** `true`, `false`, `unknown`, or `none` for runs that were not judged. */
  readonly verdict: string;
  /** Kind of an anomaly that the run showed. */
  readonly anomaly: string;
  readonly seed: string;
  readonly cluster: string;
  /** First and last day, such as `2026-01-31`, both included. */
  readonly from: string;
  readonly to: string;
  /** `kept` for runs that a campaign has kept, `alone` for all others. */
  readonly origin: string;
}

export const noFilter: RunFilter = {
  words: '',
  target: '',
  workload: '',
  verdict: '',
  anomaly: '',
  seed: '',
  cluster: '',
  from: '',
  to: '',
  origin: '',
};

/** Returns the runs that match a filter, in their order. */
export function filterRuns(runs: readonly RunSummary[], filter: RunFilter): RunSummary[] {
  const words = filter.words.toLowerCase().split(/\s+/).filter(Boolean);
  const isOneOf = (wanted: string, ...values: readonly string[]): boolean =>
    wanted === '' || values.includes(wanted);
  return runs.filter((run) => {
    const day = dayOf(run.startedAt);
    return (
      isOneOf(filter.target, run.target) &&
      isOneOf(filter.workload, run.workload) &&
      isOneOf(filter.cluster, run.cluster) &&
      isOneOf(filter.seed, run.seed) &&
      isOneOf(filter.verdict, verdictName(run)) &&
      isOneOf(filter.anomaly, ...anomaliesOf(run)) &&
      isOneOf(filter.origin, run.campaign === undefined ? 'alone' : 'kept') &&
      (filter.from === '' || day >= filter.from) &&
      (filter.to === '' || day <= filter.to) &&
      (words.length === 0 || holdsAll(run, words))
    );
  });
}

/** Returns the day of a time in UTC, as in the names of runs: `2026-01-31`. */
export function dayOf(at: number): string {
  return new Date(at).toISOString().slice(0, 10);
}

/** Returns `true`, `false` or `unknown`, or `none` where the run was not judged. */
export function verdictName({ verdict }: RunSummary): string {
  return verdict ? String(verdict.valid) : 'none';
}

/** Lists the kinds of all anomalies that a run showed. */
export function anomaliesOf({ verdict }: RunSummary): readonly string[] {
  return verdict ? [...verdict.broken, ...verdict.allowed] : [];
}

function holdsAll(run: RunSummary, words: readonly string[]): boolean {
  const { path, target, workload, seed, cluster, options, bugs, verdict } = run;
  const texts = [path, target, workload, seed, cluster, ...options, ...bugs, ...anomaliesOf(run)];
  const text = [...texts, ...(verdict?.faults ?? [])].join('\n').toLowerCase();
  return words.every((word) => text.includes(word));
}
