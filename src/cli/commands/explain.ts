import { availableParallelism } from 'node:os';
import { Option } from '@commander-js/extra-typings';
import pc from 'picocolors';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import { renderExplanation } from '../../../reports/terminal/causality.js';
import type { Plan } from '../../api/plan.js';
import { findNamed } from '../../base/collections.js';
import { shortPath } from '../../base/files.js';
import { formatDuration, pluralize } from '../../base/format.js';
import { formatJson } from '../../history/format-json.js';
import { type Catalog, modulesOf } from '../../run/catalog.js';
import { drawPlan, runnablePlan } from '../../run/draw-plan.js';
import { checkSimulated } from '../../run/judge-simulated.js';
import { planAt } from '../../run/plan-at.js';
import { requiring } from '../../run/required-guarantees.js';
import type { RunFolder } from '../../run/run-folder.js';
import { SettingsError } from '../../run/settings-error.js';
import { checkStage, recordOf, reportStage } from '../../run/stages.js';
import { commandOn } from '../../run/trust.js';
import { isRegressionFile, readRegression } from '../../search/campaign/regression.js';
import type { FailureKind } from '../../search/campaign/reproduce.js';
import { SeedPool } from '../../search/campaign/seed-pool.js';
import { explainRun, type FailedRun } from '../../search/causality/explain-run.js';
import type { Explanation } from '../../search/causality/explanation.js';
import { type ShownFailure, shownFailures } from '../../search/causality/failure-to-explain.js';
import { catalogOfFile } from '../catalog-of-file.js';
import { ExitCode } from '../exit-code.js';
import { cutShort, interruptible } from '../interrupt.js';
import { loadProject } from '../load-project.js';
import { parseDuration, parsePositiveCount } from '../parse-values.js';
import { printing } from '../printing.js';
import { resolveSettings } from '../resolve-settings.js';
import { runStage } from '../run-stage.js';
import { sayLeftOut } from '../say-left-out.js';
import { type GivenSettings, withSettings } from '../settings-options.js';
import { StatusLine } from '../status-line.js';

