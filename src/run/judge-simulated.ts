import { ContradictionError } from '../checkers/contradiction.js';
import type { Verdict } from '../checkers/verdict.js';
import { simulate, type SimulatedRun } from '../controller/simulate.js';
import type { History } from '../history/operation.js';
import { pair } from '../history/pair.js';
import type { Plan } from '../plan/plan.js';
import { builtIn } from './catalogue.js';
import { startTimeout } from './deadline-in.js';
import { withAllOptions } from './draw-plan.js';
import { judgeRun, type JudgeRunOptions } from './judge-run.js';

/** Result of a plan that was simulated and judged in memory. */
export interface JudgedSimulation {
  readonly run: SimulatedRun;
  readonly history: History;
  readonly verdict: Verdict;
}

/** Options for checking a simulated run. */
export interface SimulatedCheckOptions extends Pick<JudgeRunOptions, 'promisedOnly' | 'catalogue'> {
  /** Time limit for the checkers, in milliseconds from the end of the simulation; absent for no limit. */
  readonly checkTimeoutMs?: number | undefined;
}

/**
 * Simulates a plan, judges its history, and compares the verdict with the truth of the simulation.
 * @throws ContradictionError, with the seed, if a checker contradicts another or the truth
 * @throws Error, with the seed, if the target or the harness itself fails; the reason is its cause
 */
export async function judgeSimulated(
  plan: Plan,
  { checkTimeoutMs, ...options }: SimulatedCheckOptions = {},
): Promise<JudgedSimulation> {
  const { catalogue = builtIn } = options;
  try {
    const target = catalogue.target(plan.target);
    const run = await simulate(withAllOptions(plan, catalogue), target, { faults: catalogue });
    const history = pair(run.events);
    const deadline = startTimeout(checkTimeoutMs);
    return { run, history, verdict: judgeRun(history, plan, run.revealed, { ...options, deadline }) };
  } catch (cause) {
    if (cause instanceof ContradictionError) throw cause;
    throw new Error(`The run of seed ${plan.seed} failed: ${(cause as Error).message}`, { cause });
  }
}
