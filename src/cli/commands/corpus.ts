import { availableParallelism } from 'node:os';
import { Command } from '@commander-js/extra-typings';
import pc from 'picocolors';
import { alignColumns } from '../../../reports/terminal/text.js';
import type { Plan } from '../../api/plan.js';
import { escapeControls, showText } from '../../base/escape.js';
import { shortPath } from '../../base/files.js';
import { pluralize } from '../../base/format.js';
import { planSize } from '../../plan/shrinking/plan-size.js';
import { type Catalog, modulesOf } from '../../run/catalog.js';
import { clustersFor } from '../../run/clusters-for.js';
import { currentCommit } from '../../run/current-commit.js';
import { runnablePlan } from '../../run/draw-plan.js';
import { checkSimulated } from '../../run/judge-simulated.js';
import { planAt } from '../../run/plan-at.js';
import { requiring } from '../../run/required-guarantees.js';
import { SettingsError } from '../../run/settings-error.js';
import { catalogForFile, namedIn } from '../../run/trust.js';
import type { Confirmed } from '../../search/campaign/confirm-regression.js';
import { measureRates } from '../../search/campaign/count-sightings.js';
import { failuresOf } from '../../search/campaign/failure.js';
import { type Origin, originOf } from '../../search/campaign/origin.js';
import {
  Corpus,
  readRegression,
  type Regression,
  RegressionError,
} from '../../search/campaign/regression.js';
import { type FailureKind, shows } from '../../search/campaign/reproduce.js';
import { SeedPool } from '../../search/campaign/seed-pool.js';
import { catalogOfFile, type GivenTrust, withTrust } from '../catalog-of-file.js';
import { loadConfigFile } from '../config-file.js';
import { ExitCode } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import { parseDuration, parseList, parsePositiveCount } from '../parse-values.js';
import { regressionRequiring, type RerunOptions, rerunRegression } from '../rerun-regression.js';
import { sayLeftOut } from '../say-left-out.js';
import { REQUIRE_HELP } from '../settings-options.js';

const withFolder = (name: string) =>
  new Command(name).option('--corpus <folder>', 'where the regressions are kept', 'corpus');

