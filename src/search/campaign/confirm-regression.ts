// Decides whether the failure of a regression is gone. One passing run proves little: any change to the target gives the
// same plan another schedule, in which a bug that is still there may not show. So the plan, perturbed plans and fresh plans
// must all pass, each sample in a number that follows from how often it used to fail.
import type { Plan } from '../../api/plan.js';
import { formatCount, pluralize } from '../../base/format.js';
import { perturbPlan } from '../../plan/edit-plan.js';
import type { Catalog } from '../../run/catalog.js';
import { checkSimulated } from '../../run/check-run.js';
import { cellsOf } from './campaign.js';
import { fisherPValue, requiredRuns, SIGNIFICANCE_LEVEL } from './confidence.js';
import { ACTIVITY, type EvidenceByName, insufficientEvidence, sumEvidence } from './evidence.js';
import { type Frequency, type KnownFailure, markedOccurrences, type Occurrence } from './failure.js';
import { freshPlanOf, type Origin, originOf, type Regression } from './regression.js';
import { seedReport, type SeedReport, type SeedRunner, type SeedTask } from './run-seed.js';

/** A regression to run again, and the limits on its runs. */
export interface Confirmation {
  /** Without a `failure`, every violation and every crash counts as the regression's own. */
  readonly regression: Pick<Regression, 'name' | 'plan'> &
    Partial<Pick<Regression, 'failure' | 'failureRate' | 'origin'>>;
  readonly catalog: Catalog;
  /** Runs the perturbed and fresh plans. It is not used if the regression's own plan decides the result. */
  readonly runner: SeedRunner;
  /** Total number of perturbed and fresh plans, divided equally; default: as many as a pass requires. */
  readonly runs?: number | undefined;
  /** True to go on after the failure has been reproduced, to measure how often it occurs now. */
  readonly countsAll?: boolean;
  /** Failure rate of fresh plans, in place of the one in the regression. */
  readonly before?: Frequency | undefined;
  /** Other failures that do not count. The regression's own kind of anomaly always counts. */
  readonly knownFailures?: readonly KnownFailure[] | undefined;
  /** Time in milliseconds after which no further run starts. The result is then unknown, unless one has failed. */
  readonly budgetMs?: number | undefined;
  /** Stops the runs, like the end of the budget. */
  readonly signal?: AbortSignal;
  /** Called after each run with the numbers of runs done and planned. */
  readonly onProgress?: (done: number, planned: number) => void;
}

/** The result of running a regression again. */
export interface RegressionResult {
  /** `back`: its anomaly occurred. `other`: only something else failed. `gone`: all runs passed, and there were enough. */
  readonly outcome: 'back' | 'other' | 'unknown' | 'gone';
  /** What was run and what follows from it, in one or more lines. */
  readonly text: string;
  /** The plan that failed; present for `back` and `other`. */
  readonly plan?: Plan;
  /** Hash of the run of the regression's own plan. */
  readonly hash: string;
}

/** Plans of one kind, with their failure rates before and now. */
interface Sample {
  readonly noun: string;
  readonly planOf: (number: number) => Plan;
  /** True for generated plans. These may lack the fault under which the claim is made, as some of those measured did. */
  readonly isFresh: boolean;
  /** Absent if the rate was never measured. */
  readonly before: Frequency | undefined;
  readonly now: { failed: number; of: number };
}

/**
 * Runs a regression's plan, perturbed plans and fresh plans from its settings.
 * @throws Error if the regression's own plan cannot be run, or no plan can be generated from its settings
 */
