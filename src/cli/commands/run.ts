import { readFileSync } from 'node:fs';
import { Command, Option } from '@commander-js/extra-typings';
import { clusterKinds } from '../../api/cluster.js';
import { shortPath } from '../../base/files.js';
import { parsePlan } from '../../plan/parse-plan.js';
import { clustersFor } from '../../run/clusters-for.js';
import { requiring } from '../../run/required-guarantees.js';
import { commandOn } from '../../run/trust.js';
import { catalogOfFile, withTrust } from '../catalog-of-file.js';
import { interruptible } from '../interrupt.js';
import { parseList } from '../parse-values.js';
import { runStage } from '../run-stage.js';
import { REQUIRE_HELP } from '../settings-options.js';

/** `splitbrain run` runs a plan and records its history. */
export function runCommand() {
  return withTrust(new Command('run'))
    .description('Runs a plan and records its history, without judging it.')
    .argument('<plan.json>', 'a plan, as `splitbrain plan` writes it')
    .addOption(
      new Option(
        '-c, --cluster <kind>',
        'where it runs (default: simulation, where the target allows it)',
      ).choices(clusterKinds),
    )
    .option('--require <names>', REQUIRE_HELP, parseList)
    .option('--store <folder>', 'where runs are kept', 'store')
    .addHelpText('after', '\nExample:\n  $ npx splitbrain run plan.json --cluster docker')
    .action(async (file, { cluster: where, store, require: names, ...given }) => {
      const catalog = await catalogOfFile(file, given);
      const stored = parsePlan(readFileSync(file, 'utf8'), catalog);
      const cluster = where ?? clustersFor(catalog.target(stored.target))[0];
      const plan = requiring(stored, names, catalog);
      const { folder } = await interruptible((signal) => runStage(plan, cluster, store, signal, catalog));
      process.stdout.write(
        `${shortPath(folder.historyFile)}\nJudge it: ${commandOn('check', folder.path, plan, catalog)}\n`,
      );
    });
}
