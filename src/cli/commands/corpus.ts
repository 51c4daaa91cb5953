import { availableParallelism } from 'node:os';
import { Command } from '@commander-js/extra-typings';
import pc from 'picocolors';
import { alignColumns } from '../../../reports/terminal/text.js';
import type { Plan } from '../../api/plan.js';
import { escapeControls, showText } from '../../base/escape.js';
import { shortPath } from '../../base/files.js';
import { pluralize } from '../../base/format.js';
import { planSize } from '../../plan/edit-plan.js';
import type { Catalog } from '../../run/catalog.js';
import { checkSimulated } from '../../run/check-run.js';
import { withRequiredGuarantees } from '../../run/claims.js';
import { runnablePlan } from '../../run/draw-plan.js';
import { readPlanAt } from '../../run/run-folder.js';
import { SettingsError } from '../../run/settings.js';
import { clustersFor } from '../../run/supported-faults.js';
import { catalogForFile, modulesNamedIn } from '../../run/trust.js';
import { currentCommit } from '../../run/version.js';
import type { RegressionResult } from '../../search/campaign/confirm-regression.js';
import { type FailureKind, failuresOf, hasFailure } from '../../search/campaign/failure.js';
import {
  Corpus,
  type Origin,
  originOf,
  readRegression,
  type Regression,
  RegressionError,
} from '../../search/campaign/regression.js';
import { measureRates } from '../../search/campaign/reproduce.js';
import { builtIn } from '../builtins.js';
import { ExitCode } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import { parseDuration, parseList, parsePositiveCount, storeOption } from '../options.js';
import { warnOnce } from '../output.js';
import { loadConfigFile } from '../project.js';
import { regressionRequiring, type RerunOptions, rerunRegression } from '../regression.js';
import { REQUIRE_HELP } from '../settings.js';
import { catalogOfFile, type GivenTrust, withTrust } from '../trusted-catalog.js';
import { workerPool } from '../workers.js';

const withCorpus = (name: string) =>
  new Command(name).option('--corpus <directory>', 'directory of the regression files', 'corpus');

/** `splitbrain corpus` saves failures as regression tests and runs them. */
export function corpusCommand() {
  return new Command('corpus')
    .description(
      'A corpus is a directory of regression files that you commit with your project. Each file contains the complete plan of a failure, so it keeps working when plan generation changes.',
    )
    .addHelpText(
      'after',
      `
Examples:
  $ npx splitbrain corpus add store/latest
  $ npx splitbrain corpus add store/campaigns/…/failures/seed-7-lost-write --name lost-on-restart
  $ npx splitbrain corpus list
  $ npx splitbrain corpus run
  $ npx splitbrain corpus remove lost-on-restart`,
    )
    .addCommand(addCommand())
    .addCommand(listCommand())
    .addCommand(runCommand())
    .addCommand(removeCommand());
}

function addCommand() {
  return withTrust(withCorpus('add'))
    .summary('save the failure of a run as a regression')
    .description(
      'Measures the failure rate of perturbed plans (the same operations and faults with different timing) and of fresh plans with the same settings. `corpus run` uses these rates to decide how many runs must pass.',
    )
    .argument('<run>', 'the directory of a failed run, such as store/latest, or a plan')
    .option('--name <name>', 'name of the regression (default: derived from the anomaly and the target)')
    .option(
      '--seeds <count>',
      'number of perturbed plans and of fresh plans; up to ten times as many if the failure is rare',
      parsePositiveCount,
      200,
    )
    .option('--workers <count>', 'number of threads', parsePositiveCount, availableParallelism())
    .option('--replace', 'overwrite an existing regression with the same name')
    .option('--require <names>', REQUIRE_HELP, parseList)
    .action(async (run, { name, seeds, workers, replace, corpus, require: required, ...given }) => {
      const catalog = await catalogOfFile(run, given);
      const { plan: stored, run: folder } = readPlanAt(run, warnOnce, catalog);
      const plan = withRequiredGuarantees(stored, required, catalog);
      const known = folder?.readFailure() as (FailureKind & { readonly origin?: Origin }) | undefined;
      const { failure, hash } = await failureOf(plan, known, catalog);
      const origin = known?.origin ?? originOf(plan, catalog);
      const regressionName = name ?? `${failure.kind}-${plan.target}-${hash.slice(0, 8)}`;
      const pool = workerPool(catalog, { workers });
      try {
        const { perturbed: seen, fresh } = await interruptible((signal) =>
          measureRates(
            { name: regressionName, plan, origin },
            { failure, runner: pool, count: seeds, signal },
            catalog,
          ),
        );
        const commit = currentCommit();
        const regression: Regression = {
          version: 1,
          name: regressionName,
          failure,
          failureRate: seen,
          origin: { ...origin, failureRate: fresh },
          hash,
          ...(commit !== undefined && { commit }),
          addedAt: new Date().toISOString(),
          plan,
        };
        const file = new Corpus(corpus).add(regression, replace);
        process.stdout.write(
          `${shortPath(file)}: ${failure.kind} (${failure.guarantee}) reproduced in ${seen.failed} of ${seen.of} perturbed plans and ${fresh.failed} of ${fresh.of} fresh plans.\n`,
        );
        if (seen.failed + fresh.failed === 0) {
          process.stderr.write(
            'Only this exact schedule fails, so `corpus run` cannot tell a fix from luck, and will report unknown. Add it again with more --seeds, or add a run that fails more often.\n',
          );
        }
      } finally {
        await pool.close();
      }
    });
}

