import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { Campaign } from './campaign.js';
import type { Blob } from './campaign-files.js';
import { CampaignFolder, CampaignFolderError } from './campaign-folder.js';
import { matrixOf, type Night, nightOf } from './trend.js';

export interface EarlierNightsOptions {
  /** The current campaign; only earlier ones with the same matrix are found. */
  readonly campaign: Campaign;
  /** Folder of the current campaign, which is left out. */
  readonly folder: CampaignFolder;
  readonly store: string;
  /** Further folders to search, each that of a campaign or of several. */
  readonly regions: readonly string[];
}

/**
 * Finds the results of earlier campaigns with the same cells and settings, in the store and in the given places. Single
 * shards are left out: they are only parts of a campaign.
 * @throws CampaignFolderError when one of the places neither belongs to a campaign nor contains one
 */
export function earlierNights({ campaign, folder, store, regions }: EarlierNightsOptions): Night[] {
  const matrix = matrixOf(campaign);
  const own = real(folder.path);
  const blobs = new Map<string, Blob>();
  const take = (path: string, blob: Blob | undefined): void => {
    if (!blob || real(path) === own || blob.shard.count > 1 || matrixOf(blob.campaign) !== matrix) return;
    // The same campaign may be both in the store and in one of the places.
    blobs.set(`${blob.startedAt} ${blob.campaign.seed}`, blob);
  };
  for (const path of foldersIn(join(store, 'campaigns'))) take(path, readable(path));
  for (const place of regions) {
    const found = existsSync(join(place, 'blob.json')) ? [place] : foldersIn(place);
    const read = found.map((path) => [path, new CampaignFolder(path).readBlob()] as const);
    if (!read.some(([, blob]) => blob)) {
      throw new CampaignFolderError(
        `${place} holds no blob.json, nor does a folder in it: name the folder of an earlier campaign, or one with several of them.`,
      );
    }
    for (const one of read) take(...one);
  }
  return [...blobs.values()].map(nightOf);
}

function foldersIn(path: string): string[] {
  if (!existsSync(path)) return [];
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => join(path, entry.name));
}

/** Reads a blob; returns undefined for a damaged one, which must not keep the current campaign from being reported. */
function readable(path: string): Blob | undefined {
  try {
    return new CampaignFolder(path).readBlob();
  } catch {
    return undefined;
  }
}

const real = (path: string): string => (existsSync(path) ? realpathSync(path) : path);
