import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { momentsOf, sceneOf } from '../../../reports/diagram/scene.js';
import { renderCampaignPage } from '../../../reports/html/campaign/page.js';
import { drawAnomaly } from '../../../reports/html/diagram/space-time.js';
import { renderJunit } from '../../../reports/junit.js';
import { renderMarkdown } from '../../../reports/markdown.js';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import { planSteps } from '../../../reports/model/campaign.js';
import type { Plan } from '../../api/plan.js';
import { writeFileAtomic } from '../../base/files.js';
import { plainText } from '../../base/sentence.js';
import { readHistory } from '../../history/formats/jsonl.js';
import { planSize } from '../../plan/edit-plan.js';
import type { Catalog } from '../../run/catalog.js';
import { drawPlan } from '../../run/draw-plan.js';
import { RunFolder } from '../../run/run-folder.js';
import type { RunSettings } from '../../run/settings.js';
import {
  messagesAround,
  reportSavedRun,
  reportStage,
  runRecordOf,
  saveRun,
  storedVerdict,
  withFindings,
} from '../../run/stages.js';
import { clustersFor } from '../../run/supported-faults.js';
import { commandForRun, missingDefinitions, untrustedReason } from '../../run/trust.js';
import type { Blob, CampaignFolder } from './campaign-folder.js';
import { taskNumber } from './campaign.js';
import { ClusterReruns, shrinkOnCluster } from './cluster-runs.js';
import type { FailureKind } from './failure.js';
import type { CampaignRecord, Counterexample, SavedFailure } from './record.js';
import type { Origin } from './regression.js';
import { searchSimulation } from './reproduce.js';
import { shrink, type ShrinkProgress, type ShrinkResult } from './shrink.js';
import { failuresByFrequency, type FailureTally, type Tally } from './tally.js';
import { trendOf, type TrendPoint, trendPointOf } from './trend.js';
import type { WorkerPool } from './worker-pool.js';

/** A campaign whose seeds have ended, and the settings for its conclusion. */
export interface Conclusion {
  readonly folder: CampaignFolder;
  readonly blob: Blob;
  readonly pool: WorkerPool;
  readonly catalog: Catalog;
  /** Milliseconds to spend on making a failure smaller; 0 leaves failures as they are. */
  readonly shrinkBudgetMs: number;
  /** Number of times that what failed on a real cluster is run there again. */
  readonly reruns: number;
  /** Results of earlier campaigns with the same matrix. */
  readonly earlier: readonly TrendPoint[];
  /** Returns the command that makes a run with these settings. */
  readonly commandFor: (settings: RunSettings) => string;
  /** Ends the search for smaller plans; what was found until then is kept. */
  readonly signal: AbortSignal;
  /** Called with the present step in words, and with an empty text after the last one. */
  readonly onStep?: (words: string) => void;
}

/** Seeds that are kept with their reports: those of the most frequent failures. */
const MAX_KEPT = 10;

/**
 * Concludes a campaign after its last seed: writes the blob, keeps failures and makes them smaller, and writes the reports
 * (`index.html`, `junit.xml`, `summary.md`).
 */
export async function concludeCampaign(conclusion: Conclusion): Promise<CampaignRecord> {
  const { folder, blob, earlier } = conclusion;
  folder.writeBlob(blob);
  const record: CampaignRecord = {
    ...blob,
    saved: await keepFailures(conclusion),
    ...(earlier.length > 0 && { trend: trendOf([...earlier, trendPointOf(blob)]) }),
  };
  writeFileAtomic(join(folder.path, 'junit.xml'), renderJunit(record));
  writeFileAtomic(join(folder.path, 'summary.md'), renderMarkdown(record));
  writeFileAtomic(join(folder.path, 'index.html'), renderCampaignPage(record));
  return record;
}

/** Returns the failures whose runs a campaign keeps. */
export function failuresToSave(tally: Tally): readonly FailureTally[] {
  return failuresByFrequency(tally).slice(0, MAX_KEPT);
}

/** Keeps the smallest seeds of the most frequent failures. After an interruption the rest is not made smaller. */
async function keepFailures(conclusion: Conclusion): Promise<readonly SavedFailure[]> {
  const { blob, signal, catalog } = conclusion;
  const kept: SavedFailure[] = [];
  const reruns = new ClusterReruns(conclusion.reruns, signal, catalog);
  for (const failure of failuresToSave(blob.tally)) {
    const { command, report } = await keepSmallest(conclusion, failure);
    const shrunk = signal.aborted ? undefined : await shrinkFailure(conclusion, failure, reruns);
    kept.push({ failure, command, ...(report !== undefined && { report }), ...shrunk });
  }
  return kept;
}

