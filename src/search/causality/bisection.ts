// Noisy bisection over the random draws of a run, and the confidence intervals that it relies on.

import type { Frequency } from '../campaign/failure.js';

/** A fork point, given as the number of draws that forks share with the run, and how often those forks fail. */
interface Point extends Frequency {
  readonly shared: number;
}

/** A draw that made the failure much more likely. */
interface Step {
  /** The number of the draw, from 0. */
  readonly draw: number;
  /** How often forks fail if they redraw it, and if they share it. */
  readonly before: Frequency;
  readonly after: Frequency;
}

interface FindStepsOptions {
  /** Number of draws in the failing run. */
  readonly draws: number;
  /** The fork points to measure first. */
  readonly first: readonly number[];
  /** Number of forks on each side of a step. Bisection uses smaller samples. */
  readonly forks: number;
  /** Runs the forks numbered `from` onward at a fork point. Returns how many fail, or undefined to stop the search. */
  readonly count: (shared: number, from: number, count: number) => Promise<Frequency | undefined>;
}

/** The result of `findSteps`. */
export interface FoundSteps {
  /** All measured fork points, in order. */
  readonly curve: readonly Point[];
  /** The steps, largest first. */
  readonly steps: readonly Step[];
  /** True if the search was stopped early. */
  readonly isPartial: boolean;
}

/** The smallest increase in the failure rate that counts as a step. */
const MIN_STEP = 0.25;
/** The smallest increase that is measured again, because a small sample can underestimate a step. */
const MIN_CANDIDATE = 0.15;
/** The total number of forks that a search may run, as a multiple of `FindStepsOptions.forks`. */
const MAX_FORKS_FACTOR = 40;

/**
 * Finds the draws that made a failure likely. It repeatedly bisects the interval in which the failure rate rises most, until a
 * single draw remains. It then measures both sides of that draw with new forks, because the earlier ones are a biased sample. The
 * failure rate need not be monotonic.
 */
export async function findSteps(options: FindStepsOptions): Promise<FoundSteps> {
  const { draws, first, forks } = options;
  const batch = Math.max(1, Math.round(forks / 10));
  // A fork that shares all draws is the failing run itself.
  const certain = { failed: forks, of: forks };
  const points = new Map<number, Frequency>([[draws, certain]]);
  const curve = (): Point[] =>
    [...points].sort(([a], [b]) => a - b).map(([shared, frequency]) => ({ shared, ...frequency }));
  /** The draws that have been confirmed or rejected as steps. */
  const settled = new Set<number>();
  const steps: Step[] = [];
  let total = 0;
  const isPartial = !(await search());
  steps.sort((a, b) => riseOf(b.before, b.after) - riseOf(a.before, a.after));
  return { curve: curve(), steps, isPartial };

  /** Like the functions that it calls, returns false if the search was stopped. */
  async function search(): Promise<boolean> {
    for (const shared of [0, ...first])
      if (!points.has(shared) && !(await sample(shared, batch))) return false;
    while (total < MAX_FORKS_FACTOR * forks) {
      const interval = steepestInterval();
      if (!interval) {
        // Finally, measure the baseline failure rate with a full sample.
        const missing = forks - (points.get(0)?.of ?? 0);
        return missing <= 0 || sample(0, missing);
      }
      if (!(await narrow(...interval))) return false;
    }
    return true;
  }

  /** Returns the adjacent points with the largest increase that could still be a step. */
  function steepestInterval(): readonly [Point, Point] | undefined {
    const sorted = curve();
    let best: readonly [Point, Point] | undefined;
    let maxRise = MIN_CANDIDATE;
    for (const [index, after] of sorted.entries()) {
      const before = sorted[index - 1];
      if (!before || settled.has(before.shared)) continue;
      const rise = riseOf(before, after);
      if (rise < maxRise || (rise < MIN_STEP && Math.min(before.of, after.of) >= forks)) continue;
      maxRise = rise;
      best = [before, after];
    }
    return best;
  }

  async function narrow(before: Point, after: Point): Promise<boolean> {
    const sparser = before.of <= after.of ? before : after;
    // The difference may be sampling noise.
    if (minRise(before, after) < MIN_STEP / 2 && sparser.of < forks) return sample(sparser.shared, batch);
    if (after.shared - before.shared > 1)
      return sample(Math.floor((before.shared + after.shared) / 2), batch);
    settled.add(before.shared);
    return confirm(before.shared);
  }

  /** Adds forks to the sample of a point. */
  async function sample(shared: number, count: number): Promise<boolean> {
    const { failed, of } = points.get(shared) ?? { failed: 0, of: 0 };
    total += count;
    const more = await options.count(shared, of, count);
    if (more) points.set(shared, { failed: failed + more.failed, of: of + more.of });
    return more !== undefined;
  }

  /** Measures both sides of a draw with new forks, and records it if it is a step. */
  async function confirm(draw: number): Promise<boolean> {
    for (const shared of [draw, draw + 1].filter((point) => point !== draws)) {
      total += forks;
      // Bisection never uses fork numbers this high.
      const frequency = await options.count(shared, 2 * forks, forks);
      if (!frequency) return false;
      points.set(shared, frequency);
    }
    const [before, after] = [points.get(draw), points.get(draw + 1)] as [Frequency, Frequency];
    if (minRise(before, after) >= MIN_STEP / 2) steps.push({ draw, before, after });
    return true;
  }
}

const riseOf = (before: Frequency, after: Frequency): number => failureRateOf(after) - failureRateOf(before);

/** The z-score of a 95% confidence interval. */
const Z = 1.96;

/** Returns the fraction of runs that failed. */
export const failureRateOf = ({ failed, of }: Frequency): number => failed / of;

/**
 * Returns the 95% Wilson score interval of a failure rate (Wilson, "Probable inference", 1927). It is valid even at 0
 * and 1.
 */
export function wilsonInterval({ failed, of }: Frequency): readonly [low: number, high: number] {
  const share = failed / of;
  const middle = share + Z ** 2 / (2 * of);
  const half = Z * Math.sqrt((share * (1 - share)) / of + Z ** 2 / (4 * of ** 2));
  const scale = 1 + Z ** 2 / of;
  return [Math.max(0, (middle - half) / scale), Math.min(1, (middle + half) / scale)];
}

/**
 * Returns the lower 95% confidence bound on the difference of two failure rates (Newcombe, "Interval estimation for
 * the difference between independent proportions", 1998, method 10).
 */
function minRise(before: Frequency, after: Frequency): number {
  const [earlier, later] = [failureRateOf(before), failureRateOf(after)];
  const [, high] = wilsonInterval(before);
  const [low] = wilsonInterval(after);
  return later - earlier - Math.sqrt((later - low) ** 2 + (high - earlier) ** 2);
}
