import type { Frequency } from './failure.js';

/** Significance level: a difference counts as real when chance would bring it about less often than this. */
export const SIGNIFICANCE_LEVEL = 0.01;

/** Failure frequencies of one kind of run, before and now. */
export interface Comparison {
  readonly before: Frequency;
  readonly now: Frequency;
}

/**
 * Returns the probability of seeing no more failures than now, in all kinds of runs together, if nothing had changed:
 * Fisher's exact test, one-sided, stratified by the kind of run (Gart, "Point and interval estimation of the common odds
 * ratio", 1970). The total number of failures of each kind, before and now together, is taken as given; the result is the
 * probability that so few of them fall among the runs of now.
 */
export function fisherPValue(comparisons: readonly Comparison[]): number {
  const seen = comparisons.reduce((sum, { now }) => sum + now.failed, 0);
  /** Probability that 0, 1, 2, … failures fall among the runs of now, for the kinds added up so far. */
  let checked = [1];
  for (const comparison of comparisons) {
    const own = spread(comparison, seen);
    checked = Array.from({ length: seen + 1 }, (_, few) =>
      own.reduce((sum, chance, of) => sum + chance * (checked[few - of] ?? 0), 0),
    );
  }
  return Math.min(
    1,
    checked.reduce((sum, chance) => sum + chance, 0),
  );
}

/**
 * Returns the probabilities that 0, 1, … up to `most` failures of one kind fall among the runs of now: the hypergeometric
 * distribution.
 */
function spread({ before, now }: Comparison, most: number): readonly number[] {
  const failed = before.failed + now.failed;
  const ways = logChoose(before.of + now.of, failed);
  return Array.from({ length: most + 1 }, (_, few) =>
    Math.exp(logChoose(now.of, few) + logChoose(before.of, failed - few) - ways),
  );
}

/**
 * Returns the number of runs of each kind that are needed for a significant difference if none of them fails; Infinity
 * when no number is enough.
 */
export function runsForSignificance(before: readonly Frequency[]): number {
  const convinces = (of: number): boolean =>
    fisherPValue(before.map((one) => ({ before: one, now: { failed: 0, of } }))) < SIGNIFICANCE_LEVEL;
  if (before.every(({ failed }) => failed === 0)) return Infinity;
  let enough = 1;
  while (!convinces(enough)) {
    enough *= 2;
    if (enough > 2 ** 40) return Infinity;
  }
  let tooFew = enough / 2;
  while (enough - tooFew > 1) {
    const middle = Math.floor((enough + tooFew) / 2);
    if (convinces(middle)) enough = middle;
    else tooFew = middle;
  }
  return enough;
}

/** A change to the target may make a bug rarer without fixing it, so samples are sized for a rate this many times lower. */
const RATE_MARGIN = 3;
/** Fewest runs of a sample, however often it failed. */
const MIN_RUNS = 50;
/** Most runs that a rare failure requires of one sample if the other samples make up for it, and if they do not. */
const MAX_RUNS = { withOthers: 1_000, alone: 5_000 } as const;
/** Failure rate that is assumed for a sample in which no failure was measured. */
const ASSUMED_RATE = 0.01;

/**
 * Returns, for each sample, the number of runs that must pass before a failure counts as gone. Each sample is sized to be
 * significant by itself, because a change may hide the failure from all perturbed plans and not from fresh ones.
 * @param before failure rate of each sample; undefined where it was not measured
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

/** Returns the natural logarithm of the binomial coefficient "n choose k"; -Infinity where that is 0. */
function logChoose(n: number, k: number): number {
  if (k < 0 || k > n) return -Infinity;
  return logFactorial(n) - logFactorial(k) - logFactorial(n - k);
}

const small: number[] = [0];

/**
 * Returns the natural logarithm of n!: added up for small n, otherwise by Stirling's series, which is exact there to
 * fifteen digits.
 */
function logFactorial(n: number): number {
  if (n > 1_000) {
    return (n + 0.5) * Math.log(n) - n + 0.5 * Math.log(2 * Math.PI) + 1 / (12 * n) - 1 / (360 * n ** 3);
  }
  for (let next = small.length; next <= n; next++) small.push((small[next - 1] as number) + Math.log(next));
  return small[n] as number;
}
