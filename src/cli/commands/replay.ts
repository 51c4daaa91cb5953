import type { ClusterKind } from '../../api/cluster.js';
import type { Plan } from '../../api/plan.js';
import { requirementsIn } from '../../api/verdict.js';
import { shortPath } from '../../base/files.js';
import { guaranteesNamed } from '../../check/pipeline/registry.js';
import type { Catalog } from '../../run/catalog.js';
import { withRequiredGuarantees } from '../../run/claims.js';
import { describeCheckpointMismatch } from '../../run/determinism.js';
import { drawPlan } from '../../run/draw-plan.js';
import { readPlanAt, type RunEnvironment, RunFolder } from '../../run/run-folder.js';
import { SettingsError } from '../../run/settings.js';
import { clustersFor } from '../../run/supported-faults.js';
import { commandForRun } from '../../run/trust.js';
import { isRegressionFile, readRegression } from '../../search/campaign/regression.js';
import { exitCodeOf } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import { keepOption, reporterOption, storeOption, timeoutOption } from '../options.js';
import { jsonOption, quietOption, verboseOption, warnOnce } from '../output.js';
import { bisect } from '../regression.js';
import { runStage, type TestOptions, testPlan } from '../run-plan.js';
import { commandLine, type GivenSettings, loadSettings, withSettings } from '../settings.js';
import { catalogOfFile } from '../trusted-catalog.js';
import { DEFAULT_BUDGET_MS, modelCheckPlan } from './model-check.js';

/** `splitbrain replay` runs a stored plan again. */
export function replayCommand() {
  return withSettings('replay')
    .description(
      'Runs a stored plan. In simulation this reproduces the run exactly; on a real cluster it repeats the same operations and faults.',
    )
    .argument('[run]', 'a run directory such as store/latest, a plan, or a regression')
    .addOption(storeOption)
    .addOption(reporterOption)
    .option('--no-check', 'record the history without checking it')
    .option(
      '--bisect',
      'also run perturbed and fresh plans, and exit as `git bisect run` expects: 0 good, 1 bad, 125 skip',
    )
    .addOption(keepOption)
    .addOption(timeoutOption)
    .addOption(verboseOption)
    .addOption(quietOption)
    .addOption(jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  $ npx splitbrain replay store/latest
  $ npx splitbrain replay store/latest --cluster docker
  $ npx splitbrain replay --seed 42 --workload session
  $ npx splitbrain replay corpus/lost-on-restart.json
  $ git bisect run npx splitbrain replay corpus/lost-on-restart.json --bisect`,
    )
    .action(
      async (run, { store, check, bisect: isBisecting, keep, timeout, verbose, quiet, json, ...given }) => {
        if (keep && (isBisecting || !check))
          throw new SettingsError(
            '--keep depends on the verdict of one run, so it cannot be used with --bisect or --no-check.',
          );
        const output = { store, check, keep, timeout, verbose, quiet, json };
        if (run !== undefined) {
          process.exitCode = isBisecting ? await bisect(run, given) : await replayFile(run, given, output);
          return;
        }
        if (isBisecting) throw new SettingsError('--bisect needs a run directory, a plan or a regression.');
        if (given.seed === undefined) {
          throw new SettingsError(
            'Expected a run to replay, such as store/latest, or --seed with the options of the original run.',
          );
        }
        const { catalog, settings } = await loadSettings(given);
        const replay = commandLine('test', settings, catalog);
        const plan = drawPlan(settings, catalog);
        process.exitCode = (
          await replayPlan(plan, settings.cluster, catalog, { ...output, replay })
        ).exitCode;
      },
    );
}

type ReplayOptions = TestOptions & { readonly check: boolean };

/** Replays a run directory, a plan or a regression, and returns the exit code. */
async function replayFile(path: string, given: GivenSettings, options: ReplayOptions): Promise<number> {
  const catalog = await catalogOfFile(path, given);
  const { plan: stored, run: original } = isRegressionFile(path)
    ? { plan: readRegression(path, catalog).plan, run: undefined }
    : readPlanAt(path, warnOnce, catalog);
  const plan: Plan = {
    ...withRequiredGuarantees(stored, given.require, catalog),
    ...requirementsIn(given),
    ...(given.allowUnchecked && { allowUnchecked: guaranteesNamed(given.allowUnchecked, catalog.checkers) }),
    ...(given.bin !== undefined && { options: { ...stored.options, bin: given.bin } }),
  };
  const schedule = original?.readSchedule();
  if (schedule) {
    const search = { ...options, crashes: schedule.crashes, budgetMs: DEFAULT_BUDGET_MS };
    return exitCodeOf(await modelCheckPlan(plan, search, catalog));
  }
  const before = original?.readEnvironment();
  const cluster = given.cluster ?? before?.cluster ?? clustersFor(catalog.target(plan.target))[0];
  const { exitCode, folder } = await replayPlan(plan, cluster, catalog, options);
  // These two options add events to the history.
  const isSamePlan = given.failOnLog === undefined && given.minRecovery === undefined;
  const isExact = cluster === 'simulation' && before?.cluster === 'simulation' && !before.interrupted;
  const after = folder.readEnvironment();
  if (original && after && isExact && isSamePlan) {
    process.stdout.write(`${compareHistories(before, after, shortPath(original.path))}\n`);
  }
  return exitCode;
}

async function replayPlan(
  plan: Plan,
  cluster: ClusterKind,
  catalog: Catalog,
  options: ReplayOptions,
): Promise<{ exitCode: number; folder: RunFolder }> {
  if (options.check) {
    const { verdict, folder } = await testPlan(plan, cluster, catalog, options);
    return { exitCode: exitCodeOf(verdict.valid), folder };
  }
  const { folder } = await interruptible((signal) => runStage(plan, cluster, options.store, signal, catalog));
  process.stdout.write(
    `${shortPath(folder.historyFile)}\nCheck it with: ${commandForRun('check', folder.path, plan, catalog)}\n`,
  );
  return { exitCode: 0, folder };
}

function compareHistories(before: RunEnvironment, after: RunEnvironment, original: string): string {
  const [expected, found] = [before, after].map(({ historyHash }) => `${historyHash.slice(0, 16)}…`);
  if (before.historyHash === after.historyHash)
    return `The history is identical, byte for byte (sha256 ${found}).`;
  const divergence = describeCheckpointMismatch(before.checkpoints ?? [], after.checkpoints ?? []) ?? '';
  return `The history differs from that of ${original} because the code has changed (sha256 ${found}, was ${expected}). ${divergence}`.trimEnd();
}
