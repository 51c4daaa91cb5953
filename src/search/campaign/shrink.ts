import type { Plan } from '../../api/plan.js';
import { type Edit, perturbPlan, tidyPlan } from '../../plan/edit-plan.js';
import {
  type AboutTarget,
  allReductions,
  coarseReductions,
  gapReductions,
  type ReductionPass,
} from '../../plan/reductions.js';
import { type PlanPart, planParts, simplifications } from '../../plan/simplifications.js';
import type { Catalog } from '../../run/catalog.js';
import type { FailureKind } from './failure.js';
import { preconditionsOf } from './preconditions.js';
import type { CandidateRunner, Reproduction } from './reproduce.js';
import { optionsForNodeCount, smallerSwarmOptions } from './swarm.js';

export interface ShrinkOptions {
  readonly plan: Plan;
  readonly failure: FailureKind;
  readonly runner: CandidateRunner;
  /** Catalogue of the plan's target and faults; default: that of splitbrain. */
  readonly catalog: Catalog;
  /**
   * Number of runs after which a smaller plan counts as one that does not fail. By default it grows from stage to stage,
   * since simulations are cheap.
   */
  readonly attempts?: number;
  /** True if candidates run on a real cluster. */
  readonly realTime?: boolean;
  /** Maximum number of runs, approximately. Unlike a time limit it gives the same result on every machine. */
  readonly maxRuns?: number;
  /**
   * Maximum time in milliseconds; the best plan so far is returned. The result of a search that ran out of time may
   * differ the next time.
   */
  readonly budgetMs?: number;
  readonly signal?: AbortSignal;
  /** Called for each simpler plan that still fails. */
  readonly onProgress?: (progress: ShrinkProgress) => void;
}

export interface ShrinkProgress {
  readonly plan: Plan;
  /** Number of runs so far, including those of neighbours. */
  readonly runs: number;
}

/** Reason why a search ended while there were simpler plans left to try. */
export type StopReason = 'runs' | 'time' | 'interrupt';

export interface ShrinkResult extends ShrinkProgress {
  /** The rolling hash over everything that happened in the plan's run. */
  readonly hash: string;
  /** Absent when no simpler plan was left to try. */
  readonly stoppedBy?: StopReason;
  readonly wallMs: number;
}

/**
 * Returns the stages of a search: which cuts are tried, and on how many neighbours each. Early stages remove what does
 * not matter at all. The last ones try many neighbours, because whether a small plan fails depends on the timing of a few
 * messages. Where a large plan needs such luck too, large pieces are cut first, on several neighbours each: removing one
 * thing at a time would take too long.
 */
function stagesFor({
  catalog,
  attempts: given,
}: ShrinkOptions): readonly { readonly cuts: readonly ReductionPass[]; readonly patience: number }[] {
  const about: AboutTarget = {
    optionsFor: (plan, nodes) => optionsForNodeCount(plan, nodes, catalog),
    simplerOptions: (plan) => smallerSwarmOptions(plan, catalog),
    known: catalog,
  };
  if (given !== undefined) {
    return [coarseReductions(about), allReductions(about)].map((cuts) => ({ cuts, patience: given }));
  }
  return [
    ...[1, 12].map((patience) => ({ cuts: coarseReductions(about), patience })),
    ...[1, 8, 40, 120].map((patience) => ({ cuts: allReductions(about), patience })),
  ];
}
/**
 * Number of neighbours, and of rounds, for simplifying numbers. There are many numbers, and they matter less than the
 * number of operations and faults.
 */
const PATIENCE_WITH_NUMBERS = 4;
const ROUNDS_OF_NUMBERS = 3;

/**
 * Searches for a simpler plan that fails in the same way: large cuts first, then simpler settings, then fast-check's
 * shrinking of each part, in rounds until nothing helps. Without a time limit the result depends on plan and failure
 * alone, not on the number of threads. Candidates that break a precondition of the violated claim are never run.
 * @returns undefined when the plan itself does not fail in this way under its own seed
 */
