import { relative, sep } from 'node:path';
import { experimentOutcome, experimentStory } from '../../../reports/model/experiment.js';
import type { ClusterKind } from '../../api/cluster.js';
import type { Experiment } from '../../api/experiment.js';
import type { Plan } from '../../api/plan.js';
import { shellQuote } from '../../base/escape.js';
import { plainText } from '../../base/sentence.js';
import { builtIn } from '../../cli/builtins.js';
import { readHistory } from '../../history/formats/jsonl.js';
import { readNodeLogs } from '../../run/node-logs.js';
import type { RunRecord } from '../../run/record.js';
import type { RunEnvironment, RunFolder } from '../../run/run-folder.js';
import { SettingsError } from '../../run/settings.js';
import { reportStage, runRecordOf } from '../../run/stages.js';
import type { ExperimentOutcome } from '../store/experiment-outcomes.js';
import {
  type CampaignOutcome,
  checkExperiment,
  type ExperimentRun,
  type PlanRunner,
  runCampaign,
} from './run-experiment.js';
import { scriptedPlan } from './scripted-plan.js';
import { slowMotion } from './slow-motion.js';

/** Settings with which experiments are run. */
export interface ExperimentSettings {
  readonly cluster: ClusterKind;
  /** Number of nodes, if it is not that of the experiment. */
  readonly nodes?: number | undefined;
  /** Maximum number of tries on real clusters, where an anomaly does not always occur. */
  readonly tries: number;
  /** Number of random plans; undefined for the number that each experiment defines. */
  readonly seeds: number | undefined;
  /** Number of random plans after which an experiment ends, once they have shown its anomaly. */
  readonly enough?: number | undefined;
  readonly seed: string;
  readonly store: string;
}

/** Result of a script, perhaps after several tries. */
export interface PerformedScript {
  readonly run: ExperimentRun;
  /** Path of its report. */
  readonly report: string;
  readonly tries: number;
  /** Factor by which it ran slower than the script says. */
  readonly slowness: number;
}

/** Runs a plan for an experiment, and hears how far the experiment is. */
export interface ExperimentStage {
  readonly signal: AbortSignal;
  /** Runs a plan with all its files. */
  readonly run: (plan: Plan) => Promise<{ readonly folder: RunFolder; readonly environment: RunEnvironment }>;
  /** Called after a try on a real cluster that did not show the anomaly, if there is another one. */
  readonly onRetry?: (performed: PerformedScript) => void;
  /** Called when the script has ended. */
  readonly onScript?: (performed: PerformedScript) => void;
  /** Called after each random plan. */
  readonly onSeed?: (progress: CampaignOutcome, count: number) => void;
  /** Runs random plans, several at a time. */
  readonly pool?: PlanRunner;
  /** Called when all random plans have ended. */
  readonly onCampaign?: (outcome: CampaignOutcome) => void;
}

/**
 * Returns the experiments that can run with these settings.
 * @param named names of experiments that must be among them
 * @throws SettingsError if one of those cannot run, or none can
 */
export function possibleExperiments(
  chosen: readonly Experiment[],
  settings: ExperimentSettings,
  named: ReadonlySet<string>,
): readonly Experiment[] {
  let refused: SettingsError | undefined;
  const possible = chosen.filter((experiment) => {
    try {
      if (scriptedPlan(experiment, settings)) return true;
      throw new SettingsError(`The experiment ${experiment.id} has no directed schedule.`);
    } catch (error) {
      if (named.has(experiment.id) || !(error instanceof SettingsError)) throw error;
      refused ??= error;
      return false;
    }
  });
  if (possible.length === 0 && refused) throw refused;
  return possible;
}

/** Returns an experiment with the options that it needs on this number of nodes. */
export function experimentOn(experiment: Experiment, nodes = experiment.nodes): Experiment {
  return { ...experiment, options: { ...experiment.options, ...experiment.optionsOn?.(nodes) } };
}

