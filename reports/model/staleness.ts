// Describes how stale the reads of a history were, in terms of k-, Δ- and Γ-atomicity, and compares that with the
// prediction of probabilistically bounded staleness (PBS).

import type { KeyStaleness, Staleness } from '../../src/api/staleness.js';
import { formatCount, pluralize } from '../../src/base/format.js';
import { showKey } from '../../src/history/describe.js';
import { formatMs, percent, present } from './phrases.js';

/** The reads that were invoked within some interval after the latest write was acknowledged. */
export interface StalenessBucket {
  /** The interval, such as `1–2 ms`. */
  readonly after: string;
  /** The upper bound of that interval, in milliseconds. */
  readonly toMs: number;
  readonly reads: number;
  readonly stale: number;
  /** Observed fraction of stale reads. */
  readonly observed: number;
  readonly predicted?: number;
}

/** Returns whether no read was stale by any measure. */
export const isFresh = ({ k, stale }: Staleness): boolean => k.atMost === 1 && stale === 0;

/** Returns k, Δ and Γ for the stalest keys. */
export function stalenessMeasures(
  staleness: Staleness,
): (readonly [name: string, value: string, meaning: string])[] {
  const { k, deltaMs, gammaMs } = staleness;
  return [
    ['k', formatBounds(k), `k-atomicity: ${describeK(k)}${worstKey(staleness)}`],
    ['Δ', formatStaleness(deltaMs), 'Δ-atomicity: reads were at most this stale'],
    [
      'Γ',
      formatStaleness(gammaMs),
      'Γ-atomicity: widening each operation by this much makes the history linearizable',
    ],
  ];
}

/** Formats a number, or a range such as `3 to 5` if only its bounds are known. */
export function formatBounds({ atLeast, atMost }: KeyStaleness['k']): string {
  return atLeast === atMost ? formatCount(atLeast) : `${formatCount(atLeast)} to ${formatCount(atMost)}`;
}

function describeK({ atLeast, atMost }: KeyStaleness['k']): string {
  if (atMost === 1) return 'every read returned the latest value';
  const bound = `every read returned one of the ${formatCount(atMost)} latest values`;
  if (atLeast === atMost) return bound;
  return `${bound}; k is at least ${formatCount(atLeast)}, and finding its exact value would take too long`;
}

function worstKey({ keys: [worst], staleKeys }: Staleness): string {
  if (worst?.key === undefined) return '';
  const others =
    staleKeys > 1 ? `; ${pluralize(staleKeys - 1, 'other key is', 'other keys are')} also stale` : '';
  return ` (worst key: ${showKey(worst.key)}${others})`;
}

/** Describes how many reads were stale and by how much. The first sentence has the count. */
export function describeStaleReads({
  reads,
  stale,
  missed,
  staleForMs,
  impossibleReads,
}: Staleness): string[] {
  const histogram = missed
    .filter(({ from }) => from > 0)
    .map(
      ({ from, to, reads: count }) =>
        `${formatCount(count)} missed ${formatBounds({ atLeast: from, atMost: to })}`,
    );
  const count = `${formatCount(stale)} of ${pluralize(reads, 'read')}`;
  return present([
    stale === 0
      ? `${count} missed a write that was acknowledged before the read was invoked.`
      : `${count} (${percent(stale / reads)}) missed writes that were acknowledged before the read was invoked: ${histogram.join(', ')}.`,
    staleForMs &&
      `Age of the missed writes: ${stale === 1 ? formatStaleness(staleForMs.max) : formatAges(staleForMs)}.`,
    impossibleReads > 0 &&
      `Excluded: ${pluralize(impossibleReads, 'read')} of a value that no write could have produced.`,
  ]);
}

const formatAges = (ages: NonNullable<Staleness['staleForMs']>): string =>
  (['p50', 'p90', 'p99', 'max'] as const).map((name) => `${name} ${formatStaleness(ages[name])}`).join(', ');

/** Returns the fraction of stale reads by time since the latest acknowledged write (t-visibility). */
export function stalenessBuckets({ visibility, prediction }: Staleness): StalenessBucket[] {
  return visibility.map(({ fromMs, toMs, reads, stale }, index) => {
    const predicted = prediction?.staleShares[index];
    const [size, unit] = toMs <= 1000 ? [1, 'ms'] : [1000, 's'];
    const digits = (ms: number): number => Number((ms / size).toPrecision(3));
    return {
      after: `${digits(fromMs)}–${digits(toMs)} ${unit}`,
      toMs,
      reads,
      stale,
      observed: stale / reads,
      ...(predicted !== undefined && { predicted }),
    };
  });
}

/** Compares the prediction for the run's quorums with the observation. Returns undefined if the quorums are unknown. */
export function describePrediction({ prediction, stale, reads }: Staleness): string | undefined {
  if (!prediction) return undefined;
  const { n, w, r } = prediction;
  const [missOne = 0, missTwo = 0] = prediction.missAtLeast;
  const predicted =
    missOne === 0
      ? 'no stale reads, because every read quorum intersects every write quorum'
      : `at most ${percent(missOne)} of reads miss the latest write and ${percent(missTwo)} miss the latest two, assuming that writes reach only their write quorum`;
  return `Predicted for n = ${n}, w = ${w}, r = ${r}: ${predicted}. Observed: ${percent(stale / Math.max(1, reads))} stale reads.`;
}

/**
 * Returns the time after an acknowledgment, in nanoseconds, from which fewer than 1% of reads are predicted to miss the
 * write. Returns undefined if there is no prediction or no such time.
 */
export function freshFrom({ prediction, visibility }: Partial<Staleness> = {}): number | undefined {
  if (!prediction || !visibility) return undefined;
  const last = prediction.staleShares.findLastIndex((fraction) => fraction >= 0.01);
  if (last === prediction.staleShares.length - 1) return undefined;
  return (visibility[last + 1]?.fromMs ?? 0) * 1e6;
}

const formatStaleness = (ms: number): string => (ms === 0 ? '0' : formatMs(ms));
