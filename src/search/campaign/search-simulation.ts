import type { Plan } from '../../api/plan.js';
import { varyPlan } from '../../plan/vary-plan.js';
import type { FailureKind } from './reproduce.js';
import type { CandidateRunner } from './shrink.js';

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
      batches.map((neighbors) => runner.reproduce({ plan, failure, neighbors })),
    );
    const found = reproductions.flatMap((reproduction) => reproduction ?? [])[0];
    if (found) return { runs: found.neighbor + 1, plan: varyPlan(plan, found.neighbor) };
    runs += batches.flat().length;
    onProgress?.(runs);
  }
  return { runs };
}
