// An explicit-state model checker for replicas that are written against `Host`. It explores every schedule of a few
// client operations, with messages delivered in any order and a bounded number of crashes, and checks every resulting
// history. It runs the real replica code, not a separate specification.
//
// The search is breadth first, so a counterexample is as short as possible. State deduplication merges schedules that
// reach the same state, and a partial-order reduction drops messages that can no longer have an effect. Neither
// changes the set of histories.
//
// Reading order: `system.ts` defines the state space and `search.ts` explores it. `node.ts` and `client.ts` compute
// local transitions, using `instrument.ts` and `fingerprint.ts` to compare states. `interning.ts` numbers messages
// and histories, `reduction.ts` is the partial-order reduction, and `counterexample.ts` saves a failing schedule as a
// run.

import type { Guarantee } from '../../api/checker.js';
import type { Plan } from '../../api/plan.js';
import { stream } from '../../base/random.js';
import { realNowMs, withForbiddenGlobals } from '../../cluster/simulation/forbidden-globals.js';
import { pair } from '../../history/pair.js';
import type { Catalog } from '../../run/catalog.js';
import { checkRun } from '../../run/check-run.js';
import { withAllOptions } from '../../run/draw-plan.js';
import { SettingsError } from '../../run/settings.js';
import { loadInstrumented } from './instrument.js';
import { search, type SearchOptions, type SearchResult } from './search.js';
import { System } from './system.js';

/** The result of model checking. */
export interface ModelCheckResult extends SearchResult {
  readonly system: System;
  /** The target's claims that the workload can check, each with the number of distinct histories in which it held. */
  readonly claims: readonly { readonly guarantee: Guarantee; readonly histories: number }[];
  /** False if some schedule violates a claim. Unknown if the search was stopped or no claim could be checked. */
  readonly valid: boolean | 'unknown';
}

/** Options for `modelCheck`. */
interface ModelCheckOptions extends Omit<SearchOptions, 'violates'> {
  /** Maximum number of crashes in a schedule. */
  readonly crashes: number;
  readonly catalog: Catalog;
  /** Called before the search starts. */
  readonly onEstimate?: (estimate: Estimate) => void;
  /** Disables state deduplication and partial-order reduction. For tests. */
  readonly isUnreduced?: boolean;
}

/**
 * Explores all schedules of a plan's operations and checks every resulting history. The plan's faults and times are
 * ignored.
 * @throws SettingsError if the target's nodes are not replicas on `Host`
 */
export async function modelCheck(given: Plan, options: ModelCheckOptions): Promise<ModelCheckResult> {
  const { crashes, catalog, onEstimate, isUnreduced = false, ...searching } = options;
  const plan = withAllOptions(given, catalog);
  const target = catalog.target(plan.target);
  const start = await loadInstrumented(target, catalog.sources.get(target));
  if (!start) {
    throw new SettingsError(
      `Target ${target.name} cannot be model checked, because its nodes are not replicas that can be simulated.`,
    );
  }
  const system = new System({ plan, target, start, crashes, isUnreduced });
  onEstimate?.(estimate(system, plan.seed));
  const check = (history: number) =>
    checkRun(pair(system.histories.events(history)), plan, undefined, { claimedOnly: true, catalog });
  const searched = await search(system, {
    ...searching,
    violates: (history) => check(history).valid === false,
  });
  const claims = new Map<Guarantee, number>();
  let hasUnsupported = false;
  for (const history of searched.histories) {
    const { results, causes } = check(history);
    hasUnsupported ||= causes.some(({ kind }) => kind === 'unsupported');
    for (const { guarantee, claim, holds } of results) {
      if (claim) claims.set(guarantee, (claims.get(guarantee) ?? 0) + (holds === true ? 1 : 0));
    }
  }
  const tested = [...claims].map(([guarantee, histories]) => ({ guarantee, histories }));
  const isConclusive = !searched.stopped && !hasUnsupported && tested.some(({ histories }) => histories > 0);
  return {
    ...searched,
    system,
    claims: tested,
    valid: searched.violation ? false : isConclusive || 'unknown',
  };
}

/** The estimated size of a search. */
interface Estimate {
  /** Number of schedules. */
  readonly schedules: number;
  /** Mean number of steps in a random schedule. */
  readonly steps: number;
  /** Number of schedules that were sampled. */
  readonly drawn: number;
}

/**
 * Maximum number of sampled schedules. Sampling stops earlier once `SHORT_MS` has elapsed and there are `MIN_SAMPLES`
 * samples, or once `LONG_MS` has elapsed and there is at least one.
 */
const MAX_SAMPLES = 200;
const [SHORT_MS, LONG_MS] = [500, 3_000];
const MIN_SAMPLES = 20;
/** Maximum number of steps in a sampled schedule. */
const MAX_STEPS = 2_000;

/**
 * Estimates the number of schedules by random sampling. The product of the branching factors along a random path is
 * an unbiased estimator (Knuth, "Estimating the efficiency of backtrack programs", Mathematics of Computation 1975).
 */
function estimate(system: System, seed: string): Estimate {
  const { unit } = stream(seed, 'estimated schedules');
  const startMs = realNowMs();
  const isEnough = (count: number): boolean => {
    const ms = realNowMs() - startMs;
    return count >= MAX_SAMPLES || (count >= MIN_SAMPLES && ms > SHORT_MS) || (count > 0 && ms > LONG_MS);
  };
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(unit() * choices.length)] as T;
  let [products, steps, drawn] = [0, 0, 0];
  withForbiddenGlobals(() => {
    while (!isEnough(drawn)) {
      let [state, product, length] = [system.first, 1, 0];
      while (!system.hasEnded(state) && length < MAX_STEPS) {
        const next = system.steps(state).flatMap((step) => system.after(state, step));
        product *= next.length;
        length++;
        ({ state } = pick(next));
      }
      products += product;
      steps += length;
      drawn++;
    }
  });
  return { schedules: products / drawn, steps: steps / drawn, drawn };
}
