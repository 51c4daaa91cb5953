// The statistics for deciding whether a failure has been fixed.

import { binarySearch } from '../../base/binary-search.js';
import type { Frequency } from './failure.js';

/** The p-value below which a drop in the failure rate is significant. */
export const SIGNIFICANCE_LEVEL = 0.01;

/** The failure rate of one sample, before and after a change. */
export interface Comparison {
  readonly before: Frequency;
  readonly now: Frequency;
}

/**
 * Returns the probability of at most as many failures as now, across all samples, if the failure rates were
 * unchanged. This is Fisher's exact test, one-sided and stratified by sample (Gart, "Point and interval estimation of
 * the common odds ratio", 1970).
 */
export function fisherPValue(comparisons: readonly Comparison[]): number {
  const observed = comparisons.reduce((sum, { now }) => sum + now.failed, 0);
  // The distribution of the total number of new failures is the convolution of those of the samples.
  let total = [1];
  for (const comparison of comparisons) {
    const sample = hypergeometric(comparison, observed);
    total = sample.map((_, count) =>
      sample.reduce((sum, p, part) => sum + p * (total[count - part] ?? 0), 0),
    );
  }
  const pValue = total.reduce((sum, p) => sum + p, 0);
  return Math.min(1, pValue);
}

/** Returns the probabilities that 0 to `max` of a sample's failures fall among its new runs. */
function hypergeometric({ before, now }: Comparison, max: number): readonly number[] {
  const failed = before.failed + now.failed;
  const logTotal = logChoose(before.of + now.of, failed);
  return Array.from({ length: max + 1 }, (_, count) =>
    Math.exp(logChoose(now.of, count) + logChoose(before.of, failed - count) - logTotal),
  );
}

/** Returns the number of passing runs per sample that makes the difference significant, or Infinity if none does. */
export function runsForSignificance(before: readonly Frequency[]): number {
  const isSignificant = (of: number): boolean =>
    fisherPValue(before.map((rate) => ({ before: rate, now: { failed: 0, of } }))) < SIGNIFICANCE_LEVEL;
  if (before.every(({ failed }) => failed === 0)) return Infinity;
  let upper = 1;
  for (; !isSignificant(upper); upper *= 2) if (upper >= 2 ** 40) return Infinity;
  return binarySearch(Math.ceil(upper / 2), upper, isSignificant);
}

/** A change may make a bug rarer without fixing it, so samples are sized for a rate that is this many times lower. */
const RATE_MARGIN = 3;
const MIN_RUNS = 50;
/** The maximum size of a sample, depending on whether the other samples make up for it. */
const MAX_RUNS = { withOthers: 1_000, alone: 5_000 } as const;
/** The rate that is assumed for a sample without any measured failure. */
const ASSUMED_RATE = 0.01;

/**
 * Returns the number of runs that must pass in each sample before a failure counts as fixed. Each sample is sized to
 * be significant by itself, because a change may hide the failure from perturbed plans but not from fresh ones.
 * @param before the failure rate of each sample, or undefined if it was not measured
 */
export function requiredRuns(before: readonly (Frequency | undefined)[]): number[] {
  const together = runsForSignificance(before.filter((rate) => rate !== undefined));
  const max = Math.min(Math.max(together, MAX_RUNS.withOthers), MAX_RUNS.alone);
  return before.map((rate) => {
    if (!rate?.failed) return Math.ceil(Math.log(SIGNIFICANCE_LEVEL) / Math.log(1 - ASSUMED_RATE));
    const needed = runsForSignificance([{ failed: rate.failed, of: rate.of * RATE_MARGIN }]);
    return Math.max(MIN_RUNS, Math.min(needed, max));
  });
}

/** Returns the natural logarithm of the binomial coefficient. */
function logChoose(n: number, k: number): number {
  if (k < 0 || k > n) return -Infinity;
  return logFactorial(n) - logFactorial(k) - logFactorial(n - k);
}

const logFactorials: number[] = [0];

/** Returns the natural logarithm of n!. For large n it uses Stirling's series, which is accurate to 15 digits there. */
function logFactorial(n: number): number {
  if (n > 1_000) {
    return (n + 0.5) * Math.log(n) - n + 0.5 * Math.log(2 * Math.PI) + 1 / (12 * n) - 1 / (360 * n ** 3);
  }
  for (let next = logFactorials.length; next <= n; next++)
    logFactorials.push((logFactorials[next - 1] as number) + Math.log(next));
  return logFactorials[n] as number;
}
