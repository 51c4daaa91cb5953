import { availableParallelism } from 'node:os';
import { Option } from '@commander-js/extra-typings';
import { modulesOf } from '../../run/catalog.js';
import { drawPlan } from '../../run/draw-plan.js';
import { SettingsError } from '../../run/settings-error.js';
import { type SettingName, settings } from '../../run/settings.js';
import type { Campaign } from '../../search/campaign/campaign.js';
import { cellsOf } from '../../search/campaign/matrix.js';
import { readRegression } from '../../search/campaign/regression.js';
import { catalogOfFile } from '../catalog-of-file.js';
import { loadConfigFile } from '../config-file.js';
import { exitCodeOf } from '../exit-code.js';
import { cutShort } from '../interrupt.js';
import { loadProject } from '../load-project.js';
import {
  parseCount,
  parseDuration,
  parseFrequency,
  parsePositive,
  parsePositiveCount,
} from '../parse-values.js';
import { printClaimNotices } from '../print-claim-notices.js';
import { regressionRequiring, rerunRegression, validOf } from '../rerun-regression.js';
import { randomSeed, resolveSettings } from '../resolve-settings.js';
import { runTorture } from '../run-torture.js';
import { type GivenSettings, withSettings } from '../settings-options.js';
import { parseShard, shardOf } from '../shard.js';
import { timeoutOption } from '../timeout-option.js';

const DEFAULT_SEEDS = 100;

/** Minimum number of seeds for which a thread is started: its first ones take three times as long as later ones. */
const SEEDS_PER_THREAD = 50;

const threadsFor = (seeds = Infinity): number =>
  Math.min(availableParallelism(), Math.ceil(seeds / SEEDS_PER_THREAD));

/** Settings that `--confirm` uses: `--require`, and those that allow the code which a regression names. */
const CONFIRM_SETTINGS: ReadonlySet<SettingName> = new Set([
  'require',
  'target',
  'workload',
  'image',
  'options',
] as const);

/** @throws SettingsError if a setting was given that a regression has itself, and that `--confirm` would ignore */
function refuseWithConfirm(given: GivenSettings): void {
  const ignored = (Object.keys(settings) as SettingName[])
    .filter((name) => given[name] !== undefined && !CONFIRM_SETTINGS.has(name))
    .map((name) => /--[\w-]+/.exec(settings[name].option)?.[0]);
  if (ignored.length === 0) return;
  throw new SettingsError(
    `--confirm runs a regression with its own settings, so ${ignored.join(', ')} would have no effect. Remove that, or run a campaign without --confirm.`,
  );
}

