import { Command, Option } from '@commander-js/extra-typings';
import { experimentGroups, experimentNamed, experiments } from '../../../experiments/registry.js';
import { listedExperiment } from '../../../reports/model/experiment.js';
import { experimentList } from '../../../reports/terminal/experiment.js';
import type { Experiment } from '../../api/experiment.js';
import { SettingsError } from '../../run/settings.js';
import { parseCount, parsePositiveCount } from '../options.js';
import { printing } from '../output.js';
import { runExperiments } from '../run-experiments.js';

/** Number of random plans of each experiment if all are run, so that it does not take an hour. */
const ENOUGH = 50;

/** `splitbrain experiment` lists experiments, or runs some of them. */
export function experimentCommand() {
  return new Command('experiment')
    .description(
      'Each experiment is a replication design and a fault. A directed schedule shows the anomaly at once; random plans must find it too, and must never find anomalies that the design excludes. Without a name, lists all experiments.',
    )
    .argument('[names...]', 'experiments, such as SL3a, or beginnings of names, such as SL3 or SL')
    .option('--exact', 'run only experiments with exactly these names, without variants')
    .option(
      '--all',
      `run every experiment, with ${ENOUGH} random plans each, or more until they have shown its anomaly`,
    )
    .addOption(
      new Option(
        '-c, --cluster <kind>',
        'where the directed schedules run; on real clusters in slow motion, and without random plans',
      )
        .choices(['simulation', 'processes', 'docker'] as const)
        .default('simulation' as const),
    )
    .option('-n, --nodes <count>', 'more nodes than the experiment speaks of', parsePositiveCount)
    .option(
      '--tries <count>',
      'on real clusters: maximum number of tries for an anomaly to occur, slower each time',
      parsePositiveCount,
      3,
    )
    .option(
      '--seeds <count>',
      'number of random plans for each experiment; 0: only the directed schedule',
      parseCount,
    )
    .option('-s, --seed <seed>', 'of the random plans', 'experiment')
    .option('--store <folder>', 'where runs are kept', 'store')
    .option('--json', 'print a line of JSON for each experiment instead of text')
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
    .action(async (names, { all, exact, json = false, cluster, seeds, ...rest }) => {
      if (all && names.length > 0) {
        throw new SettingsError(`Either names or --all, not both: ${names.join(', ')}.`);
      }
      if (cluster !== 'simulation' && seeds) {
        throw new SettingsError(
          `Random plans of an experiment run in simulation; on ${cluster} only its directed schedule does. Leave out --seeds, or see: npx splitbrain torture --help`,
        );
      }
      const whole = new Set(names.map(wholeName));
      const chosen = all ? experiments : exact ? [...whole].map(experimentNamed) : chosenBy(names);
      if (chosen.length === 0) {
        process.stdout.write(
          json
            ? experiments.map((experiment) => `${JSON.stringify(listedExperiment(experiment))}\n`).join('')
            : `${experimentList(experimentGroups, printing)}\n`,
        );
        return;
      }
      const enough = all && seeds === undefined ? ENOUGH : undefined;
      await runExperiments(chosen, { ...rest, json, cluster, named: whole, seeds, enough });
    });
}

/** Returns a name as experiments spell it, if there is such an experiment. */
function wholeName(name: string): string {
  return experiments.find(({ id }) => id.toLowerCase() === name.toLowerCase())?.id ?? name;
}

/**
 * Returns the experiments for which names stand. `SL1` includes variants such as `SL1-late`, but not `SL10`; `SL` stands for all
 * that begin with it.
 * @throws UnknownNameError that lists all experiments
 */
function chosenBy(names: readonly string[]): readonly Experiment[] {
  const chosen = names.flatMap((name) => {
    const begun = experiments.filter(({ id }) => {
      const rest = id.slice(name.length);
      const goesOn = /\d$/.test(name) && /^\d/.test(rest);
      return id.toLowerCase().startsWith(name.toLowerCase()) && !goesOn;
    });
    return begun.length > 0 ? begun : [experimentNamed(name)];
  });
  return [...new Set(chosen)];
}
