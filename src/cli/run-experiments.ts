// Runs experiments for the CLI: the script of each with its report, then its random plans, and a table of all outcomes.

import { availableParallelism } from 'node:os';
import { join, relative, sep } from 'node:path';
import pc from 'picocolors';
import { renderExperimentTable } from '../../reports/html/experiment/page.js';
import { experimentOutcome, explainExperiment } from '../../reports/model/experiment.js';
import {
  clusterLine,
  experimentLines,
  randomPlanLines,
  retryLine,
  scriptLines,
} from '../../reports/terminal/experiment.js';
import type { ClusterKind } from '../api/cluster.js';
import type { Experiment } from '../api/experiment.js';
import type { Plan } from '../api/plan.js';
import { shellQuote } from '../base/escape.js';
import { shortPath, writeFileAtomic } from '../base/files.js';
import { plainText } from '../base/sentence.js';
import { readHistory } from '../history/formats/jsonl.js';
import type { Catalog } from '../run/catalog.js';
import { readNodeLogs } from '../run/node-logs.js';
import { SettingsError } from '../run/settings.js';
import { reportStage, runRecordOf } from '../run/stages.js';
import { createFolderInside, createUniqueFolder, datedName } from '../run/store-paths.js';
import { currentCommit } from '../run/version.js';
import type { WorkerPool } from '../search/campaign/worker-pool.js';
import {
  type CampaignOutcome,
  checkExperiment,
  type ExperimentRun,
  runCampaign,
} from '../search/experiment/run-experiment.js';
import { scriptedPlan, slowMotion } from '../search/experiment/script.js';
import { type ExperimentOutcome, writeExperimentTable } from '../search/store/experiment-outcomes.js';
import { exitCodeOf } from './exit-code.js';
import { interruptible } from './interrupt.js';
import { printing, StatusLine } from './output.js';
import { runStage } from './run-plan.js';
import { workerPool } from './workers.js';

/** The options of `runExperiments`. */
export interface ExperimentOptions {
  readonly catalog: Catalog;
  readonly cluster: ClusterKind;
  /** The number of nodes, if greater than an experiment's. */
  readonly nodes?: number | undefined;
  /** The maximum number of attempts on a real cluster, where an anomaly does not always occur. */
  readonly attempts: number;
  /** The number of random plans; undefined for each experiment's own number. */
  readonly seeds: number | undefined;
  /** Stop the random plans of an experiment after this many, once its anomaly has been found. */
  readonly enough?: number | undefined;
  readonly seed: string;
  readonly store: string;
  /** True to print one line of JSON per experiment instead of text. */
  readonly json: boolean;
  /** The experiments that must run. Others are skipped if they cannot run on this cluster. */
  readonly named: ReadonlySet<string>;
}

type Context = ExperimentOptions & {
  readonly pool: WorkerPool;
  readonly signal: AbortSignal;
  readonly print: (text: string) => void;
};

/** Runs experiments in sequence, prints each outcome as soon as it is known, and sets the exit code. */
export async function runExperiments(
  chosen: readonly Experiment[],
  options: ExperimentOptions,
): Promise<void> {
  const { catalog, cluster, store, seed, json } = options;
  const runnable = runnableExperiments(chosen, options);
  const print = (text: string): void => void (json || process.stdout.write(`${text}\n`));
  const outcomes: ExperimentOutcome[] = [];
  const startedAt = new Date();
  // A single experiment needs no table: the report of its script shows everything.
  const folder =
    runnable.length > 1 &&
    createUniqueFolder(join(createFolderInside(store, 'experiments'), datedName(startedAt, seed)));
  const commit = folder ? currentCommit() : undefined;
  const header = {
    version: 1,
    startedAt: startedAt.toISOString(),
    ...(commit !== undefined && { commit }),
    seed,
    cluster,
    total: runnable.length,
  } as const;
  const pool = workerPool(catalog, { workers: availableParallelism(), timeoutMs: 600_000 });
  try {
    await interruptible(async (signal) => {
      for (const experiment of runnable) {
        const outcome = await runOne(experiment, { ...options, pool, signal, print });
        if (json) process.stdout.write(`${JSON.stringify(outcome)}\n`);
        outcomes.push(outcome);
        if (!folder) continue;
        const table = { ...header, outcomes };
        writeExperimentTable(folder, table);
        writeFileAtomic(join(folder, 'index.html'), renderExperimentTable(table, relativeUrl(folder, store)));
      }
    });
  } finally {
    await pool.close();
  }
  if (folder) print(`\n${shortPath(folder)}/index.html`);
  const skipped = chosen.filter((experiment) => !runnable.includes(experiment)).map(({ id }) => id);
  if (skipped.length > 0) process.stderr.write(`\nSkipped on ${cluster}: ${skipped.join(', ')}.\n`);
  process.exitCode = exitCodeOf(outcomes.every((outcome) => outcome.asExpected));
}

const relativeUrl = (from: string, to: string): string => relative(from, to).split(sep).join('/');

/**
 * Returns the experiments that can run with these options.
 * @throws SettingsError if a named experiment cannot run, or if none can
 */
