import { availableParallelism } from 'node:os';
import type { Piscina } from 'piscina';
import { startThreads } from '../base/thread-pool.js';
import type { PlanLook, PlanRunner } from '../search/experiment/run-experiment.js';
import type { PlanTask } from './plan-worker.js';

/** Threads that run random plans of experiments, one for each processor. They start with the first plan. */
export class PlanPool implements PlanRunner {
  readonly workers = availableParallelism();
  #pool: Piscina<PlanTask, PlanLook> | undefined;

  /** Runs a plan, and returns what it showed. */
  look(experiment: string, seed: string): Promise<PlanLook> {
    this.#pool ??= startThreads({
      module: new URL('plan-worker.js', import.meta.url),
      count: this.workers,
    });
    return this.#pool.run({ experiment, seed });
  }

  /** Ends all threads at once. */
  async close(): Promise<void> {
    await this.#pool?.destroy();
  }
}