/** Runs the script of an experiment and, in simulation, random plans. Returns the outcome. */
export async function performExperiment(
  asked: Experiment,
  settings: ExperimentSettings,
  stage: ExperimentStage,
): Promise<ExperimentOutcome> {
  const { cluster, nodes = asked.nodes, store, seed } = settings;
  const experiment = experimentOn(asked, nodes);
  const performed = await performScript(experiment, settings, stage);
  stage.onScript?.(performed);
  const { run, report } = performed;
  const count = cluster === 'simulation' ? (settings.seeds ?? experiment.campaign.seeds) : 0;
  const { signal, onSeed, pool } = stage;
  const campaign =
    count === 0
      ? undefined
      : await runCampaign(asked, seed, {
          seeds: count,
          signal,
          ...(settings.enough !== undefined && { enough: settings.enough }),
          ...(pool && { pool }),
          onSeed: (progress) => onSeed?.(progress, count),
        });
  if (campaign) stage.onCampaign?.(campaign);
  return experimentOutcome(experiment, {
    ...performed,
    report: relative(store, report).split(sep).join('/'),
    cluster,
    nodes,
    campaign,
    asSaid: isAsExpected(experiment, run) && !campaign?.broken && !isMissed(experiment, campaign),
  });
}

/** Runs a script with its files and report. On real clusters it runs again, more slowly, until its anomaly occurs. */
async function performScript(
  experiment: Experiment,
  settings: ExperimentSettings,
  stage: ExperimentStage,
): Promise<PerformedScript> {
  const plan = scriptedPlan(experiment, settings) as Plan;
  const isReal = settings.cluster !== 'simulation';
  for (let tries = 1; ; tries++) {
    const slowness = isReal ? tries + 1 : 1;
    const performed = {
      ...(await runScript(experiment, isReal ? slowMotion(plan, slowness) : plan, settings, stage)),
      tries,
      slowness,
    };
    const { run } = performed;
    const isDone = isAsExpected(experiment, run) || run.broken.length > 0;
    if (isDone || !isReal || tries === settings.tries) return performed;
    stage.onRetry?.(performed);
  }
}

async function runScript(
  experiment: Experiment,
  plan: Plan,
  { cluster, nodes }: ExperimentSettings,
  stage: ExperimentStage,
): Promise<{ run: ExperimentRun; report: string }> {
  const { folder, environment } = await stage.run(plan);
  const history = await readHistory(folder.historyFile);
  const logs = readNodeLogs(folder.logs).flatMap(({ node, text }) =>
    text.split('\n').map((line) => ({ node, text: line })),
  );
  const run = checkExperiment(experiment, plan, { history, groundTruth: folder.readGroundTruth(), logs });
  folder.writeVerdict(plan, run.verdict, builtIn.targets);
  const where = cluster === 'simulation' ? '--seeds 0' : `--cluster ${cluster}`;
  const record: RunRecord = {
    ...runRecordOf(folder, plan, history, run.verdict, environment, builtIn),
    title: `${experiment.id}: ${experiment.design}`,
    notes: experimentStory(experiment, run).map(plainText),
    replay: [
      `npx splitbrain experiment ${shellQuote(experiment.id)} --exact ${where}`,
      ...(nodes ? [`--nodes ${nodes}`] : []),
    ].join(' '),
  };
  await reportStage(folder, record, stage.signal, builtIn);
  return { run, report: folder.reportFile };
}

/** Returns whether a script showed its anomaly and broke no rule, although it had chances to break each. */
function isAsExpected({ shows }: Experiment, { shown, broken, unproven }: ExperimentRun): boolean {
  return broken.length === 0 && unproven.length === 0 && shown === (shows !== undefined);
}

/** Returns whether random plans did not find the anomaly as often as expected, or had no chance to break a rule. */
function isMissed({ shows, campaign: { seeds } }: Experiment, outcome: CampaignOutcome | undefined): boolean {
  if (outcome === undefined || outcome.seeds < seeds) return false;
  return (shows !== undefined && outcome.shown === 0) || outcome.unproven.length > 0;
}