function runnableExperiments(chosen: readonly Experiment[], options: ExperimentOptions): Experiment[] {
  let firstError: SettingsError | undefined;
  const runnable = chosen.filter((experiment) => {
    try {
      if (scriptedPlan(experiment, options.catalog, options)) return true;
      throw new SettingsError(`Experiment ${experiment.id} has no script.`);
    } catch (error) {
      if (options.named.has(experiment.id) || !(error instanceof SettingsError)) throw error;
      firstError ??= error;
      return false;
    }
  });
  if (runnable.length === 0 && firstError) throw firstError;
  return runnable;
}

/** Runs the script of an experiment and, in simulation, its random plans. */
async function runOne(defined: Experiment, context: Context): Promise<ExperimentOutcome> {
  const { cluster, nodes = defined.nodes, store, print } = context;
  const experiment = { ...defined, options: { ...defined.options, ...defined.optionsOn?.(nodes) } };
  print(`\n${experimentLines(experiment, printing)}`);
  if (cluster !== 'simulation' || nodes !== defined.nodes) print(clusterLine(cluster, nodes, printing));
  print('');
  const { run, report, attempts, slowness } = await runScriptUntilShown(experiment, context);
  print(scriptLines(experiment, run, { report: shortPath(report) }, printing));
  const campaign = cluster === 'simulation' ? await runRandomPlans(defined, context) : undefined;
  if (campaign) print(randomPlanLines(experiment, campaign, printing));
  return experimentOutcome(experiment, {
    ...{ run, attempts, slowness, cluster, nodes, campaign },
    report: relativeUrl(store, report),
    asExpected: isAsExpected(experiment, run) && !campaign?.violated && !isInconclusive(experiment, campaign),
  });
}

async function runRandomPlans(
  experiment: Experiment,
  context: Context,
): Promise<CampaignOutcome | undefined> {
  const { catalog, seed, seeds = experiment.campaign.seeds, enough, pool, signal } = context;
  if (seeds === 0) return undefined;
  const status = new StatusLine();
  const describe = ({ seeds: done, shown }: CampaignOutcome): string =>
    `${experiment.id}: ${done} of ${seeds} random plans${experiment.shows ? `, ${shown} with the anomaly` : ''}`;
  return runCampaign(experiment, seed, catalog, {
    ...{ seeds, signal, ...(enough !== undefined && { enough }) },
    // Threads look up experiments by name.
    ...(catalog.experiments.includes(experiment) && { pool }),
    onSeed: (progress) => status.show(() => pc.dim(describe(progress))),
  }).finally(() => status.clear());
}

/** Runs a script. On a real cluster it is retried, more slowly each time, until its anomaly occurs. */
async function runScriptUntilShown(experiment: Experiment, context: Context) {
  const plan = scriptedPlan(experiment, context.catalog, context) as Plan;
  const isReal = context.cluster !== 'simulation';
  for (let attempts = 1; ; attempts++) {
    const slowness = isReal ? attempts + 1 : 1;
    const { run, report } = await runScript(experiment, isReal ? slowMotion(plan, slowness) : plan, context);
    const isDone = isAsExpected(experiment, run) || run.violated.length > 0;
    if (isDone || !isReal || attempts === context.attempts) return { run, report, attempts, slowness };
    context.print(
      retryLine({ attempts, of: context.attempts, slowness, report: shortPath(report) }, printing),
    );
  }
}

async function runScript(experiment: Experiment, plan: Plan, context: Context) {
  const { catalog, cluster, nodes, store, signal } = context;
  const { folder, environment } = await runStage(plan, cluster, store, signal, catalog);
  const history = await readHistory(folder.historyFile);
  const logs = readNodeLogs(folder.logs).flatMap(({ node, text }) =>
    text.split('\n').map((line) => ({ node, text: line })),
  );
  const run = checkExperiment(
    experiment,
    plan,
    { history, groundTruth: folder.readGroundTruth(), logs },
    catalog,
  );
  folder.writeVerdict(plan, run.verdict, catalog.targets);
  const module = catalog.sources.get(
    catalog.experiments.find(({ id }) => id === experiment.id) ?? experiment,
  )?.module;
  const replay = [
    `npx splitbrain experiment ${shellQuote(experiment.id)} --exact`,
    cluster === 'simulation' ? '--seeds 0' : `--cluster ${cluster}`,
    ...(nodes ? [`--nodes ${nodes}`] : []),
    ...(module ? [`--load ${shellQuote(module)}`] : []),
  ].join(' ');
  const record = {
    ...runRecordOf(folder, plan, history, run.verdict, environment, catalog),
    title: `${experiment.id}: ${experiment.design}`,
    notes: explainExperiment(experiment, run).map(plainText),
    replay,
    experiment: experiment.id,
  };
  await reportStage(folder, record, signal, catalog);
  return { run, report: folder.reportFile };
}

/** Returns whether a script showed its anomaly, violated no rule, and provided evidence for every rule. */
function isAsExpected({ shows }: Experiment, { shown, violated, unexercised }: ExperimentRun): boolean {
  return violated.length === 0 && unexercised.length === 0 && shown === (shows !== undefined);
}

/** Returns whether the full number of random plans missed the anomaly, or provided no evidence for some rule. */
function isInconclusive(
  { shows, campaign: { seeds } }: Experiment,
  outcome: CampaignOutcome | undefined,
): boolean {
  if (outcome === undefined || outcome.seeds < seeds) return false;
  return (shows !== undefined && outcome.shown === 0) || outcome.unexercised.length > 0;
}
