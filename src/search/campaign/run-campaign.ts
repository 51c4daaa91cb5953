import { ReplicaError } from '../../api/host.js';
import { builtIn, type Catalog } from '../../run/catalog.js';
import { BegunSeeds } from './begun-seeds.js';
import type { CampaignFolder } from './campaign-folder.js';
import { type Campaign, hasSeed, type Shard, taskNumber, tasksOf } from './campaign.js';
import type { SeedReport, SeedTask } from './seed-task.js';
import { tallied, type Tally, withReport } from './tally.js';

/** Runs the seeds of a campaign, on threads that simulate or on real clusters. */
export interface SeedRunner {
  /** Number of seeds that run at the same time. */
  readonly workers: number;
  /**
   * Runs a seed. A run that throws is reported as a crash; this rejects only when the machine itself fails, which ends
   * the campaign.
   */
  readonly run: (task: SeedTask, signal?: AbortSignal) => Promise<SeedReport>;
}

export interface RunCampaignOptions {
  readonly campaign: Campaign;
  readonly shard: Shard;
  readonly folder: CampaignFolder;
  readonly runner: SeedRunner;
  /** Catalogue of the campaign's targets; default: that of splitbrain. */
  readonly catalog?: Catalog;
  /**
   * Runs a seed that was running when an earlier process of the campaign ended. It does so in a separate process, which
   * the seed may crash, and never rejects because of the seed. By default the runner runs it like any other.
   */
  readonly runAlone?: SeedRunner['run'];
  /** Milliseconds after which no further seed is begun. */
  readonly budgetMs?: number;
  /** Returns whether the campaign has found enough to stop: seeds that are running still end, no further one is begun. */
  readonly isEnough?: (tally: Tally) => boolean;
  readonly signal?: AbortSignal;
  readonly onReport?: (report: SeedReport, tally: Tally) => void;
}

export interface CampaignResult {
  readonly tally: Tally;
  /** True if every seed that was asked for has run, all of the time was used, or enough was found. */
  readonly complete: boolean;
  /** True if seeds were left out because enough was found. */
  readonly stopped: boolean;
  /** Milliseconds that this session took; earlier sessions of the same campaign are not included. */
  readonly wallMs: number;
}

/**
 * Runs the seeds of a shard that have no report in its folder yet, several at once, and writes each report as the seed
 * ends. When the signal is aborted it returns at once; seeds that are still running are lost, and run again the next
 * time.
 *
 * Seeds that were running when an earlier process ended come first, one at a time: most processes are killed from
 * outside, but one of these seeds may have crashed it.
 * @throws ReplicaError if the target's code cannot be simulated, which says nothing about its guarantees
 */
export async function runCampaign(options: RunCampaignOptions): Promise<CampaignResult> {
  const { campaign, shard, folder, runner, budgetMs = Infinity, signal, onReport } = options;
  const { catalog = builtIn, isEnough } = options;
  const began = performance.now();
  const before = folder.reports();
  const known = folder.read();
  let tally = tallied(before, known);
  const done = new Set(before.map(({ number }) => number));
  const begun = new BegunSeeds(folder.path);
  let complete = true;
  let stopped = false;
  /** Returns whether to begin another seed. */
  const goesOn = (): boolean => {
    if (signal?.aborted) complete = false;
    else if (isEnough?.(tally)) stopped = true;
    // When a number of seeds was asked for, running out of time leaves some of them undone.
    else if (performance.now() - began >= budgetMs) complete &&= campaign.seeds === undefined;
    else return true;
    return false;
  };
  const settle = async (task: SeedTask, run: Promise<SeedReport>): Promise<void> => {
    const report = await run;
    if (signal?.aborted) {
      complete = false;
      return;
    }
    if (report.replicaError !== undefined) {
      // The seed did not crash this process, so a resumed campaign need not run it in isolation.
      begun.keepOnly([]);
      throw new ReplicaError(`Seed ${report.seed}: ${report.replicaError}`);
    }
    folder.note(report);
    done.add(task.number);
    tally = withReport(tally, report, known);
    onReport?.(report, tally);
  };
  const runNow = (task: SeedTask): Promise<SeedReport> => {
    begun.note(task.number);
    return runner.run(task, signal);
  };
  const suspects = begun.numbers().filter((number) => !done.has(number) && hasSeed(campaign, number));
  // A last line that was cut off must not run into the next one.
  begun.keepOnly(suspects);
  const runSuspects = async (): Promise<void> => {
    for (const number of suspects) {
      if (!goesOn()) return;
      const task = taskNumber(campaign, number, catalog);
      await settle(task, options.runAlone?.(task, signal) ?? runner.run(task, signal));
    }
  };
  const tasks = tasksOf(campaign, shard, catalog);
  const work = async (): Promise<void> => {
    for (const task of tasks) {
      if (done.has(task.number)) continue;
      if (!goesOn()) return;
      await settle(task, runNow(task));
    }
  };
  const all = async (): Promise<void> => {
    await runSuspects();
    await Promise.all(Array.from({ length: runner.workers }, work));
  };
  const aborted = new Promise<void>((resolve) => {
    signal?.addEventListener('abort', () => resolve(), { once: true });
  });
  await Promise.race([all(), aborted]);
  begun.keepOnly(suspects.filter((number) => !done.has(number)));
  return { tally, complete: complete && !signal?.aborted, stopped, wallMs: performance.now() - began };
}
