import type { Explanation } from '../../src/search/causality/explanation.js';
import { shareOf } from '../../src/search/causality/rise.js';

/**
 * Returns the share of failing futures at a moment, which is interpolated between the moments that were looked at. Where
 * several of them have the same time, the last one counts.
 */
export function shareAt(curve: Explanation['curve'], at: number): number {
  const next = curve.findIndex((point) => point.at > at);
  const after = curve[next === -1 ? curve.length - 1 : next] as Explanation['curve'][number];
  const before = curve[
    next === -1 ? curve.length - 1 : Math.max(0, next - 1)
  ] as Explanation['curve'][number];
  if (after.at === before.at) return shareOf(before);
  const way = (at - before.at) / (after.at - before.at);
  return shareOf(before) + way * (shareOf(after) - shareOf(before));
}
