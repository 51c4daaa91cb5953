import type { Plan } from '../../api/plan.js';
import { forkedDraws } from '../../cluster/simulation/forked-draws.js';
import { pair } from '../../history/pair.js';
import { perturbPlan } from '../../plan/edit-plan.js';
import type { Catalog } from '../../run/catalog.js';
import { checkRun } from '../../run/check-run.js';
import { simulate, type SimulateOptions } from '../../run/controller/simulate.js';
import { withAllOptions } from '../../run/draw-plan.js';
import { type FailureKind, type Frequency, hasFailure } from './failure.js';
import { freshPlanOf, type Origin } from './regression.js';

/** A search for a failure among the neighbours of a plan. */
export interface ReproduceTask {
  readonly plan: Plan;
  readonly failure: FailureKind;
  /** Numbers of the neighbours to run, in this order; 0 is the plan itself. */
  readonly perturbations: readonly number[];
  /** Present to look among the forks of a moment instead, by their numbers. */
  readonly forkPoint?: ForkPoint;
}

/**
 * A moment of a plan's run. Its forks are runs that go through the same events up to there, and have other latencies,
 * losses and random choices afterwards, but the same operations and faults.
 */
export interface ForkPoint {
  /** Number of random draws that came before it. */
  readonly shared: number;
  /** Milliseconds of virtual time after which forks are cut off; absent for whole runs. */
  readonly untilMs?: number | undefined;
}

/** The first run that showed the failure. */
export interface Reproduction {
  readonly perturbation: number;
  /** The simulation's rolling hash over everything that happened. */
  readonly hash: string;
}

/**
 * Simulates a plan's neighbours, one after the other, until an anomaly of the same kind breaks the same promise. Runs
 * that throw are skipped.
 */
export async function reproduce(
  { plan, failure, perturbations: neighbors, forkPoint: moment }: ReproduceTask,
  catalog: Catalog,
): Promise<Reproduction | undefined> {
  for (const neighbor of neighbors) {
    try {
      const hash = await (moment
        ? hashIfShown(plan, failure, catalog, futureOf(plan, moment, neighbor))
        : hashIfShown(perturbPlan(plan, neighbor), failure, catalog));
      if (hash !== undefined) return { perturbation: neighbor, hash };
    } catch {
      // A plan that the target cannot run does not show the failure.
    }
  }
  return undefined;
}

const futureOf = ({ seed }: Plan, { shared, untilMs }: ForkPoint, number: number): SimulateOptions => ({
  drawsOf: forkedDraws({ seed, shared, otherSeed: `${seed}/after ${shared}/${number}` }),
  untilMs,
});

async function hashIfShown(
  plan: Plan,
  failure: FailureKind,
  catalog: Catalog,
  options: SimulateOptions = {},
): Promise<string | undefined> {
  const target = catalog.target(plan.target);
  const run = await simulate(withAllOptions(plan, catalog), target, {
    ...options,
    faults: catalog,
  });
  const verdict = checkRun(pair(run.events), plan, run.groundTruth, {
    claimedOnly: true,
    only: failure.guarantee,
    catalog,
  });
  return hasFailure(verdict, failure) ? run.hash : undefined;
}

/** Runs candidate plans, on this thread or on worker threads. */
export interface CandidateRunner {
  readonly workers: number;
  readonly reproduce: (task: ReproduceTask) => Promise<Reproduction | undefined>;
}

/** Gives the runs in which to look for a failure, by their number. */
export type Sample = (number: number) => Pick<ReproduceTask, 'plan' | 'perturbations' | 'forkPoint'>;

/**
 * Runs of a plan's neighbours (`perturbPlan`): the same operations and faults with other latencies and losses, every second
 * one at slightly different times. Number 0 is the plan itself.
 */
const neighborsOf =
  (plan: Plan): Sample =>
  (number) => ({ plan, perturbations: [number] });

/** Forks of one moment of a plan's run. */
export const forksOf =
  (plan: Plan, moment: ForkPoint): Sample =>
  (number) => ({ plan, perturbations: [number], forkPoint: moment });

/** Runs of new plans that are drawn from the same settings. */
const freshPlansOf =
  (origin: Origin, name: string, catalog: Catalog): Sample =>
  (number) => ({ plan: freshPlanOf(origin, name, number, catalog), perturbations: [0] });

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

export interface SearchOptions {
  readonly plan: Plan;
  readonly failure: FailureKind;
  readonly runner: CandidateRunner;
  /** Maximum number of simulations. */
  readonly maxRuns: number;
  /** Milliseconds after which no further simulation is begun. */
  readonly budgetMs: number;
  readonly signal?: AbortSignal;
  readonly onProgress?: (runs: number) => void;
}

/** Result of a search. */
export interface SearchResult {
  /** Number of simulations that were run. */
  readonly runs: number;
  /** The first plan that fails in the same way; absent when none did. */
  readonly plan?: Plan;
}

/** Number of neighbours that a thread tries per request. */
const BATCH = 4;

/**
 * Looks in simulation for a failure that was seen on a real cluster, because there it can be replayed and shrunk. It runs
 * the same plan with other latencies and losses each time, until an anomaly of the same kind breaks the same promise.
 */
export async function searchSimulation(options: SearchOptions): Promise<SearchResult> {
  const { plan, failure, runner, maxRuns, budgetMs, signal, onProgress } = options;
  const began = performance.now();
  let runs = 0;
  while (runs < maxRuns && performance.now() - began < budgetMs && !signal?.aborted) {
    const first = runs;
    const batches = Array.from({ length: runner.workers }, (_, worker) =>
      Array.from({ length: BATCH }, (__, index) => first + worker * BATCH + index).filter(
        (at) => at < maxRuns,
      ),
    ).filter((neighbors) => neighbors.length > 0);
    const reproductions = await Promise.all(
      batches.map((neighbors) => runner.reproduce({ plan, failure, perturbations: neighbors })),
    );
    const found = reproductions.flatMap((reproduction) => reproduction ?? [])[0];
    if (found) return { runs: found.perturbation + 1, plan: perturbPlan(plan, found.perturbation) };
    runs += batches.flat().length;
    onProgress?.(runs);
  }
  return { runs };
}
