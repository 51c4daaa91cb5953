import type { Distributions } from '../../api/staleness.js';
import type { Registers } from '../register/registers.js';
import { MissedWrites } from './missed-writes.js';

const NS_PER_MS = 1e6;

/**
 * Counts the newer writes that each read missed: those that were acknowledged before the read was invoked, and invoked
 * only after the write of its value had been acknowledged. These are k-staleness and t-visibility as clients observe
 * them (Bailis, Venkataraman, Franklin, Hellerstein and Stoica, "Probabilistically bounded staleness for practical
 * partial quorums", VLDB 2012).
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
    const sight = (missedWrites[register.number] as MissedWrites).of(operation, version);
    bump(missed, missedFrom(sight.count));
    if (sight.first) staleForNs.push(operation.invokedAt - sight.first.completedAt);
    if (!sight.newest) continue;
    const sinceNs = operation.invokedAt - sight.newest.completedAt;
    const from = visibleFrom(sinceNs / NS_PER_MS);
    let bucket = visibility.get(from);
    if (!bucket) visibility.set(from, (bucket = { reads: 0, stale: 0, sumNs: 0 }));
    bucket.reads++;
    bucket.sumNs += sinceNs;
    if (sight.count > 0) bucket.stale++;
  }
  return {
    reads: count,
    stale: staleForNs.length,
    missed: sorted(missed).map(([from, reads]) => ({ from, to: missedTo(from), reads })),
    visibility: sorted(visibility).map(([fromMs, { reads, stale, sumNs }]) => ({
      fromMs,
      toMs: visibleTo(fromMs),
      meanMs: sumNs / reads / NS_PER_MS,
      reads,
      stale,
    })),
    ...(staleForNs.length > 0 && { staleForMs: quantiles(staleForNs) }),
  };
}

function bump(counts: Map<number, number>, at: number): void {
  counts.set(at, (counts.get(at) ?? 0) + 1);
}

function sorted<T>(buckets: ReadonlyMap<number, T>): [number, T][] {
  return [...buckets].sort(([a], [b]) => a - b);
}

/**
 * Returns the first number of a bucket. Each number up to 9 has its own bucket; then buckets begin at 10, 20, 50, 100,
 * …
 */
function missedFrom(versions: number): number {
  return versions < 10 ? versions : roundDown(versions);
}

function missedTo(from: number): number {
  return from < 10 ? from : roundUp(from) - 1;
}

/** Returns the beginning of a bucket of time. Buckets begin at 0, 0.1, 0.2, 0.5, 1, 2, 5, … milliseconds. */
function visibleFrom(ms: number): number {
  return ms < 0.1 ? 0 : roundDown(ms);
}

function visibleTo(fromMs: number): number {
  return fromMs === 0 ? 0.1 : roundUp(fromMs);
}

/** Returns the largest of 1, 2 and 5 times a power of ten that is not greater than a number. */
function roundDown(number: number): number {
  const exponent = Math.floor(Math.log10(number) + 1e-9);
  const digit = [5, 2, 1].find((candidate) => scaled(candidate, exponent) <= number) ?? 1;
  return scaled(digit, exponent);
}

/** Returns the next value after one in the series of 1, 2 and 5 times a power of ten. */
function roundUp(from: number): number {
  const exponent = Math.floor(Math.log10(from) + 1e-9);
  const digit = [2, 5, 10].find((candidate) => scaled(candidate, exponent) > from) ?? 10;
  return scaled(digit, exponent);
}

/** Returns a digit times a power of ten. It is parsed from decimal notation, so that 0.2 is exactly 0.2. */
function scaled(digit: number, exponent: number): number {
  return Number(`${digit}e${exponent}`);
}

function quantiles(ns: number[]): NonNullable<Distributions['staleForMs']> {
  const rising = Float64Array.from(ns).sort();
  const at = (share: number): number =>
    (rising[Math.max(0, Math.ceil(share * rising.length) - 1)] as number) / NS_PER_MS;
  return { p50: at(0.5), p90: at(0.9), p99: at(0.99), max: at(1) };
}
