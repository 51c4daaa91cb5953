import { availableParallelism } from 'node:os';
import { Option } from '@commander-js/extra-typings';
import pc from 'picocolors';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import { renderExplanation } from '../../../reports/terminal/causality.js';
import type { Plan } from '../../api/plan.js';
import { findNamed } from '../../base/collections.js';
import { shortPath } from '../../base/files.js';
import { formatDuration, pluralize } from '../../base/format.js';
import { formatJson } from '../../history/json.js';
import type { Catalog } from '../../run/catalog.js';
import { checkSimulated } from '../../run/check-run.js';
import { withRequiredGuarantees } from '../../run/claims.js';
import { drawPlan, runnablePlan } from '../../run/draw-plan.js';
import type { Explanation } from '../../run/explanation.js';
import { readPlanAt, type RunFolder } from '../../run/run-folder.js';
import { SettingsError } from '../../run/settings.js';
import { checkStage, reportStage, runRecordOf } from '../../run/stages.js';
import { commandForRun } from '../../run/trust.js';
import type { FailureKind } from '../../search/campaign/failure.js';
import { isRegressionFile, readRegression } from '../../search/campaign/regression.js';
import { WorkerPool } from '../../search/campaign/worker-pool.js';
import {
  explainRun,
  type FailedRun,
  type ObservedFailure,
  observedFailures,
} from '../../search/causality/explain-run.js';
import { ExitCode } from '../exit-code.js';
import { interruptible, withPartialResult } from '../interrupt.js';
import { parseDuration, parsePositiveCount, storeOption } from '../options.js';
import { printing, StatusLine, warnOnce } from '../output.js';
import { loadProject } from '../project.js';
import { runStage } from '../run-plan.js';
import { type GivenSettings, resolveSettings, withSettings } from '../settings.js';
import { catalogOfFile } from '../trusted-catalog.js';
import { workerPool } from '../workers.js';

/** `splitbrain explain` finds the point at which the failure of a run became likely. */
export function explainCommand() {
  return withSettings('explain')
    .description(
      'Forks a simulated run at different points and continues each fork with different latencies, message loss and random choices. Reports the point after which most forks fail, and the events at that point.',
    )
    .argument('[run]', 'a run directory such as store/latest, a plan, or a regression')
    .option('--failure <kind>', 'kind of anomaly to explain if the run has several (default: the first)')
    .option('--forks <count>', 'number of forks on each side of the critical point', parsePositiveCount, 100)
    .addOption(
      new Option('--budget <duration>', 'time limit of the search')
        .argParser(parseDuration)
        .default(300_000, '5m'),
    )
    .option('--workers <count>', 'number of threads', parsePositiveCount, availableParallelism())
    .addOption(storeOption)
    .option('--json', 'print the explanation as JSON')
    .addHelpText(
      'after',
      `
Examples:
  $ npx splitbrain explain store/latest
  $ npx splitbrain explain --seed 42 --workload session
  $ npx splitbrain explain corpus/lost-on-restart.json --forks 300

Exit codes: 0 explained, 2 out of time, 254 the run did not fail or was not simulated, 255 crash.`,
    )
    .action(async (run, { failure: kind, forks, budget, workers, store, json, ...given }) => {
      const input = await readInput(run, given);
      const { plan, catalog } = input;
      const { folder, failure, others } = await failedRun(input, kind, store);
      const { history, verdict } = await checkStage(folder, plan, catalog);
      const { headline } = explainAnomaly(failure.anomaly, history);
      if (!json) process.stdout.write(`${pc.red('✗')} ${pc.bold(headline)}\n\n`);
      const pool = workerPool(catalog, { workers, timeoutMs: budget });
      const explanation = await searchWithProgress(
        { plan, history, failure },
        { pool, forks, budget, catalog },
      );
      if (!explanation) {
        process.stderr.write('The search timed out without a result. Increase --budget.\n');
        process.exitCode = ExitCode.unknown;
        return;
      }
      folder.write(folder.explanationFile, explanation);
      const record = runRecordOf(folder, plan, history, verdict, folder.readEnvironment(), catalog);
      const report = await reportStage(folder, record, undefined, catalog);
      if (json) {
        process.stdout.write(`${formatJson({ ...explanation, run: shortPath(folder.path) }, 2)}\n`);
        return;
      }
      const more = others.length > 0 && `Other failures in this run: ${others.join(', ')} (--failure KIND).`;
      process.stdout.write(
        [
          renderExplanation(explanation, history, printing),
          '',
          ...(more ? [pc.dim(more)] : []),
          `${pc.dim('Report')}  ${pc.cyan(shortPath(report))}`,
          '',
        ].join('\n'),
      );
    });
}

