import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterKind } from '../../api/cluster.js';
import { countProbes } from '../../api/node-log.js';
import type { Plan } from '../../api/plan.js';
import type { Verdict } from '../../api/verdict.js';
import { ExistingClusterError } from '../../cluster/existing/existing-error.js';
import { MachineFailedError } from '../../cluster/processes/machine-failed-error.js';
import { isMachineError } from '../../cluster/replica/machine-error.js';
import type { History } from '../../history/operation.js';
import { perturbPlan, withoutWindow } from '../../plan/edit-plan.js';
import type { Catalog } from '../../run/catalog.js';
import { startTimeout } from '../../run/deadline.js';
import { drawPlan } from '../../run/draw-plan.js';
import { executeRun } from '../../run/execute-run.js';
import { readNodeLogs } from '../../run/node-logs.js';
import { RunFolder } from '../../run/run-folder.js';
import { checkStage, reportStage, runRecordOf } from '../../run/stages.js';
import type { CampaignFolder } from './campaign-folder.js';
import { type FailureKind, type Frequency, hasFailure } from './failure.js';
import type { ReproduceTask, Reproduction } from './reproduce.js';
import { crashReport, probesOf, seedReport, type SeedReport, type SeedTask } from './run-seed.js';
import { shrink, type ShrinkOptions, type ShrinkResult } from './shrink.js';

/**
 * Runs a campaign's seeds on real clusters, several at once. Runs that did not keep every promise stay in the campaign's
 * folder with their reports, because they cannot be repeated exactly.
 */
export class ClusterRunner {
  readonly workers: number;
  readonly #folder: CampaignFolder;
  readonly #catalog: Catalog;
  readonly #running = new Set<Promise<SeedReport>>();

  constructor(folder: CampaignFolder, workers: number, catalog: Catalog) {
    this.#folder = folder;
    this.#catalog = catalog;
    this.workers = workers;
  }

  /**
   * Runs a seed. A run that ends early is reported as a crash, after its cluster was removed.
   * @throws Error if this machine fails, for example because of a full disk, which is not the fault of the seed
   */
  async run(task: SeedTask, signal?: AbortSignal): Promise<SeedReport> {
    const run = this.#report(task, signal);
    this.#running.add(run);
    try {
      return await run;
    } finally {
      this.#running.delete(run);
    }
  }

  /** Waits until all clusters are removed. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#running);
  }

  async #report(task: SeedTask, signal?: AbortSignal): Promise<SeedReport> {
    const began = performance.now();
    const { settings } = task;
    const catalog = this.#catalog;
    const folder = new RunFolder(this.#folder.savedRunPath(task.number));
    try {
      const plan = drawPlan(settings, catalog);
      // An earlier session may have left files of an incomplete run.
      folder.empty();
      const environment = await executeRun({
        plan,
        catalog,
        cluster: settings.cluster,
        folder,
        ...(signal && { signal }),
      });
      const { history, verdict } = await checkStage(folder, plan, catalog, startTimeout(task.checkTimeoutMs));
      const wallMs = performance.now() - began;
      const report: SeedReport = {
        ...seedReport(task, plan, { history, verdict, wallMs }),
        probes: probesOf(plan.target, {
          ...Object.fromEntries((catalog.target(plan.target).probes ?? []).map((name) => [name, 0])),
          ...countProbes(readNodeLogs(folder.logs).map(({ text }) => text)),
        }),
      };
      if (report.valid === true) rmSync(folder.path, { recursive: true, force: true });
      else {
        const record = runRecordOf(folder, plan, history, verdict, environment, catalog);
        await reportStage(folder, record, undefined, catalog);
      }
      return report;
    } catch (error) {
      if (signal?.aborted) rmSync(folder.path, { recursive: true, force: true });
      const surroundings = [ExistingClusterError, MachineFailedError];
      if (isMachineError(error) || surroundings.some((kind) => error instanceof kind)) throw error;
      return crashReport(task, (error as Error).message, performance.now() - began);
    }
  }
}

export interface RunAgainOptions {
  readonly plan: Plan;
  readonly cluster: ClusterKind;
  /** Folder for the run; its old contents are removed. */
  readonly folder: RunFolder;
  readonly signal: AbortSignal;
  readonly catalog: Catalog;
}

/** Runs a plan on a real cluster and returns the verdict; undefined if the run ended early. */
export async function runAgain(options: RunAgainOptions): Promise<Verdict | undefined> {
  const { plan, folder, catalog } = options;
  try {
    folder.empty();
    await executeRun(options);
    return (await checkStage(folder, plan, catalog)).verdict;
  } catch {
    return undefined;
  }
}

/** Repeats runs that failed on a real cluster, to count how often their plans fail: no two runs there are the same. */
export class ClusterReruns {
  readonly runs: number;
  readonly #signal: AbortSignal;
  readonly #catalog: Catalog;
  /** Verdicts of the repeated runs, by the folder of the failed run: it may have shown several failures. */
  readonly #verdicts = new Map<string, Promise<readonly Verdict[]>>();

  /** @param runs number of times that each plan is repeated */
  constructor(runs: number, signal: AbortSignal, catalog: Catalog) {
    this.#catalog = catalog;
    this.runs = runs;
    this.#signal = signal;
  }

