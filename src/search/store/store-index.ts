// A read-only, cached index of a store, for `report --serve`. The store is untrusted and may change at any time, so a
// directory that cannot be read is listed as damaged, and no module is ever loaded.
//
// Reading order: this file; store-folders.ts; then stored-runs.ts, campaign-summary.ts and experiment-outcomes.ts.

import { statSync } from 'node:fs';
import { join } from 'node:path';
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
  /** The directories that look like a run or a campaign but cannot be read, with the reasons. */
  readonly damaged: readonly { readonly path: string; readonly why: string }[];
}

/** A set of experiments in a listing of the store. */
export interface ExperimentsSummary {
  /** Its directory, relative to the store. */
  readonly path: string;
  readonly table: ExperimentTable;
}

/** The files whose modification times and sizes invalidate a cached summary. */
const watchedFiles = {
  run: summaryFiles,
  experiments: ['experiments.json'],
  campaign: ['campaign.json', 'blob.json', 'journal.jsonl', 'running.json', 'index.html'],
} satisfies Readonly<Record<FolderKind, readonly string[]>>;

/** How long a listing is reused, so that a page with several requests reads the store once. */
const FRESH_MS = 500;

interface CacheEntry {
  readonly stamp: string;
  readonly summary: RunSummary | CampaignSummary | ExperimentsSummary | { readonly why: string };
}

/** An index of a store. A directory is read again only if its files have changed. */
export class StoreIndex {
  readonly store: string;
  readonly catalog: Catalog;
  #cache = new Map<string, CacheEntry>();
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
    const cache = new Map<string, CacheEntry>();
    for (const folder of storeFolders(this.store)) {
      const entry = this.#entryOf(folder);
      cache.set(folder.path, entry);
      const { summary } = entry;
      if ('why' in summary) damaged.push({ path: folder.path, why: summary.why });
      else if ('blob' in summary) campaigns.push(summary);
      else if ('table' in summary) experiments.push(summary);
      else runs.push(summary);
    }
    this.#cache = cache;
    runs.sort((a, b) => b.startedAt - a.startedAt || (a.path < b.path ? 1 : -1));
    campaigns.sort((a, b) => (a.blob.startedAt < b.blob.startedAt ? 1 : -1));
    experiments.sort((a, b) => (a.table.startedAt < b.table.startedAt ? 1 : -1));
    this.#listing = { runs, campaigns, experiments, damaged };
    this.#listedAt = performance.now();
    return this.#listing;
  }

  /** Returns the current state of the campaign at a path, without reading the rest of the store. */
  campaign(path: string): CampaignSummary | undefined {
    const folder = folderAt(this.store, path);
    if (folder?.kind !== 'campaign') return undefined;
    const entry = this.#entryOf(folder);
    this.#cache.set(path, entry);
    return 'blob' in entry.summary ? entry.summary : undefined;
  }

  /** Returns the run at a path. */
  run(path: string): RunSummary | undefined {
    const folder = folderAt(this.store, path);
    if (folder?.kind !== 'run') return undefined;
    const { summary } = this.#entryOf(folder);
    return 'seed' in summary ? summary : undefined;
  }

  #entryOf(folder: StoreFolder): CacheEntry {
    const stamp = watchedFiles[folder.kind]
      .map((name) => (folder.files.has(name) ? stampOf(join(this.store, folder.path, name)) : ''))
      .join('|');
    const before = this.#cache.get(folder.path);
    // A campaign's process can die without changing a file, so running campaigns are always read again.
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
