import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import type { KeptFailure, ShrunkFailure } from '../../../reports/campaign/record.js';
import { momentsOf, sceneOf } from '../../../reports/diagram/scene.js';
import { drawAnomaly } from '../../../reports/html/diagram/space-time.js';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import { planSteps } from '../../../reports/model/campaign.js';
import type { Plan } from '../../api/plan.js';
import { plainText } from '../../base/sentence.js';
import { readHistory } from '../../history/jsonl.js';
import { planSize } from '../../plan/shrinking/plan-size.js';
import type { Catalog } from '../../run/catalog.js';
import { clustersFor } from '../../run/clusters-for.js';
import { drawPlan } from '../../run/draw-plan.js';
import { RunFolder } from '../../run/run-folder.js';
import type { RunSettings } from '../../run/settings.js';
import {
  keepRun,
  messagesAround,
  recordOf,
  reportKeptRun,
  reportStage,
  storedVerdict,
  withFindings,
} from '../../run/stages.js';
import { commandOn, whyUntrusted } from '../../run/trust.js';
import { taskNumber } from './campaign.js';
import type { ClusterReruns } from './cluster-reruns.js';
import type { Conclusion } from './conclusion.js';
import type { Origin } from './origin.js';
import type { FailureKind } from './reproduce.js';
import { searchSimulation } from './search-simulation.js';
import { shrinkOnCluster } from './shrink-on-cluster.js';
import { shrink, type ShrinkProgress, type Shrunk } from './shrink.js';
import type { FailureTally } from './tally.js';

/** Maximum number of runs for making a failure smaller. More hardly ever help. */
const MAX_SHRINKING_RUNS = 30_000;
/** Number of simulations in which the failure of a real cluster is looked for. */
const MAX_SCHEDULES = 5_000;

/** Result of running a failure again and making it smaller. */
type Findings = Pick<KeptFailure, 'again' | 'search' | 'shrunk'>;

/** The parts of it that are stored in a file beside the smaller run. */
type Noted = Pick<KeptFailure, 'again' | 'search'> & Pick<ShrunkFailure, 'cutOffBy' | 'seen'>;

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
  const run = new RunFolder(folder.keptSeed(smallest.number, failure));
  if (!existsSync(run.failureFile)) {
    const cell = campaign.cells[smallest.number % campaign.cells.length];
    if (cell && whyUntrusted(cell.settings, catalog) !== undefined) return undefined;
    const { settings } = taskNumber(campaign, smallest.number, catalog);
    const failed = new RunFolder(folder.keptSeed(smallest.number));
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
  const { cutOffBy, seen, search, again } = run.readFailure() as FailureKind & Noted;
  const plan = run.readPlan(catalog);
  if (!existsSync(run.reportFile)) await reportKeptRun(run, undefined, signal, catalog);
  const report = relative(folder.path, run.reportFile);
  const proof = await proofOf(run, plan, failure, { report, signal, catalog });
  const steps = planSteps(plan);
  const shrunk: ShrunkFailure = {
    size: planSize(plan),
    ...(steps && { steps }),
    ...(cutOffBy && { cutOffBy }),
    ...(seen && { seen }),
    report,
    command: commandOn('replay', run.path, plan, catalog),
    ...proof,
  };
  return { shrunk, ...(search && { search }), ...(again && { again }) };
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
  await keepRun(run, shrunk.plan, commandOn('replay', run.path, shrunk.plan, catalog), signal, catalog);
  return { isKept: true, ...cutOffOf(shrunk) };
}

/** Runs a plan on its cluster again to count its failures, and looks for the failure in simulation if the target can run there. */
async function shrinkWhatClusterShowed(task: Task, plan: Plan): Promise<Kept> {
  const { conclusion, failure, settings, failed, reruns } = task;
  const { pool, catalog, shrinkBudgetMs, signal, onStep } = conclusion;
  onStep?.(`running the plan of ${failure.kind} again: ${reruns.runs} times`);
  const again = await reruns.count(plan, settings.cluster, failure, failed);
  const noted = { ...(again && { again }) };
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
  const record = recordOf(
    run,
    shrunk.plan,
    await readHistory(run.historyFile),
    storedVerdict(run) ?? verdict,
    run.readEnvironment(),
    catalog,
  );
  await reportStage(run, record, signal, catalog);
  return { isKept: true, ...cutOffOf(shrunk), seen: shrunk.seen };
}

const cutOffOf = ({ cutOffBy }: Shrunk): Pick<Noted, 'cutOffBy'> => ({ ...(cutOffBy && { cutOffBy }) });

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
): Promise<Pick<ShrunkFailure, 'explanation' | 'diagram'>> {
  const verdict = storedVerdict(run);
  const result = verdict?.results.find((result) => result.guarantee === guarantee);
  const anomaly = result?.anomalies.find((anomaly) => anomaly.kind === kind);
  if (!verdict || !anomaly) return {};
  const history = await readHistory(run.historyFile);
  const environment = run.readEnvironment();
  const record = withFindings(run, recordOf(run, plan, history, verdict, environment, catalog));
  const messages = await messagesAround(run, record, momentsOf([anomaly], record), signal, catalog);
  const scene = sceneOf({ ...record, messages });
  const diagram = drawAnomaly(anomaly, history, { ...scene, report: encodeURI(report) });
  return { explanation: plainText(explainAnomaly(anomaly, history).sentence), ...(diagram && { diagram }) };
}
