import { statSync } from 'node:fs';
import { join } from 'node:path';
import { resolveInside } from '../../base/files.js';
import type { Catalog } from '../../run/catalog.js';
import { type CampaignSummary, JournalFollower, readCampaignSummary } from './campaign-summary.js';
import { type ExperimentTable, readExperimentTable } from './experiment-outcomes.js';
import { folderAt, type FolderKind, type StoreFolder, storeFolders } from './store-folders.js';
import { readRunSummary, type RunSummary, summaryFiles } from './stored-runs.js';

/** Everything in a store, newest first. */
export interface StoreListing {
  readonly runs: readonly RunSummary[];
  readonly campaigns: readonly CampaignSummary[];
  readonly experiments: readonly ExperimentsSummary[];
  /** Folders that look like a run or a campaign but cannot be read, and the reasons. */
  readonly damaged: readonly { readonly path: string; readonly why: string }[];
}

/** Summary of a folder of experiments. */
export interface ExperimentsSummary {
  /** Path of its folder, relative to the store. */
  readonly path: string;
  readonly table: ExperimentTable;
}

/** Files whose times and sizes show whether a folder's summary is out of date. */
const explainer = {
  run: summaryFiles,
  experiments: ['experiments.json'],
  campaign: ['campaign.json', 'blob.json', 'journal.jsonl', 'running.json', 'index.html'],
} satisfies Readonly<Record<FolderKind, readonly string[]>>;

/** Milliseconds for which a listing is used again, so that a page of several requests reads the store once. */
const FRESH_MS = 500;

interface Known {
  readonly stamp: string;
  readonly summary: RunSummary | CampaignSummary | ExperimentsSummary | { readonly why: string };
}

/** A summary of a store. A folder is read again only when its files have changed. */
export class StoreIndex {
  readonly store: string;
  readonly catalog: Catalog;
  #known = new Map<string, Known>();
  readonly #followers = new Map<string, JournalFollower>();
  #listing: StoreListing | undefined;
  #listedAt = -Infinity;

  constructor(store: string, catalog: Catalog) {
    this.catalog = catalog;
    this.store = store;
  }

  /** Lists everything in the store. */
  list(): StoreListing {
    const now = performance.now();
    if (this.#listing && now - this.#listedAt < FRESH_MS) return this.#listing;
    const runs: RunSummary[] = [];
    const campaigns: CampaignSummary[] = [];
    const experiments: ExperimentsSummary[] = [];
    const damaged: { path: string; why: string }[] = [];
    const known = new Map<string, Known>();
    for (const folder of storeFolders(this.store)) {
      const entry = this.#entryOf(folder);
      known.set(folder.path, entry);
      const { summary } = entry;
      if ('why' in summary) damaged.push({ path: folder.path, why: summary.why });
      else if ('blob' in summary) campaigns.push(summary);
      else if ('table' in summary) experiments.push(summary);
      else runs.push(summary);
    }
    this.#known = known;
    runs.sort((a, b) => b.startedAt - a.startedAt || (a.path < b.path ? 1 : -1));
    campaigns.sort((a, b) => (a.blob.startedAt < b.blob.startedAt ? 1 : -1));
    experiments.sort((a, b) => (a.table.startedAt < b.table.startedAt ? 1 : -1));
    this.#listing = { runs, campaigns, experiments, damaged };
    this.#listedAt = performance.now();
    return this.#listing;
  }

  /**
   * Returns the current state of one campaign without reading the rest of the store; undefined where there is none at
   * this path.
   */
  campaign(path: string): CampaignSummary | undefined {
    if (path === '' || resolveInside(this.store, path) === undefined) return undefined;
    const folder = folderAt(this.store, path);
    if (folder?.kind !== 'campaign') return undefined;
    const entry = this.#entryOf(folder);
    this.#known.set(path, entry);
    return 'blob' in entry.summary ? entry.summary : undefined;
  }

  /** Returns one run; undefined where there is none at this path. */
  run(path: string): RunSummary | undefined {
    if (path === '' || resolveInside(this.store, path) === undefined) return undefined;
    const folder = folderAt(this.store, path);
    if (folder?.kind !== 'run') return undefined;
    const { summary } = this.#entryOf(folder);
    return 'seed' in summary ? summary : undefined;
  }

  #entryOf(folder: StoreFolder): Known {
    const stamp = explainer[folder.kind]
      .map((name) => (folder.files.has(name) ? stampOf(join(this.store, folder.path, name)) : ''))
      .join('|');
    const before = this.#known.get(folder.path);
    // A campaign's process may have ended without changing a file, so running campaigns are always read again.
    if (before?.stamp === stamp && !('running' in before.summary)) return before;
    try {
      return { stamp, summary: this.#read(folder) };
    } catch (error) {
      return { stamp, summary: { why: (error as Error).message } };
    }
  }

  #read(folder: StoreFolder): RunSummary | CampaignSummary | ExperimentsSummary {
    switch (folder.kind) {
      case 'run':
        return readRunSummary(this.store, folder, this.catalog);
      case 'campaign':
        return readCampaignSummary(this.store, folder, this.#followerOf(folder.path));
      case 'experiments':
        return { path: folder.path, table: readExperimentTable(join(this.store, folder.path)) };
    }
  }

  #followerOf(path: string): JournalFollower {
    let follower = this.#followers.get(path);
    if (!follower) {
      follower = new JournalFollower(join(this.store, path, 'journal.jsonl'));
      this.#followers.set(path, follower);
    }
    return follower;
  }
}

function stampOf(file: string): string {
  const { mtimeMs = 0, size = 0 } = statSync(file, { throwIfNoEntry: false }) ?? {};
  return `${mtimeMs}/${size}`;
}
