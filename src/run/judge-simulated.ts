import { ContradictionError } from '../api/checker.js';
import type { Plan } from '../api/plan.js';
import type { Verdict } from '../api/verdict.js';
import type { History } from '../history/operation.js';
import { pair } from '../history/pair.js';
import { builtIn } from './catalog.js';
import { simulate, type SimulatedRun } from './controller/simulate.js';
import { startTimeout } from './deadline-in.js';
import { withAllOptions } from './draw-plan.js';
import { checkRun, type CheckRunOptions } from './judge-run.js';

/** Result of a plan that was simulated and judged in memory. */
export interface CheckedSimulation {
  readonly run: SimulatedRun;
  readonly history: History;
  readonly verdict: Verdict;
}

/** Options for checking a simulated run. */
export interface SimulatedCheckOptions extends Pick<CheckRunOptions, 'claimedOnly' | 'catalog'> {
  /** Time limit for the checkers, in milliseconds from the end of the simulation; absent for no limit. */
  readonly checkTimeoutMs?: number | undefined;
}

/**
 * Simulates a plan, judges its history, and compares the verdict with the truth of the simulation.
 * @throws ContradictionError, with the seed, if a checker contradicts another or the truth
 * @throws Error, with the seed, if the target or the harness itself fails; the reason is its cause
 */
export async function checkSimulated(
  plan: Plan,
  { checkTimeoutMs, ...options }: SimulatedCheckOptions = {},
): Promise<CheckedSimulation> {
  const { catalog = builtIn } = options;
  try {
    const target = catalog.target(plan.target);
    const run = await simulate(withAllOptions(plan, catalog), target, { faults: catalog });
    const history = pair(run.events);
    const deadline = startTimeout(checkTimeoutMs);
    return { run, history, verdict: checkRun(history, plan, run.revealed, { ...options, deadline }) };
  } catch (cause) {
    if (cause instanceof ContradictionError) throw cause;
    throw new Error(`The run of seed ${plan.seed} failed: ${(cause as Error).message}`, { cause });
  }
}
