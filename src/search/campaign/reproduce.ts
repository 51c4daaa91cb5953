import type { Plan } from '../../api/plan.js';
import type { Verdict } from '../../api/verdict.js';
import { forkedDraws } from '../../cluster/simulation/forked-draws.js';
import { pair } from '../../history/pair.js';
import { varyPlan } from '../../plan/vary-plan.js';
import { builtIn, type Catalog } from '../../run/catalog.js';
import { simulate, type SimulateOptions } from '../../run/controller/simulate.js';
import { withAllOptions } from '../../run/draw-plan.js';
import { checkRun } from '../../run/judge-run.js';
import type { Failure } from './failure.js';

/**
 * The part of a failure that must be the same in another run for both to count as one: the guarantee and the kind of
 * anomaly.
 */
export type FailureKind = Pick<Failure, 'guarantee' | 'kind'>;

/** A search for a failure among the neighbours of a plan. */
export interface ReproduceTask {
  readonly plan: Plan;
  readonly failure: FailureKind;
  /** Numbers of the neighbours to run, in this order; 0 is the plan itself. */
  readonly neighbors: readonly number[];
  /** Present to look among the futures of a moment instead, by their numbers. */
  readonly moment?: Moment;
}

/**
 * A moment of a plan's run. Its futures are runs that go through the same events up to there, and have other latencies,
 * losses and random choices afterwards, but the same operations and faults.
 */
export interface Moment {
  /** Number of random draws that came before it. */
  readonly shared: number;
  /** Milliseconds of virtual time after which futures are cut off; absent for whole runs. */
  readonly untilMs?: number | undefined;
}

/** The first run that showed the failure. */
export interface Reproduction {
  readonly neighbor: number;
  /** The simulation's rolling hash over everything that happened. */
  readonly hash: string;
}

/**
 * Simulates a plan's neighbours, one after the other, until an anomaly of the same kind breaks the same promise. Runs
 * that throw are skipped.
 */
export async function reproduce(
  { plan, failure, neighbors, moment }: ReproduceTask,
  catalog: Catalog = builtIn,
): Promise<Reproduction | undefined> {
  for (const neighbor of neighbors) {
    try {
      const hash = await (moment
        ? hashIfShown(plan, failure, catalog, futureOf(plan, moment, neighbor))
        : hashIfShown(varyPlan(plan, neighbor), failure, catalog));
      if (hash !== undefined) return { neighbor, hash };
    } catch {
      // A plan that the target cannot run does not show the failure.
    }
  }
  return undefined;
}

const futureOf = ({ seed }: Plan, { shared, untilMs }: Moment, number: number): SimulateOptions => ({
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
  const verdict = checkRun(pair(run.events), plan, run.revealed, {
    claimedOnly: true,
    only: failure.guarantee,
    catalog,
  });
  return shows(verdict, failure) ? run.hash : undefined;
}

/** Returns whether a verdict contains this failure. */
export function shows({ valid, results }: Verdict, { guarantee, kind }: FailureKind): boolean {
  return (
    valid === false &&
    results.some(
      (result) =>
        result.guarantee === guarantee &&
        result.claim !== undefined &&
        result.holds === false &&
        result.anomalies.some((anomaly) => anomaly.kind === kind),
    )
  );
}
