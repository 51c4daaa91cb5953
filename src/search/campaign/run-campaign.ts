import { ReplicaError } from '../../api/host.js';
import type { Catalog } from '../../run/catalog.js';
import { currentCommit } from '../../run/version.js';
import { type Blob, type CampaignFile, CampaignFolder, StartedSeeds } from './campaign-folder.js';
import { type Campaign, hasSeed, type Shard, taskNumber, tasksOf } from './campaign.js';
import { ClusterRunner } from './cluster-runs.js';
import type { Conclusion } from './conclude-campaign.js';
import type { KnownFailure } from './failure.js';
import { acquireLock, releaseLock, renewLock, type SessionInfo, updateLock } from './lock.js';
import type { SeedReport, SeedRunner, SeedTask } from './run-seed.js';
import { addReport, type FailureTally, newFailures, sortTally, type Tally, tallyOf } from './tally.js';
import { earlierCampaigns, type TrendPoint } from './trend.js';
import { runIsolated, WorkerPool, type WorkerPoolOptions } from './worker-pool.js';

export interface RunCampaignOptions {
  readonly campaign: Campaign;
  readonly shard: Shard;
  readonly folder: CampaignFolder;
  readonly runner: SeedRunner;
  /** Catalogue of the campaign's targets; default: that of splitbrain. */
  readonly catalog: Catalog;
  /**
   * Runs a seed that was running when an earlier process of the campaign ended. It does so in a separate process, which
   * the seed may crash, and never rejects because of the seed. By default the runner runs it like any other.
   */
  readonly runIsolated?: SeedRunner['run'];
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
  const { catalog, isEnough } = options;
  const began = performance.now();
  const before = folder.reports();
  const known = folder.read();
  let tally = tallyOf(before, known);
  const done = new Set(before.map(({ number }) => number));
  const begun = new StartedSeeds(folder.path);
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
    folder.appendReport(report);
    done.add(task.number);
    tally = addReport(tally, report, known);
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
      await settle(task, options.runIsolated?.(task, signal) ?? runner.run(task, signal));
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

/** Settings of a campaign that do not change its seeds. */
export interface SessionOptions {
  readonly catalog: Catalog;
  readonly seedIsGiven: boolean;
  readonly fresh: boolean;
  readonly store: string;
  readonly budgetMs: number | undefined;
  /** Number of different new failures after which the campaign stops. */
  readonly maxFailures: number | undefined;
  /** Failures that do not fail the campaign. */
  readonly knownFailures: readonly KnownFailure[];
  /** Folders with earlier campaigns, in addition to those in the store. */
  readonly trend: readonly string[];
  /** Maximum time for making a failure smaller, in milliseconds; 0 leaves failures as they are. */
  readonly shrinkBudgetMs: number;
  /** Number of times that a plan that failed on a real cluster is run there again. */
  readonly reruns: number;
  readonly pool: WorkerPoolOptions;
  /** The program that `runIsolated` starts. */
  readonly isolatedSeedProgram: URL;
}

/** Callbacks of a session while its seeds run. */
export interface SessionListener {
  readonly signal: AbortSignal;
  /** Called once for each failure that no earlier seed showed. */
  readonly onFailure?: (failure: FailureTally) => void;
  /** Called with the results so far after each seed. */
  readonly onTally?: (tally: Tally) => void;
}

/**
 * A campaign that this process works on: a new one, or an interrupted one with the same settings. No other process works on it
 * until it is closed.
 */
export class CampaignSession {
  readonly folder: CampaignFolder;
  readonly campaign: Campaign;
  /** Number of seeds that earlier sessions have done. */
  readonly doneBefore: number;
  /** Milliseconds left of the campaign's budget; absent where it has none. */
  readonly leftMs?: number;
  /** Number of seeds of this shard; absent where only time limits them. */
  readonly seeds?: number;
  readonly #shard: Shard;
  readonly #options: SessionOptions;
  readonly #pool: WorkerPool;
  readonly #letGo: () => void;
  readonly #note: SessionInfo;
  #earlier: readonly TrendPoint[] = [];
  /** Names of the failures of earlier sessions. */
  readonly #known: readonly string[];
  /** Milliseconds that earlier sessions worked. */
  readonly #spentMs: number;

