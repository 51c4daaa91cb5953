import type { Plan } from '../../api/plan.js';
import type { History } from '../../history/operation.js';
import type { Catalog } from '../../run/catalog.js';
import { clientOf } from '../../run/controller/session.js';
import { simulate } from '../../run/controller/simulate.js';
import { withAllOptions } from '../../run/draw-plan.js';
import type { Decision, Explanation } from '../../run/explanation.js';
import { type CandidateRunner, countReproductions, forksOf } from '../campaign/reproduce.js';
import { DrawLog } from './draw-log.js';
import { DrawWitness } from './draw-witness.js';
import type { ShownFailure } from './failure-to-explain.js';
import { findSteps } from './find-steps.js';

/** A simulated run that failed. */
export interface FailedRun {
  readonly plan: Plan;
  readonly history: History;
  readonly failure: Pick<ShownFailure, 'guarantee' | 'kind' | 'completeAt'>;
}

export interface ExplainOptions {
  readonly runner: CandidateRunner;
  /** Number of futures on either side of a moment that the explanation names. */
  readonly futures: number;
  /** Maximum time in milliseconds. */
  readonly budgetMs: number;
  /** Catalogue of the plan's target, workload and faults; default: that of splitbrain. */
  readonly catalog: Catalog;
  readonly signal?: AbortSignal;
  /** Called with the number of futures so far, and the time from which the last ones went on, in nanoseconds. */
  readonly onProgress?: (futures: number, at: number) => void;
}

/** Number of moments, evenly spread over the time until the failure, at which the search begins. */
const FIRST_MOMENTS = 8;

/**
 * Finds the moments at which a failure became likely. It repeats the run up to a moment, lets it go on with other latencies,
 * losses and random choices, but the same operations and faults, and counts how many of these futures fail in the same way
 * by the time at which the run had failed, or an operation's timeout later. Where a failure shows only in the end, futures
 * go on to the end. Without a limit of time the result depends on plan and failure alone.
 * Returns undefined if it was ended before it knew anything.
 */
export async function explainRun(
  { plan, history, failure: { guarantee, kind, completeAt } }: FailedRun,
  options: ExplainOptions,
): Promise<Explanation | undefined> {
  const { runner, futures, budgetMs, catalog, signal, onProgress } = options;
  const log = new DrawLog();
  const complete = withAllOptions(plan, catalog);
  const target = catalog.target(plan.target);
  const { hash } = await simulate(complete, target, {
    faults: catalog,
    trace: log,
    drawsOf: log.drawsOf(plan.seed),
  });
  const failure = { guarantee, kind };
  const soon = completeAt / 1e6 + plan.operationTimeoutMs;
  const isShownSoon = await runner.reproduce({
    plan,
    failure,
    perturbations: [0],
    forkPoint: { shared: Infinity, untilMs: soon },
  });
  const untilMs = isShownSoon && soon;
  const until = untilMs === undefined ? Infinity : Math.round(untilMs * 1e6);
  const timer = AbortSignal.timeout(budgetMs);
  const either = AbortSignal.any([timer, ...(signal ? [signal] : [])]);
  let runs = 0;
  const { curve, steps, isPartial } = await findSteps({
    draws: log.drawsBefore(until),
    futures,
    first: Array.from({ length: FIRST_MOMENTS }, (_, index) =>
      log.drawsBefore((completeAt * (index + 1)) / FIRST_MOMENTS),
    ),
    async count(shared, from, count) {
      const seen = await countReproductions({
        sample: forksOf(plan, { shared, untilMs }),
        failure,
        runner,
        from,
        count,
        signal: either,
        onProgress() {
          runs++;
          onProgress?.(runs, log.timeOf(shared));
        },
      });
      return either.aborted ? undefined : seen;
    },
  });
  const decided = async (draw: number): Promise<Decision | undefined> => {
    const at = log.timeOf(draw);
    const present = history.operations.filter(
      (operation) => operation.invokedAt <= at && operation.endedAt >= at,
    );
    const witness = new DrawWitness(draw, plan, {
      until: at,
      operationOf(client) {
        const found = present.find(({ process }) => clientOf(process, plan) === client);
        return found && { index: found.index, until: found.endedAt };
      },
      wantsArrival: () => false,
    });
    await simulate(complete, target, {
      faults: catalog,
      messages: witness,
      drawsOf: witness.drawsOf,
    });
    return witness.decision;
  };
  // The end of the run is known from the beginning.
  if (curve.length === 1) return undefined;
  const told = [];
  for (const { draw, before, after } of steps) {
    const decision = await decided(draw);
    if (decision) told.push({ at: log.timeOf(draw), before, after, decision });
  }
  return {
    version: 1,
    eventHash: hash,
    failure,
    ...(untilMs !== undefined && { until }),
    futures: runs,
    curve: curve.map(({ shared, failed, of }) => ({
      // After the last draw that matters, the next one may come much later.
      at: Math.min(log.timeOf(shared), until),
      failed,
      of,
    })),
    steps: told,
    ...(isPartial && { cutOffBy: signal?.aborted ? 'interrupt' : 'time' }),
  };
}
