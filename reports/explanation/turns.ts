import type { Explanation } from '../../src/search/causality/explanation.js';
import { shareOf } from '../../src/search/causality/rise.js';

type Point = Explanation['curve'][number];

/** Share of failing futures from which on a failure counts as likely. */
const LIKELY = 0.5;

/** Returns whether most runs of the plan fail, whatever happens at random. */
export const wasLikelyFromStart = ({ curve }: Explanation): boolean => shareOf(curve[0] as Point) >= LIKELY;

/**
 * Returns the last moment at which a failure was still rare, and the first one after it at which it was frequent. They are
 * a quarter of the whole rise above its beginning, and below its end.
 */
export function climbOf({ curve }: Explanation): readonly [Point, Point] {
  const start = shareOf(curve[0] as Point);
  const quarter = (1 - start) / 4;
  const low = curve.findLastIndex((point) => shareOf(point) <= start + quarter);
  const high = curve.findIndex((point, index) => index > low && shareOf(point) >= 1 - quarter);
  // A file from somebody else may have a curve that never rises.
  return [curve[low] ?? (curve[0] as Point), curve[high] ?? (curve.at(-1) as Point)];
}

/**
 * Returns the times at which a failure became likely, the most telling first: those of its steps, or the end of its climb if
 * it had none.
 */
export function turnsOf(explanation: Explanation): readonly number[] {
  const { steps, cutOffBy } = explanation;
  if (steps.length > 0) return steps.map(({ at }) => at);
  return cutOffBy !== undefined || wasLikelyFromStart(explanation) ? [] : [climbOf(explanation)[1].at];
}