  constructor(asked: Campaign, shard: Shard, options: SessionOptions) {
    const { budgetMs, pool } = options;
    const { folder, campaign } = folderFor(asked, shard, options);
    const before = folder.reports();
    this.folder = folder;
    this.campaign = campaign;
    this.doneBefore = before.length;
    this.#spentMs = before.reduce((sum, { wallMs }) => sum + wallMs, 0) / pool.workers;
    if (budgetMs !== undefined) this.leftMs = Math.max(0, budgetMs - this.#spentMs);
    if (campaign.seeds !== undefined) this.seeds = Math.ceil(campaign.seeds / shard.count);
    this.#shard = shard;
    this.#options = options;
    this.#known = Object.keys(tallyOf(before).failures);
    this.#note = {
      phase: 'seeds',
      since: new Date().toISOString(),
      doneBefore: before.length,
      workers: pool.workers,
      ...(this.leftMs !== undefined && { budgetMs: this.leftMs }),
      ...(this.seeds !== undefined && { seeds: this.seeds }),
    };
    this.#letGo = renewLock(folder.path);
    updateLock(folder.path, this.#note);
    this.#pool = new WorkerPool(pool);
  }

  /** Runs the seeds that are left, in simulation or on real clusters, until the signal ends them. */
  async runSeeds({ signal, onFailure, onTally }: SessionListener): Promise<Blob> {
    const { folder, campaign, leftMs } = this;
    const { catalog, pool, store, trend: regions, maxFailures = Infinity } = this.#options;
    // A single shard cannot be compared with whole nights.
    if (this.#shard.count === 1) this.#earlier = earlierCampaigns({ campaign, folder, store, regions });
    const seen = new Set(this.#known);
    const isSimulated = campaign.cells.every(({ settings }) => settings.cluster === 'simulation');
    const clusters = isSimulated ? undefined : new ClusterRunner(folder, pool.workers, catalog);
    const result = await runCampaign({
      campaign,
      shard: this.#shard,
      folder,
      catalog,
      runner: clusters ?? this.#pool,
      runIsolated: (task, ended) =>
        runIsolated(this.#options.isolatedSeedProgram, { task, folder: folder.path, pool }, ended),
      signal,
      ...(leftMs !== undefined && { budgetMs: leftMs }),
      isEnough: (tally) => newFailures(tally).length >= maxFailures,
      onReport: (_report, tally) => {
        for (const [name, failure] of Object.entries(tally.failures)) {
          if (!seen.has(name)) onFailure?.(failure);
          seen.add(name);
        }
        onTally?.(tally);
      },
    });
    // Clusters are removed even after an interruption.
    await clusters?.close();
    const tally = sortTally(result.tally);
    return {
      ...(folder.read() as CampaignFile),
      tally,
      wallMs: this.#spentMs + result.wallMs,
      complete: result.complete,
      ...(result.stopped && { stoppedAfter: newFailures(tally).length }),
    };
  }

  /** Returns what the conclusion of the campaign needs, and notes that it has begun. */
  concluding(blob: Blob): Omit<Conclusion, 'commandFor' | 'describe' | 'signal' | 'onStep'> {
    const { catalog, shrinkBudgetMs, reruns } = this.#options;
    updateLock(this.folder.path, { ...this.#note, phase: 'failures' });
    return {
      folder: this.folder,
      blob,
      pool: this.#pool,
      catalog,
      shrinkBudgetMs,
      reruns,
      earlier: this.#earlier,
    };
  }

  /** Ends the threads, and lets other processes work on the campaign. */
  async close(): Promise<void> {
    this.#letGo();
    releaseLock(this.folder.path);
    await this.#pool.close();
  }
}

/**
 * Returns the folder of an interrupted campaign with the same settings, or a new one. No other process uses it, even if
 * it begins the same campaign at the same time.
 */
function folderFor(
  campaign: Campaign,
  shard: Shard,
  { seedIsGiven, fresh, store, knownFailures, pool }: SessionOptions,
): { folder: CampaignFolder; campaign: Campaign } {
  const commit = currentCommit();
  const about = {
    campaign,
    shard,
    ...(commit !== undefined && { commit }),
    ...(knownFailures.length > 0 && { knownFailures }),
  };
  const take = ({ path }: CampaignFolder): boolean =>
    acquireLock(path, {
      phase: 'seeds',
      since: new Date().toISOString(),
      doneBefore: 0,
      workers: pool.workers,
    });
  const isSameAsked = (file: CampaignFile): boolean =>
    file.commit === commit &&
    JSON.stringify(file.knownFailures ?? []) === JSON.stringify(knownFailures) &&
    isSame(file, campaign, shard, seedIsGiven);
  for (const folder of fresh ? [] : CampaignFolder.unfinished(store, isSameAsked)) {
    if (!take(folder)) continue;
    // Another process may have finished it in the meantime.
    if (folder.isUnfinished()) return { folder, campaign: (folder.read() as CampaignFile).campaign };
    releaseLock(folder.path);
  }
  for (;;) {
    const folder = CampaignFolder.create(store, about, new Date());
    // Until it is taken, it looks like an interrupted one.
    if (take(folder)) return { folder, campaign };
  }
}

/** Returns whether a campaign has the same settings. The seed is compared only if it was given. */
function isSame(file: CampaignFile, campaign: Campaign, shard: Shard, seedIsGiven: boolean): boolean {
  const essence = (one: Campaign, part: Shard): string => {
    const cells = one.cells.map(({ name, settings }) => ({ name, settings: { ...settings, seed: '' } }));
    return JSON.stringify([one.seeds, one.swarm, one.canary, cells, part.index, part.count]);
  };
  if (seedIsGiven && file.campaign.seed !== campaign.seed) return false;
  return essence(file.campaign, file.shard) === essence(campaign, shard);
}