export async function confirmRegression(confirmation: Confirmation): Promise<RegressionResult> {
  const {
    regression,
    catalog,
    runner,
    runs,
    countsAll,
    budgetMs = Infinity,
    signal,
    onProgress,
  } = confirmation;
  const deadline = performance.now() + budgetMs;
  // Earlier versions of the shrinker cut the quiescence period, which makes replication lag look like a failure.
  const quiescenceMs = Math.max(regression.plan.quiescenceMs, regression.origin?.settings.quiescenceMs ?? 0);
  const plan = { ...regression.plan, quiescenceMs };
  const own = await checkSimulated(plan, { claimedOnly: true, catalog });
  const origin = regression.origin ?? originOf(plan, catalog);
  const reruns = new Reruns(confirmation, origin);
  reruns.add(plan, 'its own plan', seedReport(reruns.taskOf(plan), plan, { ...own, wallMs: 0 }));
  const samples: readonly Sample[] = [
    {
      noun: 'perturbed plan',
      planOf: (number) => perturbPlan(plan, number + 1),
      isFresh: false,
      before: regression.failureRate,
      now: { failed: 0, of: 0 },
    },
    {
      noun: 'fresh plan',
      planOf: (number) => freshPlanOf(origin, regression.name, number, catalog),
      isFresh: true,
      before: confirmation.before ?? regression.origin?.seen,
      now: { failed: 0, of: 0 },
    },
  ];
  const required = requiredRuns(samples.map(({ before }) => before));
  const counts = required.map((count) => (runs === undefined ? count : Math.ceil(runs / samples.length)));
  const isOver = (): boolean =>
    signal?.aborted === true || performance.now() >= deadline || (reruns.back !== undefined && !countsAll);
  for (const [index, { noun, planOf, isFresh, now }] of samples.entries()) {
    let next = 0;
    const work = async (): Promise<void> => {
      while (next < (counts[index] ?? 0) && !isOver()) {
        const number = next++;
        const candidate = planOf(number);
        const report = await runner.run(reruns.taskOf(candidate));
        if (reruns.add(candidate, `${noun} ${number + 1}`, report, isFresh)) now.failed++;
        now.of++;
        onProgress?.(sum(samples.map((sample) => sample.now.of)), sum(counts));
      }
    };
    await Promise.all(Array.from({ length: runner.workers }, work));
  }
  return { ...conclusion(reruns, samples, required), hash: own.run.hash };
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

/** A run that failed. */
interface Failed {
  readonly plan: Plan;
  /** What failed and in which plan, as a noun phrase. */
  readonly what: string;
}

/** Collects the results of a regression's runs. */
class Reruns {
  back: Failed | undefined;
  other: Failed | undefined;
  /** Names of the plans whose result is unknown. */
  readonly undecided: string[] = [];
  #evidence: EvidenceByName = {};
  /** Evidence of the fresh plans alone: the few operations of a shrunk plan may all fall into a fault. */
  #freshEvidence: EvidenceByName = {};
  readonly #confirmation: Confirmation;
  readonly #origin: Origin;
  readonly #startedAt = new Date().toISOString();

  constructor(confirmation: Confirmation, origin: Origin) {
    this.#confirmation = confirmation;
    this.#origin = origin;
  }

  /** The guarantee that used to be violated, for messages. */
  get guarantee(): string {
    return this.#confirmation.regression.failure?.guarantee ?? 'a claim';
  }

  /** True if all runs together had enough operations that could have violated the guarantee, and the system served its clients. */
  get hasEvidence(): boolean {
    if (insufficientEvidence(this.#freshEvidence).some((name) => name.startsWith(ACTIVITY))) return false;
    const thin = insufficientEvidence(this.#evidence);
    return Object.keys(this.#evidence).some((name) => this.#isAbout(name) && !thin.includes(name));
  }

  /** Returns whether evidence of this name is about the guarantee; about any guarantee, if the failure is not known. */
  #isAbout(name: string): boolean {
    const { regression, catalog } = this.#confirmation;
    const { failure } = regression;
    return failure
      ? name === failure.guarantee
      : catalog.checkers.some(({ guarantee }) => guarantee === name);
  }

  taskOf(plan: Plan): SeedTask {
    const settings = { ...this.#origin.settings, seed: plan.seed };
    return { number: 0, cell: this.#origin.cell ?? cellsOf(settings)[0]?.name ?? '', settings, plan };
  }

  /** Records a run, and returns whether it reproduced the regression's anomaly. */
  add(plan: Plan, name: string, report: SeedReport, isFresh = false): boolean {
    const { regression, knownFailures = [] } = this.#confirmation;
    const { failure } = regression;
    this.#evidence = sumEvidence(this.#evidence, report.evidence);
    if (isFresh) this.#freshEvidence = sumEvidence(this.#freshEvidence, report.evidence);
    const wasStopped = report.workerFailed;
    const found = wasStopped ? [] : markedOccurrences(report, { knownFailures, startedAt: this.#startedAt });
    const unexpected = found.find(({ known }) => !known);
    const own = failure ? found.find((occurrence) => occurrence.failure?.kind === failure.kind) : unexpected;
    const failed = ({ failure: anomaly, crash }: Occurrence): Failed => ({
      plan,
      what: `${anomaly?.kind ?? `a crash (${crash})`} in ${name}`,
    });
    const isChecked = Object.keys(report.evidence).some((dataType) => this.#isAbout(dataType));
    if (own) this.back ??= failed(own);
    else if (unexpected) this.other ??= failed(unexpected);
    else if (isChecked ? report.valid === 'unknown' : !isFresh || report.crash !== undefined) {
      this.undecided.push(name);
    }
    return own !== undefined;
  }
}

function conclusion(
  { back, other, undecided, hasEvidence, guarantee }: Reruns,
  samples: readonly Sample[],
  required: readonly number[],
): Omit<RegressionResult, 'hash'> {
  const rates = samples
    .filter(({ now }) => now.of > 0)
    .map(({ noun, before, now }) => {
      const then = before ? `${formatCount(before.failed)} of ${formatCount(before.of)}` : 'not measured';
      return `\n  ${formatCount(now.failed)} of ${pluralize(now.of, noun)} showed it (before: ${then}).`;
    })
    .join('');
  const result = (outcome: RegressionResult['outcome'], text: string) => ({
    outcome,
    text: `${text}${rates}`,
  });
  if (back) return { ...result('back', `It is still there: ${back.what}.`), plan: back.plan };
  if (other) return { ...result('other', `Something else failed: ${other.what}.`), plan: other.plan };
  if (undecided.length > 0) {
    const which = `${pluralize(undecided.length, 'run')}, first in ${undecided[0]}`;
    return result('unknown', `The result is unknown, or ${guarantee} was not checked, in ${which}.`);
  }
  if (samples.some(({ now }, index) => now.of < (required[index] ?? 0))) {
    const needs = samples.map(({ noun }, index) => pluralize(required[index] ?? 0, noun)).join(' and ');
    const seeds = Math.max(...required) * samples.length;
    return result(
      'unknown',
      `That may be luck: a pass needs ${needs} (--seeds ${seeds}), with time for all.`,
    );
  }
  if (!hasEvidence) return result('unknown', `Too few operations succeeded to check ${guarantee}.`);
  const measured = samples.flatMap(({ before, now }) => (before ? [{ before, now }] : []));
  if (measured.length === 0) {
    const rate = 1 - SIGNIFICANCE_LEVEL ** (1 / Math.min(...samples.map(({ now }) => now.of)));
    const excluded = `rates above ${(100 * rate).toPrecision(2)}% are excluded with ${100 - 100 * SIGNIFICANCE_LEVEL}% confidence`;
    return result('gone', `Its failure rate was never measured, but ${excluded}.`);
  }
  const chance = fisherPValue(measured);
  const p = chance < 0.0001 ? 'p < 0.0001' : `p = ${chance.toPrecision(2)}`;
  if (chance < SIGNIFICANCE_LEVEL) return result('gone', `The failure is fixed (${p}).`);
  const advice = 'Run more plans (--seeds), or add the regression again with a plan that fails more often.';
  return result('unknown', `That may be luck (${p}): it failed too rarely before. ${advice}`);
}