export async function shrink(given: ShrinkOptions): Promise<ShrinkResult | undefined> {
  // A minimum availability is about the whole workload. The few operations that remain may all fall into a fault.
  const { minAvailability: _, ...withoutMinimum } = given.plan;
  const options = given.failure.guarantee === 'availability' ? given : { ...given, plan: withoutMinimum };
  const search = new Search(options);
  const first = await options.runner.reproduce({
    plan: options.plan,
    failure: options.failure,
    perturbations: Array.from({ length: options.attempts ?? 1 }, (_, number) => number),
  });
  if (!first) return undefined;
  search.take(options.plan, first);
  for (const { cuts, patience } of stagesFor(options)) await search.cut(cuts, patience);
  await search.settle();
  return search.result();
}

/** A candidate plan that is being run. */
interface Running {
  /** Position among the candidates of its batch. */
  readonly position: number;
  readonly plan: Plan;
  readonly text: string;
  readonly neighbors: readonly number[];
  readonly reproduction: Promise<Reproduction | undefined>;
}

class Search {
  #hash = '';
  readonly #options: ShrinkOptions;
  readonly #began = performance.now();
  readonly #keepsPreconditions: (candidate: Plan) => boolean;
  #plan: Plan;
  #runs = 0;
  /** Plans that did not fail, as text without their seeds, with the number of neighbours tried. */
  readonly #tried = new Map<string, number>();
  #neighbors: readonly number[] = [0];

  constructor(options: ShrinkOptions) {
    this.#options = options;
    const { plan, failure, realTime = false, catalog } = options;
    this.#plan = plan;
    this.#keepsPreconditions = preconditionsOf({ plan, guarantee: failure.guarantee, realTime }, catalog);
  }

  /** Continues from the neighbour of a plan that showed the failure. */
  take(plan: Plan, { perturbation: neighbor, hash }: Reproduction): void {
    this.#plan = perturbPlan(plan, neighbor);
    this.#hash = hash;
  }

  result(): ShrinkResult {
    const cutOffBy = this.#cutOffBy();
    return {
      plan: this.#plan,
      runs: this.#runs,
      hash: this.#hash,
      ...(cutOffBy && { stoppedBy: cutOffBy }),
      wallMs: performance.now() - this.#began,
    };
  }

