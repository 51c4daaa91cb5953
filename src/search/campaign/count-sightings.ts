import type { Plan } from '../../api/plan.js';
import { builtIn, type Catalog } from '../../run/catalog.js';
import { freshPlan, type Origin } from './origin.js';
import type { Frequency } from './regression.js';
import type { FailureKind, Moment, ReproduceTask } from './reproduce.js';
import type { CandidateRunner } from './shrink.js';

/** Gives the runs in which to look for a failure, by their number. */
export type Sample = (number: number) => Pick<ReproduceTask, 'plan' | 'neighbors' | 'moment'>;

/**
 * Runs of a plan's neighbours (`varyPlan`): the same operations and faults with other latencies and losses, every second
 * one at slightly different times. Number 0 is the plan itself.
 */
const neighborsOf =
  (plan: Plan): Sample =>
  (number) => ({ plan, neighbors: [number] });

/** Futures of one moment of a plan's run. */
export const futuresOf =
  (plan: Plan, moment: Moment): Sample =>
  (number) => ({ plan, neighbors: [number], moment });

/** Returns a regression's fresh plan with this number. The same plans are used to measure its failure rate and to check a fix. */
export const freshPlanOf = (origin: Origin, name: string, number: number, catalog: Catalog): Plan =>
  freshPlan(origin, `${name} fresh ${number}`, catalog);

/** Runs of new plans that are drawn from the same settings. */
const freshPlansOf =
  (origin: Origin, name: string, catalog: Catalog = builtIn): Sample =>
  (number) => ({ plan: freshPlanOf(origin, name, number, catalog), neighbors: [0] });

export interface CountOptions {
  readonly sample: Sample;
  readonly failure: FailureKind;
  readonly runner: CandidateRunner;
  /** Number of the first run. */
  readonly from: number;
  readonly count: number;
  readonly signal?: AbortSignal;
  readonly onProgress?: (soFar: Frequency) => void;
}

/** Runs a sample and counts the runs that show the failure. When aborted, it counts those that have ended. */
export async function countReproductions(options: CountOptions): Promise<Frequency> {
  const { sample, failure, runner, from, count, signal, onProgress } = options;
  let [failed, of, next] = [0, 0, from];
  const work = async (): Promise<void> => {
    while (next < from + count && !signal?.aborted) {
      const reproduction = await runner.reproduce({ ...sample(next++), failure });
      if (signal?.aborted) return;
      of++;
      if (reproduction) failed++;
      onProgress?.({ failed, of });
    }
  };
  await Promise.all(Array.from({ length: runner.workers }, work));
  return { failed, of };
}

/** Number of failures from which a rate is known well enough to size the runs that check a fix. */
const ENOUGH_FAILURES = 10;
/** Maximum number of rounds for measuring a rare failure. */
const MAX_ROUNDS = 10;

/**
 * Measures how often the perturbed and fresh plans of a regression fail, in rounds of `count` plans each, until there are
 * enough failures. The plan itself is left out: it was chosen because it fails.
 */
export async function measureRates(
  { name, plan, origin }: { readonly name: string; readonly plan: Plan; readonly origin: Origin },
  options: Pick<CountOptions, 'failure' | 'runner' | 'count' | 'signal'>,
  catalog: Catalog,
): Promise<{ readonly perturbed: Frequency; readonly fresh: Frequency }> {
  const [perturbed, fresh] = [
    { failed: 0, of: 0 },
    { failed: 0, of: 0 },
  ];
  const samples = [
    { rate: perturbed, sample: neighborsOf(plan), first: 1 },
    { rate: fresh, sample: freshPlansOf(origin, name, catalog), first: 0 },
  ];
  for (let round = 0; round < MAX_ROUNDS && perturbed.failed + fresh.failed < ENOUGH_FAILURES; round++) {
    for (const { rate, sample, first } of samples) {
      const more = await countReproductions({ ...options, sample, from: first + rate.of });
      rate.failed += more.failed;
      rate.of += more.of;
    }
  }
  return { perturbed, fresh };
}
