// Measures how far a history of registers is from linearizability.
//
// The metrics are k-atomicity (reads return one of the k latest values), Δ-atomicity (reads are at most Δ stale) and
// Γ (operations must be widened by Γ). They are computed per key from zones, and are 1, 0 and 0 for a linearizable
// history. Observed staleness is also compared with the prediction of probabilistically bounded staleness (PBS).
//
// Reading order: this file, zones.ts, k-atomicity.ts, pbs.ts, bounded-staleness.ts.

import { unsupportedOperations } from '../../api/checker.js';
import type { Distributions, KeyStaleness, Quorum, Staleness } from '../../api/staleness.js';
import { percentilesMs } from '../../base/statistics.js';
import type { History } from '../../history/operation.js';
import { registerOperations } from '../register/register-checker.js';
import { type Registers, registersOf } from '../register/registers.js';
import { MissedWrites } from './bounded-staleness.js';
import { smallestK } from './k-atomicity.js';
import { predict } from './pbs.js';
import { smallestDelta, smallestGamma, zonesOf } from './zones.js';

const NS_PER_MS = 1e6;

/** Options for measuring staleness. */
export interface StalenessOptions {
  /** Maximum number of keys to list. */
  readonly maxKeys: number;
  /** The target's quorums and a source of random numbers in [0, 1), for the PBS prediction. */
  readonly quorum?: Quorum & { readonly random: () => number };
}

/**
 * Measures the staleness of reads in a history of registers, per key and overall. Returns undefined if the history
 * has no reads, or has other operations than those of registers.
 * @throws HistoryError if `registersOf` does
 */
export function measureStaleness(
  history: History,
  { maxKeys, quorum }: StalenessOptions,
): Staleness | undefined {
  if (unsupportedOperations(registerOperations, history).length > 0) return undefined;
  const registers = registersOf(history);
  if (registers.reads.length === 0) return undefined;
  const keys = zonesOf(registers).map(({ key, byIndex, byTime }): KeyStaleness => ({
    ...(key !== undefined && { key }),
    k: smallestK(byIndex),
    deltaMs: smallestDelta(byTime) / NS_PER_MS,
    gammaMs: smallestGamma(byTime) / NS_PER_MS,
  }));
  const stale = keys.filter(({ k }) => k.atMost > 1);
  const observed = distributions(registers);
  const prediction = quorum && predict(history, observed, quorum);
  const largest = (metric: (key: KeyStaleness) => number, min: number): number =>
    keys.reduce((max, key) => Math.max(max, metric(key)), min);
  return {
    k: { atLeast: largest(({ k }) => k.atLeast, 1), atMost: largest(({ k }) => k.atMost, 1) },
    deltaMs: largest(({ deltaMs }) => deltaMs, 0),
    gammaMs: largest(({ gammaMs }) => gammaMs, 0),
    keys: stale.sort(worstFirst).slice(0, maxKeys),
    staleKeys: stale.length,
    impossibleReads: registers.reads.filter(({ version }) => !version).length,
    ...observed,
    ...(prediction && { prediction }),
  };
}

function worstFirst(a: KeyStaleness, b: KeyStaleness): number {
  return b.k.atLeast - a.k.atLeast || b.deltaMs - a.deltaMs || b.gammaMs - a.gammaMs;
}

/**
 * Measures k-staleness and t-visibility as clients observed them (Bailis et al., VLDB 2012). A read misses a write that
 * was acknowledged before the read was invoked, and invoked after the returned value's write was acknowledged.
 *
 *     w x 1   ├───┤
 *     w x 2          ├───┤
 *     w x 3                  ├───┤
 *     r x: 1                         ├───┤    misses 2
 *                                ├─t─┤
 */
export function distributions({ byKey, reads }: Registers): Distributions {
  const missedWrites = Array.from(byKey.values(), (register) => new MissedWrites(register));
  const missed = new Map<number, number>();
  const visibility = new Map<number, { reads: number; stale: number; sumNs: number }>();
  const staleForNs: number[] = [];
  let count = 0;
  for (const { operation, register, version } of reads) {
    if (!version || operation.final) continue;
    count++;
    const misses = (missedWrites[register.number] as MissedWrites).of(operation, version);
    const versions = misses.count < 10 ? misses.count : roundDown(misses.count);
    missed.set(versions, (missed.get(versions) ?? 0) + 1);
    if (misses.first) staleForNs.push(operation.invokedAt - misses.first.completedAt);
    if (!misses.newest) continue;
    const sinceNs = operation.invokedAt - misses.newest.completedAt;
    const from = sinceNs / NS_PER_MS < 0.1 ? 0 : roundDown(sinceNs / NS_PER_MS);
    let bucket = visibility.get(from);
    if (!bucket) visibility.set(from, (bucket = { reads: 0, stale: 0, sumNs: 0 }));
    bucket.reads++;
    bucket.sumNs += sinceNs;
    if (misses.count > 0) bucket.stale++;
  }
  const percentile = percentilesMs(staleForNs);
  return {
    reads: count,
    stale: staleForNs.length,
    missed: sorted(missed).map(([from, reads]) => ({
      from,
      to: from < 10 ? from : roundUp(from) - 1,
      reads,
    })),
    visibility: sorted(visibility).map(([fromMs, { reads, stale, sumNs }]) => ({
      fromMs,
      toMs: fromMs === 0 ? 0.1 : roundUp(fromMs),
      meanMs: sumNs / reads / NS_PER_MS,
      reads,
      stale,
    })),
    ...(staleForNs.length > 0 && {
      staleForMs: { p50: percentile(50), p90: percentile(90), p99: percentile(99), max: percentile(100) },
    }),
  };
}

function sorted<T>(buckets: ReadonlyMap<number, T>): [number, T][] {
  return [...buckets].sort(([a], [b]) => a - b);
}

/** Histogram buckets follow the series 1, 2, 5, 10, 20, 50, … This returns the last member that is at most a number. */
function roundDown(number: number): number {
  const exponent = Math.floor(Math.log10(number) + 1e-9);
  const digit = [5, 2, 1].find((candidate) => scaled(candidate, exponent) <= number) ?? 1;
  return scaled(digit, exponent);
}

/** Returns the next member of that series. */
function roundUp(from: number): number {
  const exponent = Math.floor(Math.log10(from) + 1e-9);
  const digit = [2, 5, 10].find((candidate) => scaled(candidate, exponent) > from) ?? 10;
  return scaled(digit, exponent);
}

/** Returns a digit times a power of ten. Parsing decimal notation makes 0.2 exactly 0.2. */
function scaled(digit: number, exponent: number): number {
  return Number(`${digit}e${exponent}`);
}