  /** Applies cuts in rounds until a whole round has changed nothing. */
  async cut(cuts: readonly ReductionPass[], patience: number): Promise<void> {
    this.#neighbors = Array.from({ length: patience }, (_, number) => number);
    await this.#rounds(async () => {
      for (const step of cuts) await this.#tryEdits(step(this.#plan));
    });
  }

  /** Simplifies settings and numbers of the plan that the cuts have left. */
  async settle(): Promise<void> {
    // Only neighbours with the same times: if they moved the times as well, simplifying the times would never end.
    this.#tried.clear();
    this.#neighbors = Array.from({ length: PATIENCE_WITH_NUMBERS }, (_, index) =>
      index === 0 ? 0 : 2 * index - 1,
    );
    await this.#rounds(async () => {
      await this.#tryEdits(gapReductions(this.#plan));
      await this.#tryEdits(simplifications(this.#plan));
      const { catalog } = this.#options;
      const count = planParts(this.#plan, catalog).length;
      for (let position = 0; position < count; position++) {
        const part = planParts(this.#plan, catalog)[position];
        if (part) await this.#descend(part);
      }
    }, ROUNDS_OF_NUMBERS);
  }

  async #rounds(round: () => Promise<void>, most = Infinity): Promise<void> {
    let before: Plan | undefined;
    for (let count = 0; count < most && before !== this.#plan && !this.#isOver(); count++) {
      before = this.#plan;
      await round();
    }
  }

  /** Applies, one after the other, every edit after which the plan still fails. */
  async #tryEdits(edits: Iterable<Edit>): Promise<void> {
    const iterator = edits[Symbol.iterator]();
    /** Edits to try again, because they were tried on the plan before an earlier edit changed it. */
    let again: Edit[] = [];
    let isDry = false;
    while (!this.#isOver() && !(isDry && again.length === 0)) {
      const plan = this.#plan;
      const seen: Edit[] = [];
      const pending = again;
      again = [];
      const candidates = function* (): Generator<Plan | undefined> {
        for (;;) {
          const edit = pending.shift() ?? nextOf(iterator);
          if (!edit) {
            isDry = true;
            return;
          }
          seen.push(edit);
          yield edit(plan);
        }
      };
      const found = await this.#firstThatFails(candidates());
      if (found === undefined) continue;
      again = [...seen.slice(found + 1), ...pending];
    }
  }

  /** Follows fast-check's shrinking of one part to its end. */
  async #descend({ arbitrary, value, put }: PlanPart): Promise<void> {
    let simpler = arbitrary.shrink(value, undefined);
    for (;;) {
      const plan = this.#plan;
      const seen: (typeof simpler extends Iterable<infer V> ? V : never)[] = [];
      const candidates = function* (): Generator<Plan | undefined> {
        for (const one of simpler) {
          seen.push(one);
          yield put(plan, one.value);
        }
      };
      const found = await this.#firstThatFails(candidates());
      const taken = found === undefined ? undefined : seen[found];
      if (!taken) return;
      simpler = arbitrary.shrink(taken.value, taken.context);
    }
  }

  /**
   * Runs candidates, as many at once as there are workers, and continues from the first in their order that fails in the
   * same way. Returns its position among them, or undefined.
   */
  async #firstThatFails(candidates: Generator<Plan | undefined>): Promise<number | undefined> {
    const { runner, failure } = this.#options;
    const running: Running[] = [];
    const ownText = textOf(this.#plan);
    let position = -1;
    for (;;) {
      while (running.length < runner.workers && !this.#isOver()) {
        const next = candidates.next();
        if (next.done) break;
        position++;
        const candidate = next.value;
        if (!candidate) continue;
        const plan = tidyPlan(candidate);
        const text = textOf(plan);
        if (text === ownText || plan.clients.length === 0 || !this.#keepsPreconditions(plan)) continue;
        const neighbors = this.#untried(text);
        if (neighbors.length === 0) continue;
        const task = { plan, failure, perturbations: neighbors };
        running.push({ position, plan, text, neighbors, reproduction: runner.reproduce(task) });
      }
      const next = running.shift();
      if (!next || this.#isOver()) return undefined;
      const reproduction = await next.reproduction;
      if (this.#isOver()) return undefined;
      // Another worker may have run the same plan in the meantime.
      if (this.#untried(next.text).length === 0) continue;
      this.#runs += reproduction
        ? next.neighbors.indexOf(reproduction.perturbation) + 1
        : next.neighbors.length;
      if (!reproduction) {
        this.#tried.set(next.text, this.#neighbors.length);
        continue;
      }
      this.take(next.plan, reproduction);
      this.#options.onProgress?.({ plan: this.#plan, runs: this.#runs });
      return next.position;
    }
  }

  /**
   * Returns the neighbours on which a plan has not been tried. Number 0 always remains, because it is the plan under its
   * current seed, which changes during the search.
   */
  #untried(text: string): readonly number[] {
    const tried = this.#tried.get(text) ?? 0;
    if (tried >= this.#neighbors.length) return [];
    return this.#neighbors.filter((_, index) => index === 0 || index >= tried);
  }

  #isOver(): boolean {
    return this.#cutOffBy() !== undefined;
  }

  #cutOffBy(): StopReason | undefined {
    const { budgetMs = Infinity, maxRuns = Infinity, signal } = this.#options;
    if (signal?.aborted) return 'interrupt';
    if (this.#runs >= maxRuns) return 'runs';
    return performance.now() - this.#began >= budgetMs ? 'time' : undefined;
  }
}

function nextOf<T>(iterator: Iterator<T>): T | undefined {
  const next = iterator.next();
  return next.done ? undefined : next.value;
}

const textOf = (plan: Plan): string => JSON.stringify({ ...plan, seed: '' });
