import { cpSync, existsSync, lstatSync } from 'node:fs';
import { basename, relative } from 'node:path';
import { type Blob, CampaignFolder, CampaignFolderError } from './campaign-folder.js';
import type { Campaign } from './campaign.js';
import { emptyTally, type FailureTally, mergeTallies, sortTally } from './tally.js';

/**
 * Merges the results of a campaign's shards.
 * @param folders those of the shards, in any order
 * @throws CampaignFolderError when a folder does not belong to a shard, or to one of another version, or when they are
 * not different shards of one campaign
 */
export function mergeCampaigns(folders: readonly CampaignFolder[]): Blob {
  const blobs = folders.map((folder) => ({ folder, blob: folder.outcome() }));
  const [first] = blobs;
  if (!first) throw new CampaignFolderError('There is nothing to merge: name the folders of the shards.');
  const { count } = first.blob.shard;
  const seen = new Map<number, string>();
  for (const { folder, blob } of blobs) {
    if (essence(blob.campaign) !== essence(first.blob.campaign) || blob.shard.count !== count) {
      throw new CampaignFolderError(
        `${folder.path} and ${first.folder.path} belong to different campaigns. All shards need the same options, including --seed.`,
      );
    }
    if (blob.commit !== first.blob.commit) {
      const commits = [first.blob, blob].map(({ commit = 'none' }) => commit).join(' and ');
      throw new CampaignFolderError(
        `${first.folder.path} and ${folder.path} ran different code: commits ${commits}.`,
      );
    }
    const twin = seen.get(blob.shard.index);
    if (twin !== undefined) {
      throw new CampaignFolderError(
        `${twin} and ${folder.path} are both shard ${blob.shard.index} of ${count}.`,
      );
    }
    seen.set(blob.shard.index, folder.path);
  }
  const missing = Array.from({ length: count }, (_, index) => index + 1).filter((index) => !seen.has(index));
  const sorted = blobs.map(({ blob }) => blob).sort((a, b) => a.shard.index - b.shard.index);
  const cutOff = sorted.filter(({ complete }) => !complete).map(({ shard }) => shard.index);
  const complete = missing.length === 0 && cutOff.length === 0;
  const stopped = sorted.find(({ stoppedAfter }) => stoppedAfter !== undefined);
  return {
    version: 1,
    campaign: first.blob.campaign,
    shard: { index: 1, count: 1 },
    ...(first.blob.commit !== undefined && { commit: first.blob.commit }),
    startedAt: sorted.map(({ startedAt }) => startedAt).sort()[0] as string,
    ...(first.blob.knownFailures && { knownFailures: first.blob.knownFailures }),
    tally: sortTally(sorted.reduce((sum, { tally }) => mergeTallies(sum, tally), emptyTally)),
    wallMs: sorted.reduce((sum, { wallMs }) => sum + wallMs, 0),
    complete,
    ...(stopped?.stoppedAfter !== undefined && { stoppedAfter: stopped.stoppedAfter }),
    ...(!complete && { incompleteShards: { count, missing, interrupted: cutOff } }),
  };
}

/** Reports of a run, whose commands name the folder that they were written in. */
const REPORTS: readonly string[] = ['index.html', 'junit.xml', 'summary.md'];

/**
 * Copies the runs that shards kept of a failure into the merged campaign's folder, so that nothing is run or shrunk
 * twice. Their reports are left out: written again, they name the new folder.
 */
export function copySavedRuns(
  { failure, smallest }: FailureTally,
  from: readonly CampaignFolder[],
  to: CampaignFolder,
): void {
  for (const kept of failure ? [undefined, failure] : [undefined]) {
    const place = to.savedRunPath(smallest.number, kept);
    const source = from
      .map((folder) => folder.savedRunPath(smallest.number, kept))
      .find((path) => existsSync(path));
    if (source !== undefined && basename(source) === basename(place) && !existsSync(place)) {
      const isReport = (path: string): boolean => REPORTS.includes(relative(source, path));
      cpSync(source, place, { recursive: true, filter: (path) => isOwn(path) && !isReport(path) });
    }
  }
}

/** Returns whether a path is a folder or file itself: a symbolic link would lead out of the copy. */
function isOwn(path: string): boolean {
  const status = lstatSync(path);
  return status.isDirectory() || status.isFile();
}

const essence = (campaign: Campaign): string => JSON.stringify(campaign);
