import { type DrawsOf, stream } from '../../base/random.js';
import type { SimulatedEvent } from '../../cluster/simulation/simulated-event.js';
import { Trace } from '../../cluster/simulation/trace.js';

/** Counts the random draws of a run, and knows when each was made. It is the trace of the run that it logs. */
export class DrawLog extends Trace {
  /** Virtual time of each draw, in nanoseconds. */
  readonly #times: number[] = [];
  #now = 0;

  /** Returns the draws of a run with this seed. */
  drawsOf(seed: string): DrawsOf {
    return (label) => {
      const { unit } = stream(seed, label);
      return {
        unit: () => {
          this.#times.push(this.#now);
          return unit();
        },
      };
    };
  }

  override add({ at }: SimulatedEvent): void {
    this.#now = at;
  }

  /** Number of all draws. */
  get count(): number {
    return this.#times.length;
  }

  /** Returns the time of a draw in nanoseconds; that of the last one if there are not as many. */
  timeOf(draw: number): number {
    return this.#times[Math.min(draw, this.count - 1)] ?? 0;
  }

  /** Returns the number of draws that were made before a time. */
  drawsBefore(ns: number): number {
    let [low, high] = [0, this.count];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#times[middle] as number) < ns) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