/** `splitbrain corpus`: failures that are to stay away. */
export function corpusCommand() {
  return new Command('corpus')
    .description(
      'A corpus is a folder of regression files that a project commits. Each holds the plan of a failure in full, so that it outlives changes to what draws plans.',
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
  return withTrust(withFolder('add'))
    .summary('keep the failure of a run')
    .description(
      'Measures how often perturbed plans (the same operations and faults, other timing) and fresh plans from the same settings fail. `corpus run` derives from these rates how many runs must pass.',
    )
    .argument('<run>', 'the folder of a run that broke a promise, such as store/latest, or a plan')
    .option('--name <name>', 'what to call it (default: made of the anomaly and the target)')
    .option(
      '--seeds <count>',
      'how many perturbed plans to run, and how many fresh plans; up to ten times as many if the failure is rare',
      parsePositiveCount,
      200,
    )
    .option('--workers <count>', 'threads', parsePositiveCount, availableParallelism())
    .option('--replace', 'replace one of the same name')
    .option('--require <names>', REQUIRE_HELP, parseList)
    .action(async (run, { name, seeds, workers, replace, corpus, require: required, ...given }) => {
      const catalog = await catalogOfFile(run, given);
      const { plan: kept, run: folder } = planAt(run, sayLeftOut, catalog);
      const plan = requiring(kept, required, catalog);
      const known = folder?.readFailure() as (FailureKind & { readonly origin?: Origin }) | undefined;
      const { failure, hash } = await failureOf(plan, known, catalog);
      const origin = known?.origin ?? originOf(plan, catalog);
      const called = name ?? `${failure.kind}-${plan.target}-${hash.slice(0, 8)}`;
      const pool = new SeedPool({
        workers,
        timeoutMs: 60_000,
        memoryMb: 1024,
        modules: modulesOf(catalog),
      });
      try {
        const { perturbed: seen, fresh } = await interruptible((signal) =>
          measureRates(
            { name: called, plan, origin },
            { failure, runner: pool, count: seeds, signal },
            catalog,
          ),
        );
        const commit = currentCommit();
        const regression: Regression = {
          version: 1,
          name: called,
          failure,
          seen,
          origin: { ...origin, seen: fresh },
          hash,
          ...(commit !== undefined && { commit }),
          addedAt: new Date().toISOString(),
          plan,
        };
        const file = new Corpus(corpus).add(regression, replace);
        process.stdout.write(
          `${shortPath(file)}: ${failure.kind} (${failure.guarantee}), in ${seen.failed} of ${seen.of} perturbed plans, and in ${fresh.failed} of ${fresh.of} fresh plans of its settings.\n`,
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

/** @throws SettingsError when the plan does not break that promise, or none */
async function failureOf(
  plan: Plan,
  wanted: FailureKind | undefined,
  catalog: Catalog,
): Promise<{ failure: FailureKind; hash: string }> {
  if (!clustersFor(catalog.target(plan.target)).includes('simulation')) {
    throw new SettingsError(
      `A regression is a failure that comes back exactly, which needs a simulation, and ${plan.target} runs in real time. Keep the run's plan.json in its place, and run it as often as you like: npx splitbrain replay PLAN ends with exit code 1 where the failure shows.`,
    );
  }
  runnablePlan(plan, 'simulation', catalog);
  const { run, history, verdict } = await checkSimulated(plan, { claimedOnly: true, catalog });
  const failure =
    wanted && shows(verdict, wanted) ? wanted : wanted ? undefined : failuresOf(verdict, history)[0];
  if (!failure) {
    throw new SettingsError(
      `This plan ${wanted ? `does not show ${wanted.kind}` : 'breaks no promise'} in simulation, so there is no failure to keep. \`splitbrain replay\` shows what it does.`,
    );
  }
  const { guarantee, kind } = failure;
  return { failure: { guarantee, kind }, hash: run.hash };
}

const emptyWords = (corpus: string): string =>
  `There are no regressions in ${corpus}. \`splitbrain corpus add RUN\` keeps one.`;

function listCommand() {
  return withFolder('list')
    .summary('list the regressions')
    .action(({ corpus }) => {
      const files = new Corpus(corpus).files();
      if (files.length === 0) {
        process.stdout.write(`${emptyWords(corpus)}\n`);
        return;
      }
      const rowOf = (file: string): string[] => {
        try {
          const { name, failure, seen, commit, addedAt, plan } = readRegression(
            file,
            catalogForFile(namedIn(file).modules),
          );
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

/** Outcome of a regression; `broken` if its file or its plan cannot be run. */
type Outcome = Confirmed['outcome'] | 'broken';

function runCommand() {
  return withTrust(withFolder('run'))
    .summary('run them all again; pass only with evidence that each is gone')
    .description(
      'Runs the plan of each regression, then perturbed plans and fresh plans, in numbers that follow from how often they used to fail. A regression passes only if all of them pass.',
    )
    .argument('[names...]', 'only these')
    .option('--require <names>', REQUIRE_HELP, parseList)
    .option(
      '--seeds <count>',
      'runs for each regression (default: as many as a pass needs)',
      parsePositiveCount,
    )
    .option('--budget <duration>', 'time for each regression; one that needs more is unknown', parseDuration)
    .option('--workers <count>', 'threads (default: all cores)', parsePositiveCount)
    .option('--store <folder>', 'where perturbed and fresh plans that fail are saved', 'store')
    .addHelpText(
      'after',
      '\nExit codes: 0 all are gone, 1 an anomaly is back or something else failed, 2 unknown, 254 a file cannot be run.',
    )
    .action(async (names, { corpus: path, require: required, seeds, budget, workers, store, ...given }) => {
      const corpus = new Corpus(path);
      const files = names.length > 0 ? names.map((name) => corpus.fileNamed(name)) : corpus.files();
      if (files.length === 0) {
        process.stdout.write(`Nothing was replayed. ${emptyWords(path)}\n`);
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
      const count = (outcome: Outcome): number => outcomes.filter((one) => one === outcome).length;
      const parts = [
        `${count('back')} still failing`,
        count('other') > 0 && `${count('other')} with another failure`,
        count('unknown') > 0 && `${count('unknown')} unknown`,
        `${count('gone')} fixed`,
        count('broken') > 0 && `${count('broken')} that cannot be run`,
      ].filter((part) => part !== false);
      process.stdout.write(`${pluralize(outcomes.length, 'regression')}: ${parts.join(', ')}.\n`);
      if (count('back') + count('other') > 0) process.exitCode = ExitCode.invalid;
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
      back: pc.red('✗ back   '),
      other: pc.red('✗ other  '),
      unknown: pc.yellow('? unknown'),
      gone: pc.green('✓ gone   '),
    }[outcome];
    const same = hash === stored.hash ? ', event for event the same run' : '';
    const { bugs } = regression.plan;
    const planted =
      outcome === 'back' && bugs.length > 0 ? ` Its plan enables --bug ${showText(bugs.join(','))}.` : '';
    return { outcome, text: `${label} ${name}: ${failure.kind}${same}. ${text}${planted}` };
  } catch (error) {
    const { message } = error as Error;
    const text = error instanceof RegressionError ? message : `${shortPath(file)}: ${message}`;
    return { outcome: 'broken', text: `${pc.red('! error  ')} ${escapeControls(text)}` };
  }
}

function removeCommand() {
  return withFolder('remove')
    .summary('remove regressions')
    .argument('<names...>', 'which')
    .action((names, { corpus }) => {
      for (const name of names) new Corpus(corpus).remove(name);
    });
}