/** `splitbrain torture`: many seeds. */
export function tortureCommand() {
  return withSettings('torture')
    .description(
      'Runs many seeds in threads, each with faults and rates of its own, and keeps the smallest run of each failure with its report. What ended is in the campaign’s folder at once: asked for again, a campaign that was cut off goes on.',
    )
    .option('--seeds <count>', 'how many seeds (default: 100, or what --budget allows)', parsePositiveCount)
    .option(
      '--budget <duration>',
      'for how long to begin seeds; making failures smaller comes on top',
      parseDuration,
    )
    .option(
      '--max-failures <count>',
      'stop after this many different failures, known ones aside',
      parsePositiveCount,
    )
    .option(
      '--workers <count>',
      'threads (default: all cores, if there are enough seeds), or real clusters side by side (default: 1)',
      parsePositiveCount,
    )
    .option('--shard <index/count>', 'do only this part of the campaign, such as 3/16', parseShard)
    .option(
      '--shards <count>',
      'of how many parts this is one; which, says JOB_COMPLETION_INDEX, CI_NODE_INDEX or BUILDKITE_PARALLEL_JOB',
      parsePositiveCount,
    )
    .option(
      '--no-swarm',
      'let all seeds have the faults and rates given, instead of drawing some around them',
    )
    .option('--canary <bug>', 'plant this bug in one seed of a hundred; fail if none of them is reported')
    .option(
      '--confirm <regression>',
      'run a regression as `corpus run` does, but go on after a failure and report the failure rates; half of --seeds are perturbed plans, half fresh plans',
    )
    .option(
      '--before <failed/runs>',
      'with --confirm: how often fresh plans failed before, as in a campaign, such as 7/1000 (default: as when it was added)',
      parseFrequency,
    )
    .addOption(
      new Option('--seed-timeout <duration>', 'a seed that takes longer hangs')
        .argParser(parseDuration)
        .default(60_000, '60s'),
    )
    .addOption(timeoutOption)
    .option(
      '--max-memory <MiB>',
      'a thread that keeps more is ended; it has up to a quarter more for new objects',
      parsePositive,
      1024,
    )
    .addOption(
      new Option(
        '--shrink-budget <duration>',
        'for how long to make each of the first ten failures smaller; 0 to leave them as they are',
      )
        .argParser(parseDuration)
        .default(30_000, '30s'),
    )
    .option(
      '--reruns <count>',
      'how often the plan of what failed on a real cluster is run there again, to say how often it fails',
      parseCount,
      3,
    )
    .option(
      '--trend <folders...>',
      'folders of earlier campaigns to compare with, beside those of the same matrix in the store',
    )
    .option('--fresh', 'begin anew, even if the same campaign was cut off before')
    .option('--store <folder>', 'where campaigns and runs are kept', 'store')
    .addHelpText(
      'after',
      `
A config file may have a matrix that the seeds are spread over:
  export default defineConfig({
    matrix: { workloads: ['register', 'session'], options: [{ w: 2, r: 2 }, { w: 3, r: 1 }] },
  });
and known failures, which do not fail the campaign up to and including a day:
    knownFailures: [{ kind: 'lost-write', issue: 'https://…/issues/12', until: '2027-01-31' }],

Examples:
  $ npx splitbrain torture --workload session --seeds 1000
  $ npx splitbrain torture --budget 30m --config nightly.config.ts
  $ npx splitbrain torture --target kafka,cassandra --budget 1h
  $ npx splitbrain torture --seeds 10000 --seed nightly --shard 3/16
  $ npx splitbrain torture --bug skip-write-back --seeds 200
  $ npx splitbrain torture --confirm corpus/lost-on-restart.json --seeds 6000
  $ npx splitbrain torture --cluster docker --seeds 10 --time-limit 30s --workers 2

Exit codes: 0 every seed kept every promise or failed in a known way, 1 one failed, 2 some could not be judged, 254 bad arguments, 255 crash.`,
    )
    .action(async ({ seeds, budget, workers, shard, shards, swarm, canary, fresh, store, ...more }) => {
      const { seedTimeout, timeout, maxMemory, maxFailures, shrinkBudget, reruns, ...rest } = more;
      const { confirm, before, trend, ...given } = rest;
      const threads = { timeoutMs: seedTimeout, memoryMb: maxMemory };
      if (confirm !== undefined) {
        refuseWithConfirm(given);
        const catalog = await catalogOfFile(confirm, given);
        const regression = regressionRequiring(readRegression(confirm, catalog), given.require, catalog);
        const { knownFailures } = await loadConfigFile(given.config);
        const limits = { runs: seeds, budgetMs: budget, workers, limits: threads };
        const confirmed = await cutShort((signal) =>
          rerunRegression({
            ...limits,
            regression,
            catalog,
            before,
            knownFailures,
            store,
            signal,
            countsAll: true,
          }),
        );
        process.stdout.write(`${regression.name}: ${regression.failure.kind}. ${confirmed.text}\n`);
        process.exitCode = exitCodeOf(validOf(confirmed));
        return;
      }
      const { catalog, config, given: named } = await loadProject(given);
      const several = named.target?.includes(',') ? named.target.split(',') : config.matrix?.targets;
      const seed = named.seed ?? config.seed ?? randomSeed();
      const cells = cellsOf(
        (choice) =>
          resolveSettings(
            { ...named, ...choice, seed, options: { ...named.options, ...choice.options } },
            config,
            catalog,
          ),
        { ...config.matrix, targets: several },
      );
      // Wrong settings are reported at once, and not by every seed.
      const samples = cells.map((cell) => ({
        plan: drawPlan({ ...cell.settings, timeLimitMs: 1 }, catalog),
        cluster: cell.settings.cluster,
      }));
      printClaimNotices(samples, catalog);
      if (shard && shards !== undefined && shards !== shard.count) {
        throw new SettingsError(
          `--shard ${shard.index}/${shard.count} and --shards ${shards} contradict each other.`,
        );
      }
      const count = seeds ?? (budget === undefined ? DEFAULT_SEEDS : undefined);
      const isSimulated = cells.every((cell) => cell.settings.cluster === 'simulation');
      const pool = {
        ...threads,
        workers: workers ?? (isSimulated ? threadsFor(count) : 1),
        modules: modulesOf(catalog),
      };
      const campaign: Campaign = {
        seed,
        cells,
        ...(pool.modules.length > 0 && { modules: pool.modules }),
        ...(count !== undefined && { seeds: count }),
        swarm,
        ...(canary !== undefined && { canary }),
        ...(timeout !== undefined && { checkTimeoutMs: timeout }),
      };
      if (canary !== undefined) {
        for (const cell of cells) drawPlan({ ...cell.settings, timeLimitMs: 1, bugs: [canary] }, catalog);
      }
      await runTorture(campaign, shard ?? shardOf(process.env, shards), {
        catalog,
        seedIsGiven: (given.seed ?? config.seed) !== undefined,
        fresh: fresh ?? false,
        store,
        budgetMs: budget,
        maxFailures,
        knownFailures: config.knownFailures ?? [],
        trend: trend ?? [],
        shrinkBudgetMs: shrinkBudget,
        reruns,
        pool,
      });
    });
}