/** A plan whose failure is to be explained. */
interface ExplainInput {
  readonly plan: Plan;
  readonly catalog: Catalog;
  /** The directory of the run, if the explanation can be stored there. */
  readonly run?: RunFolder | undefined;
  /** The failure for which the plan was saved. */
  readonly wanted?: FailureKind | undefined;
}

/**
 * Reads a run, a plan or a regression, or generates the plan of a seed.
 * @throws SettingsError if the run was not simulated
 */
async function readInput(path: string | undefined, given: GivenSettings): Promise<ExplainInput> {
  if (path === undefined) {
    if (given.seed === undefined)
      throw new SettingsError(
        'Expected a run to explain, such as store/latest, or --seed with the options of the original run.',
      );
    const { catalog, ...project } = await loadProject(given);
    const settings = resolveSettings(project.given, project.config, catalog);
    return { plan: drawPlan({ ...settings, cluster: 'simulation' }, catalog), catalog };
  }
  const catalog = await catalogOfFile(path, given);
  if (isRegressionFile(path)) {
    const { plan, failure } = readRegression(path, catalog);
    return { plan: withRequiredGuarantees(plan, given.require, catalog), catalog, wanted: failure };
  }
  const { plan, run } = readPlanAt(path, warnOnce, catalog);
  const { cluster = 'simulation' } = run?.readEnvironment() ?? {};
  if (cluster !== 'simulation') {
    throw new SettingsError(
      `${path} ran in real time on the ${cluster} cluster, so it cannot be forked. Check whether its plan also fails in simulation: ${commandForRun('replay', path, plan, catalog)} --cluster simulation; then explain that run.`,
    );
  }
  const wanted = run?.readFailure();
  // With different required guarantees it is a different run, so it must not overwrite this one.
  return given.require === undefined
    ? { plan, catalog, run, wanted }
    : { plan: withRequiredGuarantees(plan, given.require, catalog), catalog };
}

/**
 * Repeats the run and selects the failure to explain. Creates a new run directory if there is none, or if the code
 * has changed.
 * @throws SettingsError if the run violates no claim
 */
async function failedRun(
  { plan, catalog, run, wanted }: ExplainInput,
  kind: string | undefined,
  store: string,
): Promise<{ folder: RunFolder; failure: ObservedFailure; others: readonly string[] }> {
  runnablePlan(plan, 'simulation', catalog);
  const rerun = await checkSimulated(plan, { claimedOnly: true, catalog });
  const failures = observedFailures(rerun.verdict, rerun.history);
  const failure =
    kind === undefined
      ? (failures.find((failure) => failure.kind === wanted?.kind) ?? failures[0])
      : failures.length > 0
        ? findNamed('failure', failures, kind, (candidate) => candidate.kind)
        : undefined;
  if (!failure) {
    throw new SettingsError(
      'This run violates no claim in simulation, so there is no failure to explain. To explain the violation of a guarantee that the target does not claim, add --require GUARANTEE.',
    );
  }
  const others = failures.filter((candidate) => candidate !== failure).map((failure) => failure.kind);
  if (run && run.readEnvironment()?.eventHash === rerun.run.hash) return { folder: run, failure, others };
  if (run) process.stderr.write(`The code has changed since ${shortPath(run.path)}, so this is a new run.\n`);
  const { folder } = await interruptible((signal) => runStage(plan, 'simulation', store, signal, catalog));
  return { folder, failure, others };
}

/** Searches, with progress on stderr. Ctrl-C stops the search and returns the partial result. */
async function searchWithProgress(
  failed: FailedRun,
  { pool, forks, budget, catalog }: { pool: WorkerPool; forks: number; budget: number; catalog: Catalog },
): Promise<Explanation | undefined> {
  const line = new StatusLine();
  try {
    return await withPartialResult((signal) =>
      explainRun(failed, {
        ...{ runner: pool, forks, budgetMs: budget, catalog, signal },
        onProgress: (count, timeNs) =>
          line.show(() => pc.dim(`${pluralize(count, 'fork')}; now forking at ${formatDuration(timeNs)}`)),
      }),
    );
  } finally {
    line.clear();
    await pool.close();
  }
}
