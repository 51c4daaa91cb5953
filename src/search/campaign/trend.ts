import type { Blob } from './campaign-files.js';
import type { Campaign } from './campaign.js';
import type { FailureTally } from './tally.js';

/** Summary of one campaign, shown as a point of the trend. */
export interface Night {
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
export interface TrendNight extends Night {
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
export function nightOf({ tally, startedAt, commit, wallMs, complete }: Blob): Night {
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
export function trendOf(nights: readonly Night[]): TrendNight[] {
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