/**
 * Simulates a plan and returns its failure and event hash.
 * @throws SettingsError if the plan passes or does not reproduce the wanted failure
 */
async function failureOf(
  plan: Plan,
  wanted: FailureKind | undefined,
  catalog: Catalog,
): Promise<{ failure: FailureKind; hash: string }> {
  if (!clustersFor(catalog.target(plan.target)).includes('simulation')) {
    throw new SettingsError(
      `A regression must reproduce exactly, which requires simulation, but ${plan.target} runs in real time. Keep the run's plan.json instead and rerun it with npx splitbrain replay PLAN, which exits with 1 when the failure recurs.`,
    );
  }
  runnablePlan(plan, 'simulation', catalog);
  const { run, history, verdict } = await checkSimulated(plan, { claimedOnly: true, catalog });
  const failure = wanted ?? failuresOf(verdict, history)[0];
  if (!failure || !hasFailure(verdict, failure)) {
    throw new SettingsError(
      `This plan ${wanted ? `does not reproduce ${wanted.kind}` : 'violates no claim'} in simulation, so there is no failure to save. Use \`splitbrain replay\` to see its result.`,
    );
  }
  const { guarantee, kind } = failure;
  return { failure: { guarantee, kind }, hash: run.hash };
}

const emptyNotice = (corpus: string): string =>
  `No regressions found in ${corpus}. Add one with \`splitbrain corpus add RUN\`.`;

function listCommand() {
  return withCorpus('list')
    .summary('list the regressions')
    .action(({ corpus }) => {
      const files = new Corpus(corpus).files();
      if (files.length === 0) {
        process.stdout.write(`${emptyNotice(corpus)}\n`);
        return;
      }
      const rowOf = (file: string): string[] => {
        try {
          const {
            name,
            failure,
            failureRate: seen,
            commit,
            addedAt,
            plan,
          } = readRegression(file, catalogForFile(modulesNamedIn(file).modules, builtIn));
          const { operations, faults } = planSize(plan);
          return [
            name,
            `${failure.kind} (${failure.guarantee})`,
            plan.target,
            `${pluralize(operations, 'operation')}, ${pluralize(faults, 'fault')}`,
            seen ? `${seen.failed} of ${seen.of} perturbed plans failed` : 'not measured',
            showText(`${addedAt.slice(0, 10)}${commit === undefined ? '' : ` at ${commit.slice(0, 10)}`}`),
          ];
        } catch (error) {
          return [pc.red(showText(shortPath(file))), showText((error as Error).message.split('\n')[0] ?? '')];
        }
      };
      const rows = files.map(rowOf);
      process.stdout.write(`${alignColumns(rows, { indent: '', width: Infinity }).join('\n')}\n`);
    });
}

/** The outcome of a regression; `broken` if its file cannot be read or its plan cannot be run. */
type Outcome = RegressionResult['outcome'] | 'broken';

