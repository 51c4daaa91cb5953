import { Command, Option } from '@commander-js/extra-typings';
import { listedExperiment } from '../../../reports/model/experiment.js';
import { experimentList } from '../../../reports/terminal/experiment.js';
import type { Experiment } from '../../api/experiment.js';
import { findNamed, groupBy } from '../../base/collections.js';
import { SettingsError } from '../../run/settings.js';
import { parseCount, parseList, parsePositiveCount, storeOption } from '../options.js';
import { printing } from '../output.js';
import { loadProject } from '../project.js';
import { runExperiments } from '../run-experiments.js';

/** The number of random plans per experiment with `--all`, which would otherwise take an hour. */
const SEEDS_FOR_ALL = 50;

/** `splitbrain experiment` lists or runs experiments. */
export function experimentCommand() {
  return new Command('experiment')
    .description(
      'Each experiment pairs a replication design with a fault. A scripted schedule demonstrates the anomaly; random plans must then find it too, and must never find one that the design rules out. Without a name, lists all experiments.',
    )
    .argument('[names...]', 'experiment names such as SL3a, or prefixes such as SL3 or SL')
    .option('--exact', 'match the names exactly, without variants')
    .option(
      '--all',
      `run every experiment, with ${SEEDS_FOR_ALL} random plans each, or more until its anomaly is found`,
    )
    .addOption(
      new Option(
        '-c, --cluster <kind>',
        'where to run the scripts; real clusters run them in slow motion and skip the random plans',
      )
        .choices(['simulation', 'processes', 'docker'] as const)
        .default('simulation' as const),
    )
    .option('-n, --nodes <count>', 'number of nodes, if more than the experiment defines', parsePositiveCount)
    .option(
      '--attempts <count>',
      'on real clusters: maximum number of attempts to reproduce the anomaly, each slower than the last',
      parsePositiveCount,
      3,
    )
    .option('--seeds <count>', 'number of random plans per experiment; 0 runs only the script', parseCount)
    .option('-s, --seed <seed>', 'seed of the random plans', 'experiment')
    .addOption(storeOption)
    .option('--load <modules>', 'modules that export experiments, and the plug-ins that they use', parseList)
    .option('--config <file>', 'read modules from this file instead of splitbrain.config.ts or .js')
    .option('--json', 'print one line of JSON per experiment')
    .addHelpText(
      'after',
      `
Examples:
  $ npx splitbrain experiment
  $ npx splitbrain experiment SL1
  $ npx splitbrain experiment SL9 --seeds 1000
  $ npx splitbrain experiment SL1 SL9d --exact
  $ npx splitbrain experiment --all --seeds 50
  $ npx splitbrain experiment SL1 --cluster docker --nodes 5

Exit codes: 0 all results are as expected, 1 some are not, 130 interrupted, 254 bad arguments, 255 crash.`,
    )
    .action(async (names, { all, exact, json = false, cluster, seeds, load, config, ...rest }) => {
      if (all && names.length > 0) {
        throw new SettingsError(`Use either --all or experiment names (${names.join(', ')}), not both.`);
      }
      if (cluster !== 'simulation' && seeds) {
        throw new SettingsError(
          `The random plans of an experiment run only in simulation; on ${cluster}, only its script runs. Omit --seeds, or see: npx splitbrain torture --help`,
        );
      }
      const { catalog } = await loadProject({ load, config });
      const { experiments } = catalog;
      const named = new Set(
        names.map(
          (name) => experiments.find(({ id }) => id.toLowerCase() === name.toLowerCase())?.id ?? name,
        ),
      );
      const chosen = all
        ? experiments
        : [...new Set([...named].flatMap((name) => matching(experiments, name, exact)))];
      if (chosen.length > 0) {
        const enough = all && seeds === undefined ? SEEDS_FOR_ALL : undefined;
        await runExperiments(chosen, { ...rest, catalog, json, cluster, named, seeds, enough });
      } else if (json) {
        for (const experiment of experiments)
          process.stdout.write(`${JSON.stringify(listedExperiment(experiment))}\n`);
      } else {
        const topics = [...groupBy(experiments, ({ topic }) => topic)];
        process.stdout.write(
          `${experimentList(
            topics.map(([topic, group]) => ({ topic, experiments: group })),
            printing,
          )}\n`,
        );
      }
    });
}

/**
 * Returns the experiments that a name selects. Unless `exact` is set, `SL1` includes variants such as `SL1-late` but not
 * `SL10`, and `SL` includes every name with that prefix.
 * @throws UnknownNameError if none matches
 */
function matching(experiments: readonly Experiment[], name: string, exact = false): readonly Experiment[] {
  const variants = experiments.filter(({ id }) => {
    const continuesNumber = /\d$/.test(name) && /^\d/.test(id.slice(name.length));
    return id.toLowerCase().startsWith(name.toLowerCase()) && !continuesNumber;
  });
  return exact || variants.length === 0
    ? [findNamed('experiment', experiments, name, ({ id }) => id)]
    : variants;
}
