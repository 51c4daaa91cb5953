import type { Frequency } from '../campaign/failure.js';

/** Number of standard deviations on either side of the mean that hold 95 % of a normal distribution. */
const Z = 1.96;

/** Returns a frequency as a number in [0, 1]. */
export const shareOf = ({ failed, of }: Frequency): number => failed / of;

/**
 * Returns the range in which the true share lies with 95 % confidence: Wilson's score interval ("Probable inference", 1927),
 * which also makes sense where none failed, or all.
 */
export function likelyShare({ failed, of }: Frequency): readonly [least: number, most: number] {
  const share = failed / of;
  const middle = share + Z ** 2 / (2 * of);
  const half = Z * Math.sqrt((share * (1 - share)) / of + Z ** 2 / (4 * of ** 2));
  const scale = 1 + Z ** 2 / of;
  return [Math.max(0, (middle - half) / scale), Math.min(1, (middle + half) / scale)];
}

/**
 * Returns the least rise between two shares with 95 % confidence; negative if it may have been a fall. It is made of both
 * Wilson intervals (Newcombe, "Interval estimation for the difference between independent proportions", 1998, method 10).
 */
export function leastRise(before: Frequency, after: Frequency): number {
  const [earlier, later] = [shareOf(before), shareOf(after)];
  const [, most] = likelyShare(before);
  const [least] = likelyShare(after);
  return later - earlier - Math.sqrt((later - least) ** 2 + (most - earlier) ** 2);
}
