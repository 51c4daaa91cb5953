import type { KeyStaleness, Staleness } from '../../src/api/staleness.js';
import { formatCount, formatDuration, pluralize } from '../../src/base/format.js';
import { showKey } from '../../src/history/describe.js';

const NS_PER_MS = 1e6;

/** A number with its name and meaning. */
export interface StalenessFigure {
  readonly name: string;
  readonly value: string;
  readonly meaning: string;
}

/** The share of stale reads among those that began some time after an acknowledgement. */
export interface StaleShare {
  /** The range of time, such as `1–2 ms`. */
  readonly after: string;
  readonly reads: number;
  readonly stale: number;
  /** Observed share, from 0 to 1. */
  readonly observed: number;
  readonly predicted?: number;
}

/** Returns whether no read was stale in any sense. */
export function isFresh({ k, stale }: Staleness): boolean {
  return k.atMost === 1 && stale === 0;
}

/** Returns the values of k, Δ and Γ for the stalest keys. */
export function stalenessFigures(staleness: Staleness): readonly StalenessFigure[] {
  const { k, deltaMs, gammaMs } = staleness;
  return [
    { name: 'k', value: boundsText(k), meaning: `${meaningOfK(k)}${whichKey(staleness)}` },
    {
      name: 'Δ',
      value: durationOf(deltaMs),
      meaning: 'had each read begun so much earlier, all would fit one order',
    },
    {
      name: 'Γ',
      value: durationOf(gammaMs),
      meaning: 'had each operation taken so much longer, half of it at either end, all would fit one order',
    },
  ];
}

/** Formats a number, or a range such as `3 to 5` where it is not known exactly. */
export function boundsText({ atLeast, atMost }: KeyStaleness['k']): string {
  return atLeast === atMost ? formatCount(atLeast) : `${formatCount(atLeast)} to ${formatCount(atMost)}`;
}

function meaningOfK({ atLeast, atMost }: KeyStaleness['k']): string {
  if (atMost === 1) return 'every read returned the latest value';
  if (atLeast === atMost) {
    return `every read returned one of the ${formatCount(atLeast)} latest values, and not always one of fewer`;
  }
  return `every read returned one of the ${formatCount(atMost)} latest values; whether fewer do, but at least ${formatCount(atLeast)}, would take too long to find out`;
}

/** Names the stalest key, where there are several. */
function whichKey({ keys: [worst], staleKeys }: Staleness): string {
  if (worst?.key === undefined) return '';
  const others =
    staleKeys > 1 ? `, and ${pluralize(staleKeys - 1, 'other key is', 'other keys are')} stale too` : '';
  return ` (worst on ${showKey(worst.key)}${others})`;
}

/** Describes in sentences how clients were affected by stale reads. */
export function feltStaleness(staleness: Staleness): readonly string[] {
  const { reads, stale, missed, staleForMs, impossibleReads } = staleness;
  const sentences: string[] = [];
  if (stale === 0) {
    sentences.push(
      `0 of ${pluralize(reads, 'read')} missed a newer write that had been acknowledged before it began.`,
    );
  } else {
    const parts = missed
      .filter(({ from }) => from > 0)
      .map(({ from, to, reads: count }) => {
        const writes = from === to ? formatCount(from) : `${formatCount(from)} to ${formatCount(to)}`;
        return `${formatCount(count)} missed ${writes}`;
      });
    sentences.push(
      `${formatCount(stale)} of ${pluralize(reads, 'read')} (${percent(stale / reads)}) missed newer writes that had been acknowledged before they began: ${parts.join(', ')}.`,
    );
  }
  if (staleForMs) {
    const { p50, p90, p99, max } = staleForMs;
    sentences.push(
      stale === 1
        ? `What it missed had been acknowledged for ${durationOf(max)}.`
        : `What they missed had been acknowledged for ${durationOf(p50)} (median), ${durationOf(p90)} (90 %), ${durationOf(p99)} (99 %), ${durationOf(max)} (at most).`,
    );
  }
  if (impossibleReads > 0) {
    sentences.push(`Left out: ${pluralize(impossibleReads, 'read')} of values that no write can have given.`);
  }
  return sentences;
}

/** Returns the share of stale reads by the time since the newest acknowledgement. */
export function staleShares({ visibility, prediction }: Staleness): readonly StaleShare[] {
  return visibility.map(({ fromMs, toMs, reads, stale }, index) => {
    const predicted = prediction?.staleShares[index];
    return {
      after: stretch(fromMs, toMs),
      reads,
      stale,
      observed: stale / reads,
      ...(predicted !== undefined && { predicted }),
    };
  });
}

/** Says what theory predicts for the quorums; undefined where they are not known. */
export function predictionWords({ prediction, stale, reads }: Staleness): string | undefined {
  if (!prediction) return undefined;
  const { n, w, r, missAtLeast } = prediction;
  const miss = missAtLeast[0] ?? 0;
  const quorums = `n = ${n}, w = ${w}, r = ${r}`;
  if (miss === 0) {
    return `Predicted for ${quorums}: no stale reads, because every read quorum meets every write quorum; observed ${percent(stale / Math.max(1, reads))}.`;
  }
  return `Predicted for ${quorums}: at most ${percent(miss)} of reads miss the latest write, ${percent(missAtLeast[1] ?? 0)} the 2 latest, if nothing reaches a replica beyond the write quorum; observed ${percent(stale / Math.max(1, reads))} stale reads.`;
}

/**
 * Returns the time after an acknowledgement, in nanoseconds, from which fewer than 1 % of reads were predicted to miss
 * the write; undefined where there is no such prediction.
 */
export function freshFrom({ prediction, visibility }: Partial<Staleness> = {}): number | undefined {
  if (!prediction || !visibility) return undefined;
  const last = prediction.staleShares.findLastIndex((share) => share >= 0.01);
  if (last === prediction.staleShares.length - 1) return undefined;
  return (visibility[last + 1]?.fromMs ?? 0) * NS_PER_MS;
}

/** Formats a share: `3.5 %`. */
export function percent(share: number): string {
  const hundredths = share * 100;
  if (hundredths > 0 && hundredths < 0.1) return '< 0.1 %';
  if (hundredths < 100 && hundredths > 99.9) return '> 99.9 %';
  return `${Number(hundredths.toFixed(hundredths < 10 ? 1 : 0))} %`;
}

function stretch(fromMs: number, toMs: number): string {
  const [size, unit] = toMs <= 1000 ? [1, 'ms'] : [1000, 's'];
  const digits = (ms: number): string => String(Number((ms / size).toPrecision(3)));
  return `${digits(fromMs)}–${digits(toMs)} ${unit}`;
}

function durationOf(ms: number): string {
  return ms === 0 ? '0' : formatDuration(ms * NS_PER_MS);
}
