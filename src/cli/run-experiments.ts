import pc from 'picocolors';
import { experiments } from '../../experiments/registry.js';
import {
  campaignSentence,
  experimentLines,
  retryLine,
  scriptLines,
  stageLine,
} from '../../reports/terminal/experiment.js';
import type { Experiment } from '../api/experiment.js';
import { shortPath } from '../base/files.js';
import { ExperimentTableKeeper } from '../search/experiment/keep-table.js';
import {
  experimentOn,
  type ExperimentSettings,
  performExperiment,
  possibleExperiments,
} from '../search/experiment/perform-experiment.js';
import type { ExperimentOutcome } from '../search/store/experiment-outcomes.js';
import { builtIn } from './builtins.js';
import { exitCodeOf } from './exit-code.js';
import { interruptible } from './interrupt.js';
import { printing, StatusLine } from './output.js';
import { PlanPool } from './plan-pool.js';
import { runStage } from './run-plan.js';

/** Settings of experiments, and what is printed. */
export interface PrintedExperiments extends ExperimentSettings {
  /** True if a line of JSON is printed for each experiment, and no text. */
  readonly json: boolean;
  /** Full names of experiments that must run. Others are left out if the cluster or its number of nodes does not suit them. */
  readonly named: ReadonlySet<string>;
}

/** Runs experiments one after the other, prints each outcome at once, and sets the exit code. */
export async function runExperiments(
  chosen: readonly Experiment[],
  settings: PrintedExperiments,
): Promise<void> {
  const possible = possibleExperiments(chosen, settings, settings.named);
  const isAsSaid = await interruptible(async (signal) => {
    let fine = true;
    // One row is shown by the report of its schedule.
    const pool = new PlanPool();
    const keeper =
      possible.length > 1 ? new ExperimentTableKeeper({ ...settings, asked: possible.length }) : undefined;
    try {
      for (const experiment of possible) {
        const outcome = await printExperiment(experiment, settings, pool, signal);
        keeper?.note(outcome);
        fine &&= outcome.asSaid;
      }
    } finally {
      await pool.close();
    }
    if (keeper && !settings.json) process.stdout.write(`\n${shortPath(keeper.path)}/index.html\n`);
    return fine;
  });
  const left = chosen.filter((experiment) => !possible.includes(experiment));
  if (left.length > 0) {
    process.stderr.write(`\nNot on ${settings.cluster}: ${left.map(({ id }) => id).join(', ')}.\n`);
  }
  process.exitCode = exitCodeOf(isAsSaid);
}

/** Runs an experiment, and prints and returns its outcome. */
async function printExperiment(
  asked: Experiment,
  settings: PrintedExperiments,
  pool: PlanPool,
  signal: AbortSignal,
): Promise<ExperimentOutcome> {
  const { cluster, nodes = asked.nodes, json, store, tries: of } = settings;
  const experiment = experimentOn(asked, nodes);
  const print = (text: string): void => {
    if (!json) process.stdout.write(`${text}\n`);
  };
  print(`\n${experimentLines(experiment, printing)}`);
  if (cluster !== 'simulation' || nodes !== asked.nodes) print(stageLine(cluster, nodes, printing));
  print('');
  const status = new StatusLine();
  try {
    const outcome = await performExperiment(asked, settings, {
      signal,
      // Threads know experiments by their names only.
      ...(experiments.includes(asked) && { pool }),
      run: (plan) => runStage(plan, cluster, store, signal, builtIn),
      onRetry: ({ tries, slowness, report }) =>
        print(retryLine({ tries, of, slowness, report: shortPath(report) }, printing)),
      onScript: ({ run, report }) =>
        print(scriptLines(experiment, run, { cluster, report: shortPath(report) }, printing)),
      onSeed: ({ seeds, shown }, count) =>
        status.show(() =>
          pc.dim(
            `${experiment.id}: ${seeds} of ${count} random plans${experiment.shows ? `, ${shown} showed it` : ''}`,
          ),
        ),
      onCampaign(campaign) {
        status.clear();
        print(campaignSentence(experiment, campaign, printing));
      },
    });
    if (json) process.stdout.write(`${JSON.stringify(outcome)}\n`);
    return outcome;
  } finally {
    status.clear();
  }
}
