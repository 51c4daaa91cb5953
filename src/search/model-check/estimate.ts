import { stream } from '../../base/random.js';
import { realNowMs } from '../../cluster/real-pace.js';
import { withForbiddenGlobals } from '../../cluster/simulation/forbidden-globals.js';
import type { Next, Step, System } from './system.js';

/** The estimated size of a search. */
export interface Estimate {
  /** Number of schedules. */
  readonly schedules: number;
  /** Mean number of steps in a schedule that is drawn at random. */
  readonly steps: number;
  /** Number of schedules that were drawn for it. */
  readonly drawn: number;
}

/** Number of schedules that are drawn, if there is time. */
const WANTED = 200;
/** Durations in milliseconds after which some schedules suffice, and after which one does. */
const [SHORT_MS, LONG_MS] = [500, 3_000];
const SOME = 20;
/** Maximum number of steps of a drawn schedule. */
const MAX_STEPS = 2_000;

/**
 * Estimates the number of schedules from some that are drawn at random: the product of the choices along one of them is right on
 * average (Knuth, "Estimating the efficiency of backtrack programs", Mathematics of Computation 1975).
 */
export function estimate(system: System, seed: string): Estimate {
  const { unit } = stream(seed, 'estimated schedules');
  const beganMs = realNowMs();
  const isEnough = (count: number): boolean => {
    const ms = realNowMs() - beganMs;
    return count >= WANTED || (count >= SOME && ms > SHORT_MS) || (count > 0 && ms > LONG_MS);
  };
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(unit() * choices.length)] as T;
  let [products, steps, drawn] = [0, 0, 0];
  withForbiddenGlobals(() => {
    while (!isEnough(drawn)) {
      let [state, product, length] = [system.first, 1, 0];
      while (!system.hasEnded(state) && length < MAX_STEPS) {
        const next = system.steps(state).flatMap((step: Step): readonly Next[] => system.after(state, step));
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