/** Runs the smallest seed of a failure again, with all files and a report. A crash has none. */
async function keepSmallest(
  { folder, blob: { campaign }, catalog, commandFor, signal }: Conclusion,
  { failure, smallest }: FailureTally,
): Promise<{ readonly command: string; readonly report?: string }> {
  const cell = campaign.cells[smallest.number % campaign.cells.length];
  if (cell && missingDefinitions(cell.settings, catalog).length > 0) {
    // Without its modules a seed can neither be drawn nor run, but a shard may have kept its run.
    const kept = new RunFolder(folder.savedRunPath(smallest.number));
    if (!existsSync(kept.historyFile)) return { command: '' };
    await reportSavedRun(kept, undefined, signal, catalog);
    const command = commandForRun('replay', kept.path, kept.readPlan(catalog), catalog);
    return { command, report: relative(folder.path, kept.reportFile) };
  }
  const { settings } = taskNumber(campaign, smallest.number, catalog);
  const command = commandFor(settings);
  if (!failure) return { command };
  // One seed may be the smallest of several failures.
  const run = new RunFolder(folder.savedRunPath(smallest.number));
  if (!existsSync(run.reportFile)) {
    const isSimulated = settings.cluster === 'simulation';
    if (existsSync(run.historyFile)) {
      await reportSavedRun(run, isSimulated ? command : undefined, signal, catalog);
    }
    // A run on a real cluster cannot be made again.
    else if (!isSimulated) return { command };
    else await saveRun(run, drawPlan(settings, catalog), command, signal, catalog);
  }
  return { command, report: relative(folder.path, run.reportFile) };
}

/** Maximum number of runs for making a failure smaller. More hardly ever help. */
const MAX_SHRINKING_RUNS = 30_000;
/** Number of simulations in which the failure of a real cluster is looked for. */
const MAX_SCHEDULES = 5_000;

/** Result of running a failure again and making it smaller. */
type Findings = Pick<SavedFailure, 'reruns' | 'search' | 'counterexample'>;

/** The parts of it that are stored in a file beside the smaller run. */
type Noted = Pick<SavedFailure, 'reruns' | 'search'> & Pick<Counterexample, 'stoppedBy' | 'failureRate'>;

/** A failure to make smaller. */
interface Task {
  readonly conclusion: Conclusion;
  readonly failure: FailureKind;
  readonly settings: RunSettings;
  /** Run of its smallest seed. */
  readonly failed: RunFolder;
  /** Folder for the smaller run. */
  readonly run: RunFolder;
  readonly reruns: ClusterReruns;
}

/**
 * Makes the plan of a failure smaller, and stores the result beside the original run. A failure of a real cluster is made
 * smaller in simulation if it occurs there too, and otherwise on the cluster.
 */
export async function shrinkFailure(
  conclusion: Conclusion,
  { failure, smallest }: FailureTally,
  reruns: ClusterReruns,
): Promise<Findings | undefined> {
  const { folder, blob, catalog, shrinkBudgetMs, signal } = conclusion;
  const { campaign } = blob;
  if (!failure || shrinkBudgetMs === 0) return undefined;
  const run = new RunFolder(folder.savedRunPath(smallest.number, failure));
  if (!existsSync(run.failureFile)) {
    const cell = campaign.cells[smallest.number % campaign.cells.length];
    if (cell && untrustedReason(cell.settings, catalog) !== undefined) return undefined;
    const { settings } = taskNumber(campaign, smallest.number, catalog);
    const failed = new RunFolder(folder.savedRunPath(smallest.number));
    const task: Task = { conclusion, failure, settings, failed, run, reruns };
    const plan = drawPlan(settings, catalog);
    const { isKept, ...noted } = await (settings.cluster === 'simulation'
      ? shrinkInSimulation(task, plan)
      : shrinkWhatClusterShowed(task, plan));
    conclusion.onStep?.('');
    if (!isKept) return noted;
    const { swarm } = campaign;
    // With its origin, a regression can be tested with new plans.
    run.write(run.failureFile, {
      ...failure,
      ...noted,
      ...(cell && { origin: { settings: cell.settings, swarm, cell: cell.name } satisfies Origin }),
    });
  }
  const {
    stoppedBy: cutOffBy,
    failureRate: seen,
    search,
    reruns: again,
  } = run.readFailure() as FailureKind & Noted;
  const plan = run.readPlan(catalog);
  if (!existsSync(run.reportFile)) await reportSavedRun(run, undefined, signal, catalog);
  const report = relative(folder.path, run.reportFile);
  const proof = await proofOf(run, plan, failure, { report, signal, catalog });
  const steps = planSteps(plan);
  const shrunk: Counterexample = {
    size: planSize(plan),
    ...(steps && { steps }),
    ...(cutOffBy && { stoppedBy: cutOffBy }),
    ...(seen && { failureRate: seen }),
    report,
    command: commandForRun('replay', run.path, plan, catalog),
    ...proof,
  };
  return { counterexample: shrunk, ...(search && { search }), ...(again && { reruns: again }) };
}

/** Result of making a plan smaller. */
type Kept = Noted & { readonly isKept: boolean };