/** `splitbrain explain` says from when on the failure of a run was likely. */
export function explainCommand() {
  return withSettings('explain')
    .description(
      'Repeats a simulated run up to a moment and lets it go on with other latencies, losses and random choices, many times. Finds the moment from which on most of these futures fail like the run, and what happened then.',
    )
    .argument('[run]', 'the folder of a run, such as store/latest, a plan, or a regression')
    .option('--failure <kind>', 'kind of the anomaly, if the run has several (default: the first)')
    .option('--futures <count>', 'futures on either side of the moment', parsePositiveCount, 100)
    .addOption(
      new Option('--budget <duration>', 'how long to search').argParser(parseDuration).default(300_000, '5m'),
    )
    .option('--workers <count>', 'threads', parsePositiveCount, availableParallelism())
    .option('--store <folder>', 'where runs are kept', 'store')
    .option('--json', 'print the explanation as JSON')
    .addHelpText(
      'after',
      `
Examples:
  $ npx splitbrain explain store/latest
  $ npx splitbrain explain --seed 42 --workload session
  $ npx splitbrain explain corpus/lost-on-restart.json --futures 300

Exit codes: 0 there is an answer, 2 there was no time for one, 254 the run broke no promise or was not simulated, 255 crash.`,
    )
    .action(async (run, { failure: kind, futures, budget, workers, store, json, ...given }) => {
      const dataType = await dataTypeOf(run, given);
      const { plan, catalog } = dataType;
      const { folder, failure, others } = await failedRun(dataType, kind, store);
      const { history, verdict } = await checkStage(folder, plan, catalog);
      const { headline } = explainAnomaly(failure.anomaly, history);
      if (!json) process.stdout.write(`${pc.red('✗')} ${pc.bold(headline)}\n\n`);
      const pool = new SeedPool({
        workers,
        timeoutMs: budget,
        memoryMb: 1024,
        modules: modulesOf(catalog),
      });
      const explanation = await searched({ plan, history, failure }, { pool, futures, budget, catalog });
      if (!explanation) {
        process.stderr.write('The search ended before it had seen anything. Give it more time: --budget.\n');
        process.exitCode = ExitCode.unknown;
        return;
      }
      folder.write(folder.explanationFile, explanation);
      const record = recordOf(folder, plan, history, verdict, folder.readEnvironment(), catalog);
      const report = await reportStage(folder, record, undefined, catalog);
      if (json) {
        process.stdout.write(`${formatJson({ ...explanation, run: shortPath(folder.path) }, 2)}\n`);
        return;
      }
      const more = others.length > 0 && `Other failures of this run: ${others.join(', ')} (--failure KIND).`;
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
interface DataType {
  readonly plan: Plan;
  readonly catalog: Catalog;
  /** Folder of the run that is asked about, if it has one that can be kept. */
  readonly run?: RunFolder | undefined;
  /** Failure for which the plan was kept. */
  readonly wanted?: FailureKind | undefined;
}

/** Reads a run, a plan or a regression, or draws the plan of a seed. @throws SettingsError if it was not simulated */
async function dataTypeOf(path: string | undefined, given: GivenSettings): Promise<DataType> {
  if (path === undefined) {
    if (given.seed === undefined)
      throw new SettingsError(
        'Say what to explain: a run such as store/latest, or --seed with the same options.',
      );
    const { catalog, ...project } = await loadProject(given);
    const settings = resolveSettings(project.given, project.config, catalog);
    return { plan: drawPlan({ ...settings, cluster: 'simulation' }, catalog), catalog };
  }
  const catalog = await catalogOfFile(path, given);
  if (isRegressionFile(path)) {
    const { plan, failure } = readRegression(path, catalog);
    return { plan: requiring(plan, given.require, catalog), catalog, wanted: failure };
  }
  const { plan, run } = planAt(path, sayLeftOut, catalog);
  const { cluster = 'simulation' } = run?.readEnvironment() ?? {};
  if (cluster !== 'simulation') {
    throw new SettingsError(
      `${path} ran on the ${cluster} cluster, in real time, where nothing can be repeated up to a moment. See whether its plan also fails in simulation: ${commandOn('replay', path, plan, catalog)} --cluster simulation; then explain that run.`,
    );
  }
  const wanted = run?.readFailure();
  // A run that is judged by other guarantees is another one.
  return given.require === undefined
    ? { plan, catalog, run, wanted }
    : { plan: requiring(plan, given.require, catalog), catalog };
}

/**
 * Repeats the run, and chooses the failure to explain. The run gets a folder if it has none, or if the code has changed since.
 * @throws SettingsError if it breaks no promise
 */
async function failedRun(
  { plan, catalog, run, wanted }: DataType,
  kind: string | undefined,
  store: string,
): Promise<{ folder: RunFolder; failure: ShownFailure; others: readonly string[] }> {
  runnablePlan(plan, 'simulation', catalog);
  const again = await checkSimulated(plan, { claimedOnly: true, catalog });
  const failures = shownFailures(again.verdict, again.history);
  const failure =
    kind === undefined
      ? (failures.find((failure) => failure.kind === wanted?.kind) ?? failures[0])
      : failures.length > 0
        ? findNamed('failure of this run', failures, kind, (one) => one.kind)
        : undefined;
  if (!failure) {
    throw new SettingsError(
      'This run breaks no promise in simulation, so there is no failure to explain. If it violates a guarantee that nobody promised, name it: --require GUARANTEE.',
    );
  }
  const others = failures.filter((one) => one !== failure).map((failure) => failure.kind);
  if (run && run.readEnvironment()?.eventHash === again.run.hash) return { folder: run, failure, others };
  if (run) process.stderr.write(`The code has changed since ${shortPath(run.path)}, so this is a new run.\n`);
  const { folder } = await interruptible((signal) => runStage(plan, 'simulation', store, signal, catalog));
  return { folder, failure, others };
}

/** Searches with progress on stderr. After Ctrl-C it returns what is known until then. */
async function searched(
  failed: FailedRun,
  { pool, futures, budget, catalog }: { pool: SeedPool; futures: number; budget: number; catalog: Catalog },
): Promise<Explanation | undefined> {
  const line = new StatusLine();
  try {
    return await cutShort((signal) =>
      explainRun(failed, {
        ...{ runner: pool, futures, budgetMs: budget, catalog, signal },
        onProgress: (count, at) =>
          line.show(() => pc.dim(`${pluralize(count, 'future')}; now those from ${formatDuration(at)} on`)),
      }),
    );
  } finally {
    line.clear();
    await pool.close();
  }
}
