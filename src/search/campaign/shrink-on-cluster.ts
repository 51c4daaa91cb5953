import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterKind } from '../../api/cluster.js';
import type { Plan } from '../../api/plan.js';
import type { Verdict } from '../../api/verdict.js';
import type { History } from '../../history/operation.js';
import { withoutWindow } from '../../plan/shrinking/without-window.js';
import { varyPlan } from '../../plan/vary-plan.js';
import type { Catalog } from '../../run/catalog.js';
import { RunFolder } from '../../run/run-folder.js';
import { runAgain } from './cluster-reruns.js';
import type { Frequency } from './regression.js';
import { type FailureKind, type ReproduceTask, type Reproduction, shows } from './reproduce.js';
import { shrink, type ShrinkOptions, type Shrunk } from './shrink.js';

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
export interface ShrunkOnCluster extends Shrunk {
  /** Number of repeated runs of this plan, and of those that failed. */
  readonly seen: Frequency;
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
    for (const neighbor of task.neighbors) {
      // A run takes seconds, so one that begins after the deadline would end much too late.
      if (signal.aborted || performance.now() > deadline) return undefined;
      const run = new RunFolder(join(tries, String(++count)));
      const candidate = varyPlan(task.plan, neighbor);
      const verdict = await runAgain({ plan: candidate, cluster, folder: run, signal, catalog });
      const hash = run.readEnvironment()?.historyHash;
      if (verdict && hash !== undefined && shows(verdict, failure)) {
        shown.set(hash, run);
        return { neighbor, hash };
      }
      rmSync(run.path, { recursive: true, force: true });
    }
    return undefined;
  };
  const search = (from: Plan): Promise<Shrunk | undefined> =>
    shrink({ ...options, plan: from, runner: { workers, reproduce }, patience: TRIES, realTime: true });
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
      if (verdict && shows(verdict, failure)) failed++;
    }
    return { ...shrunk, seen: { failed, of } };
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
