import { join } from 'node:path';
import type { Blob } from '../../search/campaign/campaign-files.js';
import { CampaignFolder } from '../../search/campaign/campaign-folder.js';
import type { JournalFollower } from '../../search/campaign/journal-follower.js';
import { type Running, whoRuns } from '../../search/campaign/running.js';
import { matrixOf } from '../../search/campaign/trend.js';
import type { StoreFolder } from './store-folders.js';

/** Summary of a campaign in lists. */
export interface CampaignSummary {
  /** Path of its folder, relative to the store. */
  readonly path: string;
  /** Results so far. */
  readonly blob: Blob;
  /** The process that runs the campaign; absent when none is alive. */
  readonly running?: Running;
  /** A text that is equal for campaigns with the same matrix. */
  readonly matrix: string;
  readonly hasReport: boolean;
}

/**
 * Summarises a campaign from its blob or, where that is missing or out of date, from its journal.
 * @param follower reads the campaign's journal, and remembers what it has read before
 * @throws CampaignFolderError when the folder does not belong to a campaign of this version
 */
export function readCampaignSummary(
  store: string,
  { path, files }: StoreFolder,
  follower: JournalFollower,
): CampaignSummary {
  const folder = new CampaignFolder(join(store, path));
  const running = files.has('running.json') ? whoRuns(folder.path) : undefined;
  const written = files.has('blob.json') ? folder.readBlob() : undefined;
  const isSettled = written && (written.complete || !files.has('journal.jsonl')) && !running;
  const blob = isSettled ? written : fromJournal(folder, follower, running);
  return {
    path,
    blob,
    ...(running && { running }),
    matrix: matrixOf(blob.campaign),
    hasReport: files.has('index.html'),
  };
}

/** Summarises a campaign that is running or was interrupted. */
function fromJournal(folder: CampaignFolder, follower: JournalFollower, running: Running | undefined): Blob {
  const file = folder.read() ?? folder.outcome();
  const tally = follower.read(file);
  // Several seeds ran at the same time, so the sum of their times is divided by the number of workers.
  const wallMs = follower.wallMs / Math.max(1, running?.workers ?? 1);
  return { ...file, tally, wallMs, complete: false };
}