  /**
   * Counts the repeated runs that fail in the same way; returns undefined if none ended properly.
   * @param kept folder of the run that failed
   */
  async count(
    plan: Plan,
    cluster: ClusterKind,
    failure: FailureKind,
    kept: RunFolder,
  ): Promise<Frequency | undefined> {
    let verdicts = this.#verdicts.get(kept.path);
    if (!verdicts) this.#verdicts.set(kept.path, (verdicts = this.#run(plan, cluster, kept)));
    const all = await verdicts;
    const failed = all.filter((verdict) => hasFailure(verdict, failure)).length;
    return all.length > 0 ? { failed, of: all.length } : undefined;
  }

  /** Repeats a plan, one run after the other, because several at once would slow each other down. */
  async #run(plan: Plan, cluster: ClusterKind, kept: RunFolder): Promise<readonly Verdict[]> {
    const verdicts: Verdict[] = [];
    const folder = new RunFolder(`${kept.path}-again`);
    for (let run = 0; run < this.runs && !this.#signal.aborted; run++) {
      const verdict = await runAgain({
        plan,
        cluster,
        folder,
        signal: this.#signal,
        catalog: this.#catalog,
      });
      if (verdict) verdicts.push(verdict);
      rmSync(folder.path, { recursive: true, force: true });
    }
    return verdicts;
  }
}

/** Number of runs after which a smaller plan counts as one that does not fail. */
const TRIES = 3;

/** Time, in milliseconds, that a plan continues after the failure was first visible. */
const AFTERMATH_MS = 100;

export interface ClusterShrinkOptions extends Pick<ShrinkOptions, 'budgetMs' | 'signal' | 'onProgress'> {
  readonly plan: Plan;
  readonly failure: FailureKind;
  readonly cluster: ClusterKind;
  readonly catalog: Catalog;
  /** History and verdict of the run that failed. */
  readonly seen: { readonly history: History; readonly verdict: Verdict };
  /** Number of clusters that run at the same time. */
  readonly workers: number;
  /** Number of times that the smallest plan is repeated, to count how often it fails. */
  readonly reruns: number;
  /** Folder for the smallest run that failed. */
  readonly folder: RunFolder;
}

/** The smallest plan that still fails on the real cluster. */
export interface ShrunkOnCluster extends ShrinkResult {
  /** Number of repeated runs of this plan, and of those that failed. */
  readonly failureRate: Frequency;
}

/**
 * Searches for a smaller plan that still fails on a real cluster, by running each candidate several times. Returns
 * undefined if the plan did not fail again.
 */
export async function shrinkOnCluster(options: ClusterShrinkOptions): Promise<ShrunkOnCluster | undefined> {
  const { plan, failure, cluster, catalog, workers, reruns, folder, signal = never } = options;
  const tries = `${folder.path}-tries`;
  const deadline = performance.now() + (options.budgetMs ?? Infinity);
  let count = 0;
  /** Runs that showed the failure, by the hashes of their histories. */
  const shown = new Map<string, RunFolder>();
  const reproduce = async (task: ReproduceTask): Promise<Reproduction | undefined> => {
    for (const neighbor of task.perturbations) {
      // A run takes seconds, so one that begins after the deadline would end much too late.
      if (signal.aborted || performance.now() > deadline) return undefined;
      const run = new RunFolder(join(tries, String(++count)));
      const candidate = perturbPlan(task.plan, neighbor);
      const verdict = await runAgain({ plan: candidate, cluster, folder: run, signal, catalog });
      const hash = run.readEnvironment()?.historyHash;
      if (verdict && hash !== undefined && hasFailure(verdict, failure)) {
        shown.set(hash, run);
        return { perturbation: neighbor, hash };
      }
      rmSync(run.path, { recursive: true, force: true });
    }
    return undefined;
  };
  const search = (from: Plan): Promise<ShrinkResult | undefined> =>
    shrink({ ...options, plan: from, runner: { workers, reproduce }, attempts: TRIES, realTime: true });
  try {
    const untilMs = momentOf(failure, options.seen) + AFTERMATH_MS;
    const shorter =
      untilMs < plan.timeLimitMs ? await search(withoutWindow(plan, untilMs, plan.timeLimitMs)) : undefined;
    const shrunk = shorter ?? (await search(plan));
    const run = shrunk && shown.get(shrunk.hash);
    if (!run) return undefined;
    rmSync(folder.path, { recursive: true, force: true });
    renameSync(run.path, folder.path);
    let [failed, of] = [0, 0];
    while (of < reruns && !signal.aborted) {
      const again = new RunFolder(join(tries, 'again'));
      const verdict = await runAgain({ plan: shrunk.plan, cluster, folder: again, signal, catalog });
      of++;
      if (verdict && hasFailure(verdict, failure)) failed++;
    }
    return { ...shrunk, failureRate: { failed, of } };
  } finally {
    rmSync(tries, { recursive: true, force: true });
  }
}

const never = new AbortController().signal;

/** Returns the time, in milliseconds, at which a failure was visible; Infinity if only the end of the run showed it. */
function momentOf(
  { guarantee, kind }: FailureKind,
  { history, verdict }: ClusterShrinkOptions['seen'],
): number {
  const operations = new Map(history.operations.map((operation) => [operation.index, operation]));
  const moments = verdict.results
    .filter((result) => result.guarantee === guarantee)
    .flatMap(({ anomalies }) => anomalies)
    .filter((anomaly) => anomaly.kind === kind)
    .map((anomaly) =>
      Math.max(
        ...anomaly.operations.map((index) => {
          const operation = operations.get(index);
          return !operation || operation.final ? Infinity : operation.endedAt / 1e6;
        }),
      ),
    );
  return Math.min(Infinity, ...moments);
}
