import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { type Blob, CampaignFolder, CampaignFolderError } from './campaign-folder.js';
import type { Campaign } from './campaign.js';
import type { FailureTally } from './tally.js';

/** Summary of one campaign, shown as a point of the trend. */
export interface TrendPoint {
  /** Time at which the campaign began, in ISO 8601. */
  readonly startedAt: string;
  readonly commit?: string;
  readonly seeds: number;
  readonly valid: number;
  readonly invalid: number;
  readonly unknown: number;
  /** Number of seeds for each kind of failure; a seed with two failures of a kind counts twice. */
  readonly kinds: Readonly<Record<string, number>>;
  /** Failures as texts: cell, guarantee and kind of anomaly, or the message of a crash. */
  readonly failures: readonly string[];
  /** Seeds per second; undefined where it is unknown. */
  readonly rate?: number;
  readonly complete: boolean;
}

/** A campaign compared with the one before it. */
export interface TrendEntry extends TrendPoint {
  /** Failures that the campaign before did not have; undefined for the first campaign. */
  readonly appeared?: readonly string[];
  /** Failures that only the campaign before had. */
  readonly vanished?: readonly string[];
}

/**
 * Returns a text that is the same for campaigns that can be compared: those with the same cells and settings, whatever
 * their seeds.
 */
export function matrixOf({ cells, swarm }: Campaign): string {
  const settings = cells.map(({ name, settings: { seed: _seed, ...same } }) => [name, same]);
  return JSON.stringify([swarm, settings]);
}

/** Summarises a campaign for the trend. */
export function trendPointOf({ tally, startedAt, commit, wallMs, complete }: Blob): TrendPoint {
  const cells = Object.values(tally.cells);
  const sum = (of: (one: (typeof cells)[number]) => number): number =>
    cells.reduce((total, one) => total + of(one), 0);
  const kinds: Record<string, number> = {};
  for (const failure of Object.values(tally.failures)) {
    const kind = failure.failure?.kind ?? 'crash';
    kinds[kind] = (kinds[kind] ?? 0) + failure.seeds;
  }
  return {
    startedAt,
    ...(commit !== undefined && { commit }),
    seeds: tally.seeds,
    valid: sum(({ valid }) => valid),
    invalid: sum(({ invalid }) => invalid),
    unknown: sum(({ unknown }) => unknown),
    kinds,
    failures: [...new Set(Object.values(tally.failures).map(essence))].sort(),
    ...(wallMs > 0 && tally.seeds > 0 && { rate: tally.seeds / (wallMs / 1000) }),
    complete,
  };
}

/** Sorts campaigns by time and compares each with the one before it. */
export function trendOf(nights: readonly TrendPoint[]): TrendEntry[] {
  const sorted = [...nights].sort((a, b) => (a.startedAt < b.startedAt ? -1 : 1));
  return sorted.map((night, index) => {
    const before = sorted[index - 1];
    if (!before) return night;
    const [now, then] = [new Set(night.failures), new Set(before.failures)];
    return {
      ...night,
      appeared: night.failures.filter((failure) => !then.has(failure)),
      vanished: before.failures.filter((failure) => !now.has(failure)),
    };
  });
}

/**
 * Returns a text that is the same for one failure in different campaigns. It leaves out the shape of the anomaly and the
 * numbers in a crash's message, which differ by chance.
 */
function essence({ cell, failure, crash }: FailureTally): string {
  if (failure) return `${failure.kind} (${failure.guarantee}) in ${cell}`;
  return `crash in ${cell}: ${(crash ?? '').replace(/\d+/g, '#')}`;
}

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
export function earlierCampaigns({ campaign, folder, store, regions }: EarlierNightsOptions): TrendPoint[] {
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
  return [...blobs.values()].map(trendPointOf);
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