async function shrinkInSimulation({ conclusion, failure, run }: Task, plan: Plan): Promise<Kept> {
  const { pool, catalog, shrinkBudgetMs, signal } = conclusion;
  const shrunk = await shrink({
    plan,
    failure,
    runner: pool,
    catalog,
    maxRuns: MAX_SHRINKING_RUNS,
    budgetMs: shrinkBudgetMs,
    signal,
    onProgress: (progress) => tellSize(conclusion, failure, progress),
  });
  if (!shrunk) return { isKept: false };
  await saveRun(run, shrunk.plan, commandForRun('replay', run.path, shrunk.plan, catalog), signal, catalog);
  return { isKept: true, ...cutOffOf(shrunk) };
}

/** Runs a plan on its cluster again to count its failures, and looks for the failure in simulation if the target can run there. */
async function shrinkWhatClusterShowed(task: Task, plan: Plan): Promise<Kept> {
  const { conclusion, failure, settings, failed, reruns } = task;
  const { pool, catalog, shrinkBudgetMs, signal, onStep } = conclusion;
  onStep?.(`running the plan of ${failure.kind} again: ${reruns.runs} times`);
  const again = await reruns.count(plan, settings.cluster, failure, failed);
  const noted = { ...(again && { reruns: again }) };
  if (!clustersFor(catalog.target(plan.target)).includes('simulation')) {
    return { ...noted, ...(await shrinkThere(task, plan, shrinkBudgetMs)) };
  }
  const searching = performance.now();
  const found = await searchSimulation({
    plan,
    failure,
    runner: pool,
    maxRuns: MAX_SCHEDULES,
    budgetMs: shrinkBudgetMs,
    signal,
    onProgress: (runs) => onStep?.(`looking for ${failure.kind} in simulation: ${runs} schedules`),
  });
  const search = { schedules: found.runs, found: found.plan !== undefined };
  const kept = await (found.plan
    ? shrinkInSimulation(task, found.plan)
    : shrinkThere(task, plan, shrinkBudgetMs - (performance.now() - searching)));
  return { ...noted, search, ...kept };
}

/** Makes a plan smaller on the cluster where it failed, if time is left. */
async function shrinkThere(
  { conclusion, failure, settings, failed, run }: Task,
  plan: Plan,
  budgetMs: number,
): Promise<Kept> {
  const { pool, catalog, reruns, signal } = conclusion;
  const verdict = storedVerdict(failed);
  if (!verdict || signal.aborted || budgetMs <= 0) return { isKept: false };
  const shrunk = await shrinkOnCluster({
    plan,
    failure,
    cluster: settings.cluster,
    catalog,
    seen: { history: await readHistory(failed.historyFile), verdict },
    workers: pool.workers,
    reruns,
    folder: run,
    budgetMs,
    signal,
    onProgress: (progress) => tellSize(conclusion, failure, progress),
  });
  if (!shrunk) return { isKept: false };
  const record = runRecordOf(
    run,
    shrunk.plan,
    await readHistory(run.historyFile),
    storedVerdict(run) ?? verdict,
    run.readEnvironment(),
    catalog,
  );
  await reportStage(run, record, signal, catalog);
  return { isKept: true, ...cutOffOf(shrunk), failureRate: shrunk.failureRate };
}

const cutOffOf = ({ stoppedBy: cutOffBy }: ShrinkResult): Pick<Noted, 'stoppedBy'> => ({
  ...(cutOffBy && { stoppedBy: cutOffBy }),
});

function tellSize({ onStep }: Conclusion, { kind }: FailureKind, { plan, runs }: ShrinkProgress): void {
  const { operations, faults } = planSize(plan);
  onStep?.(`shrinking ${kind}: ${operations} operations, ${faults} faults after ${runs} runs`);
}

/**
 * Returns the proof of a failure in the words of a run's report, with its picture.
 * @param about.report path of that report, relative to the campaign's page
 */
async function proofOf(
  run: RunFolder,
  plan: Plan,
  { guarantee, kind }: FailureKind,
  { report, signal, catalog }: { report: string; signal: AbortSignal; catalog: Catalog },
): Promise<Pick<Counterexample, 'explanation' | 'diagram'>> {
  const verdict = storedVerdict(run);
  const result = verdict?.results.find((result) => result.guarantee === guarantee);
  const anomaly = result?.anomalies.find((anomaly) => anomaly.kind === kind);
  if (!verdict || !anomaly) return {};
  const history = await readHistory(run.historyFile);
  const environment = run.readEnvironment();
  const record = withFindings(run, runRecordOf(run, plan, history, verdict, environment, catalog));
  const messages = await messagesAround(run, record, momentsOf([anomaly], record), signal, catalog);
  const scene = sceneOf({ ...record, messages });
  const diagram = drawAnomaly(anomaly, history, { ...scene, report: encodeURI(report) });
  return { explanation: plainText(explainAnomaly(anomaly, history).sentence), ...(diagram && { diagram }) };
}
