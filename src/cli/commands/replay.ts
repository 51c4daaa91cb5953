import { Option } from '@commander-js/extra-typings';
import type { Plan } from '../../api/plan.js';
import { requirementsIn } from '../../api/verdict.js';
import { shortPath } from '../../base/files.js';
import { guaranteesNamed } from '../../check/pipeline/registry.js';
import type { Catalog } from '../../run/catalog.js';
import { clustersFor } from '../../run/clusters-for.js';
import { drawPlan } from '../../run/draw-plan.js';
import { planAt } from '../../run/plan-at.js';
import { requiring } from '../../run/required-guarantees.js';
import { SettingsError } from '../../run/settings-error.js';
import { describeParting } from '../../run/verify-determinism.js';
import { isRegressionFile, readRegression } from '../../search/campaign/regression.js';
import { bisectExitCode } from '../bisect-exit-code.js';
import { catalogOfFile } from '../catalog-of-file.js';
import { DEFAULT_BUDGET_MS, exhaustPlan } from '../exhaust-plan.js';
import { exitCodeOf } from '../exit-code.js';
import { loadProject } from '../load-project.js';
import { commandLine, resolveSettings } from '../resolve-settings.js';
import { sayLeftOut } from '../say-left-out.js';
import { withSettings } from '../settings-options.js';
import { timeoutOption } from '../timeout-option.js';
import { jsonOption, quietOption, verboseOption } from '../verdict-output.js';
import { testPlan } from './test.js';

/** `splitbrain replay` runs the same plan again. */
export function replayCommand() {
  return (
    withSettings('replay')
      .description(
        'Runs the plan of an earlier run again: in simulation exactly, elsewhere with the same operations and faults.',
      )
      .argument('[run]', 'the folder of a run, such as store/latest, a plan, or a regression')
      .option('--store <folder>', 'where runs are kept', 'store')
      // Scripts from before there was `splitbrain bisect` have it.
      .addOption(new Option('--exit-code').hideHelp())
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
  $ npx splitbrain replay corpus/lost-on-restart.json`,
      )
      .action(async (run, { store, exitCode, timeout, verbose, quiet, json, ...given }) => {
        const output = { store, timeout, verbose, quiet, json };
        const adjusted = (plan: Plan, catalog: Catalog): Plan => ({
          ...requiring(plan, given.require, catalog),
          ...requirementsIn(given),
          ...(given.allowUnchecked && {
            allowUnchecked: guaranteesNamed(given.allowUnchecked, catalog.checkers),
          }),
        });
        if (exitCode) {
          if (run === undefined)
            throw new SettingsError('Say what to replay: a run, a plan.json or a regression.');
          process.exitCode = await bisectExitCode(run, given);
          return;
        }
        if (run !== undefined && isRegressionFile(run)) {
          const catalog = await catalogOfFile(run, given);
          const { plan: stored } = readRegression(run, catalog);
          const where = given.cluster ?? clustersFor(catalog.target(stored.target))[0];
          const plan = adjusted(stored, catalog);
          const { verdict } = await testPlan(plan, where, catalog, output);
          process.exitCode = exitCodeOf(verdict.valid);
          return;
        }
        if (run === undefined) {
          if (given.seed === undefined) {
            throw new SettingsError(
              'Say what to replay: a run such as store/latest, or --seed with the same options.',
            );
          }
          const { catalog, ...project } = await loadProject(given);
          const settings = resolveSettings(project.given, project.config, catalog);
          const { verdict } = await testPlan(drawPlan(settings, catalog), settings.cluster, catalog, {
            ...output,
            replay: commandLine('test', settings, catalog),
          });
          process.exitCode = exitCodeOf(verdict.valid);
          return;
        }
        const catalog = await catalogOfFile(run, given);
        const { plan, run: before } = planAt(run, sayLeftOut, catalog);
        const schedule = before?.readSchedule();
        if (schedule) {
          const search = { ...output, crashes: schedule.crashes, budgetMs: DEFAULT_BUDGET_MS };
          process.exitCode = exitCodeOf(await exhaustPlan(adjusted(plan, catalog), search, catalog));
          return;
        }
        const environment = before?.readEnvironment();
        const cluster = given.cluster ?? environment?.cluster ?? clustersFor(catalog.target(plan.target))[0];
        const programmed =
          given.bin === undefined ? plan : { ...plan, options: { ...plan.options, bin: given.bin } };
        const wanted = adjusted(programmed, catalog);
        const { verdict, folder } = await testPlan(wanted, cluster, catalog, output);
        const { historyHash: hash, checkpoints = [] } = folder.readEnvironment() ?? {};
        if (
          before &&
          cluster === 'simulation' &&
          environment?.cluster === 'simulation' &&
          !environment.interrupted &&
          // These add events to the history.
          given.failOnLog === undefined &&
          given.minRecovery === undefined
        ) {
          process.stdout.write(
            hash === environment.historyHash
              ? `The same history, byte for byte (sha256 ${hash?.slice(0, 16)}…).\n`
              : `Another history than that of ${shortPath(before.path)}: the code has changed since (sha256 ${hash?.slice(0, 16)}… instead of ${environment.historyHash.slice(0, 16)}…). ${describeParting(environment.checkpoints ?? [], checkpoints) ?? ''}`.trimEnd() +
                  '\n',
          );
        }
        process.exitCode = exitCodeOf(verdict.valid);
      })
  );
}
