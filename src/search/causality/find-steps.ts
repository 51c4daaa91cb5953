import type { Frequency } from '../campaign/failure.js';
import { leastRise, shareOf } from './rise.js';

/**
 * A moment of a run, given by the number of draws that came before it, and the frequency with which futures that share
 * these draws fail.
 */
export interface Point extends Frequency {
  readonly shared: number;
}

/** A draw of a run that made the failure much more frequent. */
export interface Step {
  /** Number of draws before it. */
  readonly draw: number;
  /** Frequency among futures in which the draw is made anew, and among those that share it. */
  readonly before: Frequency;
  readonly after: Frequency;
}

export interface FindStepsOptions {
  /** Number of draws of the run, which fails. */
  readonly draws: number;
  /** Moments at which to look first, as numbers of draws. */
  readonly first: readonly number[];
  /** Number of futures on either side of a step. The search before it needs fewer. */
  readonly futures: number;
  /**
   * Runs futures, and returns how many of them fail, or undefined to end the search.
   * @param shared number of draws that they share with the run
   * @param from number of the first future; the same numbers mean the same futures
   */
  readonly count: (shared: number, from: number, count: number) => Promise<Frequency | undefined>;
}

export interface FoundSteps {
  /** All moments that were looked at, in order. */
  readonly curve: readonly Point[];
  /** The steps, the greatest first. */
  readonly steps: readonly Step[];
  /** True if the search was ended early. */
  readonly isPartial: boolean;
}

/** Least rise of the share that counts as a step. */
const LEAST_STEP = 0.25;
/** Least rise that is looked at again, because with few futures a step may seem smaller than it is. */
const LEAST_DOUBT = 0.15;

/** Maximum number of futures of a search, as a multiple of those on either side of a step. */
const MAX_FUTURES = 40;

/**
 * Finds the draws that made a failure likely. It always halves the stretch in which the share of failing futures rises most,
 * until only one draw is left of it, and then runs new futures on both sides of that, because those that led there are not
 * a fair sample. The share need not rise all the time. A search depends on its options and on nothing else.
 */
export async function findSteps(options: FindStepsOptions): Promise<FoundSteps> {
  const search = new Search(options);
  const isPartial = !(await search.run());
  return { curve: search.curve, steps: search.steps, isPartial };
}

class Search {
  readonly #options: FindStepsOptions;
  readonly #batch: number;
  readonly #points = new Map<number, Frequency>();
  /** Draws that were looked at closely, whether they are steps or not. */
  readonly #settled = new Set<number>();
  readonly #steps: Step[] = [];
  #futures = 0;

  constructor(options: FindStepsOptions) {
    this.#options = options;
    this.#batch = Math.max(1, Math.round(options.futures / 10));
    // A future that shares everything is the run itself.
    this.#points.set(options.draws, { failed: options.futures, of: options.futures });
  }

  get curve(): readonly Point[] {
    return [...this.#points]
      .sort(([one], [other]) => one - other)
      .map(([shared, frequency]) => ({ shared, ...frequency }));
  }

  get steps(): readonly Step[] {
    const height = ({ before, after }: Step): number => shareOf(after) - shareOf(before);
    return [...this.#steps].sort((a, b) => height(b) - height(a));
  }

  /** Returns false if the search was ended early. */
  async run(): Promise<boolean> {
    const { first, futures } = this.#options;
    for (const shared of [0, ...first]) {
      if (!this.#points.has(shared) && !(await this.#look(shared, this.#batch))) return false;
    }
    while (this.#futures < MAX_FUTURES * futures) {
      const stretch = this.#steepest();
      if (!stretch) return this.#fill(0);
      if (!(await this.#narrow(...stretch))) return false;
    }
    return true;
  }

  /** Returns the neighbouring points between which the share rises most; undefined if no rise is a step any more. */
  #steepest(): readonly [Point, Point] | undefined {
    const { curve } = this;
    let best: readonly [Point, Point] | undefined;
    let most = LEAST_DOUBT;
    for (const [index, after] of curve.entries()) {
      const before = curve[index - 1];
      if (!before || this.#settled.has(before.shared)) continue;
      const rise = shareOf(after) - shareOf(before);
      if (rise < most || (rise < LEAST_STEP && Math.min(before.of, after.of) >= this.#options.futures))
        continue;
      most = rise;
      best = [before, after];
    }
    return best;
  }

  /** Runs as many futures from a moment as on either side of a step. */
  async #fill(shared: number): Promise<boolean> {
    const missing = this.#options.futures - (this.#points.get(shared)?.of ?? 0);
    return missing <= 0 || this.#look(shared, missing);
  }

  async #narrow(before: Point, after: Point): Promise<boolean> {
    const poorer = before.of <= after.of ? before : after;
    // Few futures may only seem to differ.
    if (leastRise(before, after) < LEAST_STEP / 2 && poorer.of < this.#options.futures)
      return this.#look(poorer.shared, this.#batch);
    if (after.shared - before.shared > 1)
      return this.#look(Math.floor((before.shared + after.shared) / 2), this.#batch);
    return this.#settle(before.shared);
  }

  /** Runs more futures from a moment. */
  async #look(shared: number, count: number): Promise<boolean> {
    const { failed, of } = this.#points.get(shared) ?? { failed: 0, of: 0 };
    const more = await this.#count(shared, of, count);
    if (more) this.#points.set(shared, { failed: failed + more.failed, of: of + more.of });
    return more !== undefined;
  }

  /** Runs new futures on both sides of a draw, and keeps it if it is a step. */
  async #settle(draw: number): Promise<boolean> {
    const { futures, draws } = this.#options;
    this.#settled.add(draw);
    const measured: Frequency[] = [];
    for (const shared of [draw, draw + 1]) {
      // Further numbers than the search can have used.
      const one =
        shared === draws ? { failed: futures, of: futures } : await this.#count(shared, 2 * futures, futures);
      if (!one) return false;
      this.#points.set(shared, one);
      measured.push(one);
    }
    const [before, after] = measured as [Frequency, Frequency];
    if (leastRise(before, after) >= LEAST_STEP / 2) this.#steps.push({ draw, before, after });
    return true;
  }

  async #count(shared: number, from: number, count: number): Promise<Frequency | undefined> {
    this.#futures += count;
    return this.#options.count(shared, from, count);
  }
}
