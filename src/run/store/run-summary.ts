import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { builtIn } from '../catalog.js';
import { summarizeRun, type Summary, summarySchema } from '../summarize-run.js';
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
  readonly chosen: readonly string[];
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
export function readRunSummary(store: string, { path, files, campaign }: StoreFolder): RunSummary {
  const folder = join(store, path);
  const {
    version: _version,
    options,
    chosen,
    startedAt,
    ...summary
  } = keptSummary(folder, files) ?? summarize(folder, files);
  const began = Date.parse(startedAt ?? '');
  return {
    ...summary,
    path,
    ...(campaign !== undefined && { campaign }),
    options: Object.entries(options).map(optionWords),
    chosen: chosen.map((name) => optionWords([name, options[name]])),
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
function summarize(folder: string, files: ReadonlySet<string>): Summary {
  // Only regular files: reading a pipe would block for ever.
  const ifThere = (name: string): unknown =>
    files.has(name) ? optional(() => readJson(folder, name)) : undefined;
  const [environment, verdict] = [ifThere(sources.environment), ifThere(sources.verdict)];
  const summary = optional(() =>
    summarizeRun({ plan: readJson(folder, sources.plan), environment, verdict }, builtIn.targets),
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
