import type { Catalog } from '../../run/catalog.js';
import { currentCommit } from '../../run/current-commit.js';
import type { Blob, CampaignFile } from './campaign-files.js';
import { CampaignFolder } from './campaign-folder.js';
import type { Campaign, Shard } from './campaign.js';
import { ClusterRunner } from './cluster-runner.js';
import type { Conclusion } from './conclusion.js';
import { earlierNights } from './earlier-nights.js';
import type { KnownFailure } from './known-failures.js';
import { runAlone } from './run-alone.js';
import { runCampaign } from './run-campaign.js';
import { keepRunning, noteEnded, noteRunning, type Session, takeCampaign } from './running.js';
import { SeedPool, type SeedPoolOptions } from './seed-pool.js';
import { type FailureTally, inOrder, newFailures, tallied, type Tally } from './tally.js';
import type { Night } from './trend.js';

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
  readonly pool: Omit<SeedPoolOptions, 'worker'>;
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
  readonly #pool: SeedPool;
  readonly #letGo: () => void;
  readonly #note: Session;
  #earlier: readonly Night[] = [];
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
    this.#known = Object.keys(tallied(before).failures);
    this.#note = {
      phase: 'seeds',
      since: new Date().toISOString(),
      doneBefore: before.length,
      workers: pool.workers,
      ...(this.leftMs !== undefined && { budgetMs: this.leftMs }),
      ...(this.seeds !== undefined && { seeds: this.seeds }),
    };
    this.#letGo = keepRunning(folder.path);
    noteRunning(folder.path, this.#note);
    this.#pool = new SeedPool(pool);
  }

  /** Runs the seeds that are left, in simulation or on real clusters, until the signal ends them. */
  async runSeeds({ signal, onFailure, onTally }: SessionListener): Promise<Blob> {
    const { folder, campaign, leftMs } = this;
    const { catalog, pool, store, trend: regions, maxFailures = Infinity } = this.#options;
    // A single shard cannot be compared with whole nights.
    if (this.#shard.count === 1) this.#earlier = earlierNights({ campaign, folder, store, regions });
    const seen = new Set(this.#known);
    const isSimulated = campaign.cells.every(({ settings }) => settings.cluster === 'simulation');
    const clusters = isSimulated ? undefined : new ClusterRunner(folder, pool.workers, catalog);
    const result = await runCampaign({
      campaign,
      shard: this.#shard,
      folder,
      catalog,
      runner: clusters ?? this.#pool,
      runAlone: (task, ended) => runAlone({ task, folder: folder.path, pool }, ended),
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
    const tally = inOrder(result.tally);
    return {
      ...(folder.read() as CampaignFile),
      tally,
      wallMs: this.#spentMs + result.wallMs,
      complete: result.complete,
      ...(result.stopped && { stoppedAfter: newFailures(tally).length }),
    };
  }

  /** Returns what the conclusion of the campaign needs, and notes that it has begun. */
  concluding(blob: Blob): Omit<Conclusion, 'commandFor' | 'signal' | 'onStep'> {
    const { catalog, shrinkBudgetMs, reruns } = this.#options;
    noteRunning(this.folder.path, { ...this.#note, phase: 'failures' });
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
    noteEnded(this.folder.path);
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
    takeCampaign(path, {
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
    noteEnded(folder.path);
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