function runCommand() {
  return withTrust(withCorpus('run'))
    .summary('run the regressions; each passes only with evidence that it is fixed')
    .description(
      'Runs the plan of each regression, followed by perturbed and fresh plans. Their number depends on the recorded failure rates. A regression passes only if all of these runs pass.',
    )
    .argument('[names...]', 'regressions to run (default: all)')
    .option('--require <names>', REQUIRE_HELP, parseList)
    .option(
      '--seeds <count>',
      'runs per regression (default: as many as a pass requires)',
      parsePositiveCount,
    )
    .option(
      '--budget <duration>',
      'time limit per regression; exceeding it makes the result UNKNOWN',
      parseDuration,
    )
    .option('--workers <count>', 'number of threads (default: all cores)', parsePositiveCount)
    .addOption(storeOption)
    .addHelpText(
      'after',
      '\nExit codes: 0 all are fixed, 1 an anomaly recurred or another failure occurred, 2 UNKNOWN, 254 a file cannot be run.',
    )
    .action(async (names, { corpus: path, require: required, seeds, budget, workers, store, ...given }) => {
      const corpus = new Corpus(path);
      const files = names.length > 0 ? names.map((name) => corpus.fileNamed(name)) : corpus.files();
      if (files.length === 0) {
        process.stdout.write(`Nothing was replayed. ${emptyNotice(path)}\n`);
        return;
      }
      const { knownFailures } = await loadConfigFile(given.config);
      const outcomes: Outcome[] = [];
      await interruptible(async (signal) => {
        const options = { runs: seeds, budgetMs: budget, workers, store, knownFailures, signal };
        for (const file of files) {
          signal.throwIfAborted();
          const { outcome, text } = await replayRegression(file, required, given, options);
          outcomes.push(outcome);
          process.stdout.write(`${text}\n`);
        }
      });
      const count = (outcome: Outcome): number => outcomes.filter((found) => found === outcome).length;
      const parts = [
        `${count('reproduced')} still failing`,
        count('other') > 0 && `${count('other')} with another failure`,
        count('unknown') > 0 && `${count('unknown')} unknown`,
        `${count('fixed')} fixed`,
        count('broken') > 0 && `${count('broken')} that cannot be run`,
      ].filter((part) => part !== false);
      process.stdout.write(`${pluralize(outcomes.length, 'regression')}: ${parts.join(', ')}.\n`);
      if (count('reproduced') + count('other') > 0) process.exitCode = ExitCode.invalid;
      else if (count('broken') > 0) process.exitCode = ExitCode.badArguments;
      else if (count('unknown') > 0) process.exitCode = ExitCode.unknown;
    });
}

async function replayRegression(
  file: string,
  required: readonly string[] | undefined,
  given: GivenTrust,
  options: Omit<RerunOptions, 'regression' | 'catalog'>,
): Promise<{ outcome: Outcome; text: string }> {
  try {
    const catalog = await catalogOfFile(file, given);
    const stored = readRegression(file, catalog);
    const { name, failure } = stored;
    const regression = regressionRequiring(stored, required, catalog);
    const { outcome, text, hash } = await rerunRegression({ ...options, regression, catalog });
    const label = {
      reproduced: pc.red('✗ FAIL   '),
      other: pc.red('✗ OTHER  '),
      unknown: pc.yellow('? UNKNOWN'),
      fixed: pc.green('✓ PASS   '),
    }[outcome];
    const same = hash === stored.hash ? ', identical to the recorded run' : '';
    const { bugs } = regression.plan;
    const planted =
      outcome === 'reproduced' && bugs.length > 0
        ? ` Its plan enables --bug ${showText(bugs.join(','))}.`
        : '';
    return { outcome, text: `${label} ${name}: ${failure.kind}${same}. ${text}${planted}` };
  } catch (error) {
    const { message } = error as Error;
    const text = error instanceof RegressionError ? message : `${shortPath(file)}: ${message}`;
    return { outcome: 'broken', text: `${pc.red('! ERROR  ')} ${escapeControls(text)}` };
  }
}

function removeCommand() {
  return withCorpus('remove')
    .summary('remove regressions')
    .argument('<names...>', 'regressions to remove')
    .action((names, { corpus }) => {
      for (const name of names) new Corpus(corpus).remove(name);
    });
}
