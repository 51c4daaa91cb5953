import type { Guarantee } from '../../api/checker.js';
import type { Experiment, Never, Shows, Traces } from '../../api/experiment.js';
import type { Plan } from '../../api/plan.js';
import type { Verdict } from '../../api/verdict.js';
import { usableGroundTruth } from '../../check/ground-truth/cross-check.js';
import { builtIn } from '../../cli/builtins.js';
import type { GroundTruthEvent } from '../../history/ground-truth.js';
import type { History } from '../../history/operation.js';
import { pair } from '../../history/pair.js';
import { simulate } from '../../run/controller/simulate.js';
import { drawPlan } from '../../run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../run/settings.js';
import { defaultFaults } from '../../run/supported-faults.js';
import { drawSwarm } from '../campaign/swarm.js';
import { checkParts } from './judge-parts.js';

/** A run of an experiment, and how it compares with what the experiment expects. */
export interface ExperimentRun {
  readonly plan: Plan;
  readonly history: History;
  readonly verdict: Verdict;
  /** True if the run showed the anomaly that the design must show. */
  readonly shown: boolean;
  /** Guarantees and rules that the run broke, although the design must never break them. */
  readonly broken: readonly Never[];
  /** Guarantees and rules that the run had no chance to break, so it says nothing about them. */
  readonly unproven: readonly Never[];
}

/** The recording of a run. */
export interface Recorded {
  readonly history: History;
  /** States that the replicas revealed; undefined where the cluster does not reveal them. */
  readonly groundTruth: readonly GroundTruthEvent[] | undefined;
  readonly logs: Traces['logs'];
}

/** Maximum number of anomalies for each guarantee: enough for every lost write. */
const MAX_ANOMALIES = 1_000;

/** Simulates a plan of an experiment, and judges the run. */
export async function runExperiment(experiment: Experiment, plan: Plan): Promise<ExperimentRun> {
  const logs: Traces['logs'][number][] = [];
  const { events, groundTruth: revealed } = await simulate(plan, builtIn.target(plan.target), {
    onLog: (node, _, text) => logs.push({ node, text }),
  });
  return checkExperiment(experiment, plan, { history: pair(events), groundTruth: revealed, logs });
}

/** Judges a run by what the experiment must and must never show. */
export function checkExperiment(
  { shows, never, maxStaleMs }: Experiment,
  plan: Plan,
  { history, groundTruth: revealed, logs }: Recorded,
): ExperimentRun {
  const groundTruth = usableGroundTruth(history, revealed);
  const guarantees = [
    ...new Set([
      ...(shows && 'guarantee' in shows ? [shows.guarantee] : (shows?.guarantees ?? [])),
      ...never.flatMap((one) => (typeof one === 'string' ? [one] : (one.guarantees ?? []))),
    ]),
  ];
  const verdict = checkParts(history, {
    claims: guarantees.map((guarantee) => ({
      guarantee,
      because: 'the experiment asks',
      ...(maxStaleMs !== undefined && { maxStaleMs }),
    })),
    requested: true,
    guarantees,
    model: builtIn.workload(plan.workload).model,
    minEvidence: 0,
    // A script must test each guarantee itself, not another one that implies it.
    directEvidenceOnly: true,
    maxAnomalies: MAX_ANOMALIES,
    ...(groundTruth && { groundTruth }),
  });
  const traces: Traces = { verdict, logs };
  const broken = never.filter((one) =>
    typeof one === 'string' ? checked(verdict, one)?.holds === false : one.isSeen(history, traces),
  );
  return {
    plan,
    history,
    verdict,
    shown: shows !== undefined && isShown(shows, history, traces),
    broken,
    unproven: never.filter(
      (one) =>
        !broken.includes(one) &&
        (typeof one === 'string' ? checked(verdict, one)?.holds !== true : one.checked(history, traces) < 1),
    ),
  };
}

function isShown(shows: Shows, history: History, traces: Traces): boolean {
  if ('isSeen' in shows) return shows.isSeen(history, traces);
  const { guarantee, kinds } = shows;
  return checked(traces.verdict, guarantee)?.anomalies.some(({ kind }) => kinds.includes(kind)) ?? false;
}

const checked = ({ results }: Verdict, guarantee: Guarantee) =>
  results.find((result) => result.guarantee === guarantee);

/** Results of the random plans. */
export interface CampaignOutcome {
  readonly seeds: number;
  /** Number of plans that showed the anomaly, and the number of the first one, counted from 1. */
  readonly shown: number;
  readonly first?: number;
  /** The first run that broke a rule; no further plans were run. */
  readonly broken?: ExperimentRun;
  /** Guarantees and rules that no run had a chance to break. */
  readonly unproven: readonly Never[];
}

/** The result of a random plan. Rules are given by their index in the experiment's list `never`. */
export interface PlanLook {
  readonly shown: boolean;
  readonly broken: readonly number[];
  readonly unproven: readonly number[];
}

/** Runs a random plan of an experiment, and returns what it showed. */
export async function lookAtPlan(experiment: Experiment, seed: string): Promise<PlanLook> {
  const { shown, broken, unproven } = await runExperiment(experiment, randomPlan(experiment, seed));
  const numbersOf = (rules: readonly Never[]): number[] =>
    rules.map((rule) => experiment.never.indexOf(rule));
  return { shown, broken: numbersOf(broken), unproven: numbersOf(unproven) };
}

/** Runs random plans somewhere else, several at a time. */
export interface PlanRunner {
  /** Number of plans that it can run at a time. */
  readonly workers: number;
  look(experiment: string, seed: string): Promise<PlanLook>;
}

/** Options of `runCampaign`. */
export interface CampaignOptions {
  /** Maximum number of plans; by default the experiment's. */
  readonly seeds?: number;
  /** Number of plans after which it ends if they have shown the anomaly, or there is none to show; default: no end. */
  readonly enough?: number;
  readonly onSeed?: (soFar: CampaignOutcome) => void;
  readonly signal?: AbortSignal;
  /** Runs the plans; by default each is run here. */
  readonly pool?: PlanRunner;
}

/**
 * Runs the random plans of an experiment.
 * @param seed of the whole campaign; each plan has a seed derived from it
 */
export async function runCampaign(
  experiment: Experiment,
  seed: string,
  { seeds = experiment.campaign.seeds, enough = Infinity, onSeed, signal, pool }: CampaignOptions = {},
): Promise<CampaignOutcome> {
  const seedOf = (number: number): string => `${seed}-${number}`;
  const look = (number: number): Promise<PlanLook> =>
    pool ? pool.look(experiment.id, seedOf(number)) : lookAtPlan(experiment, seedOf(number));
  const ahead = pool ? 2 * pool.workers : 1;
  /** Plans that are under way, in their order, so that the outcome does not depend on which one ends first. */
  const started: Promise<PlanLook>[] = [];
  let shown = 0;
  let first: number | undefined;
  let unproven = experiment.never;
  let number = 0;
  for (; number < seeds; number++) {
    if (number >= enough && (shown > 0 || !experiment.shows)) break;
    signal?.throwIfAborted();
    while (started.length < ahead && number + started.length < seeds) {
      const next = look(number + started.length);
      // Those that nobody waits for any more may fail.
      next.catch(() => {});
      started.push(next);
    }
    const seen = (await started.shift()) as PlanLook;
    if (seen.shown) {
      shown++;
      first ??= number + 1;
    }
    unproven = unproven.filter((one) => seen.unproven.includes(experiment.never.indexOf(one)));
    const outcome = { seeds: number + 1, shown, unproven, ...(first !== undefined && { first }) };
    if (seen.broken.length > 0) {
      return { ...outcome, broken: await runExperiment(experiment, randomPlan(experiment, seedOf(number))) };
    }
    onSeed?.(outcome);
  }
  return { seeds: number, shown, unproven, ...(first !== undefined && { first }) };
}

/** Draws a random plan of an experiment. */
export function randomPlan(experiment: Experiment, seed: string): Plan {
  const { target, workload, nodes, regions, options, bugs = [], campaign } = experiment;
  const settings: RunSettings = {
    ...defaultSettings,
    faults: defaultFaults('simulation', builtIn),
    timeLimitMs: 5_000,
    ...campaign.settings,
    target,
    workload,
    nodes,
    ...(regions && { regions }),
    options: { ...options, ...campaign.options },
    bugs,
    seed,
  };
  return drawPlan(drawSwarm(settings, builtIn), builtIn);
}
