import { drawPlan } from '../../run/draw-plan.js';
import { parseOperations } from '../../search/model-check/parse-operations.js';
import { DEFAULT_BUDGET_MS, exhaustPlan } from '../exhaust-plan.js';
import { exitCodeOf } from '../exit-code.js';
import { loadProject } from '../load-project.js';
import { parseCount, parseDuration, parsePositiveCount } from '../parse-values.js';
import { resolveSettings } from '../resolve-settings.js';
import { withSettings } from '../settings-options.js';
import { jsonOption, quietOption, verboseOption } from '../verdict-output.js';

/** `splitbrain exhaust`: every schedule of a small case. */
export function exhaustCommand() {
  return withSettings('exhaust', [
    'target',
    'workload',
    'options',
    'bugs',
    'require',
    'allowUnchecked',
    'quiescenceMs',
    'seed',
  ])
    .description(
      'Lets a few operations run on a small simulated system in every order in which messages can arrive and nodes can crash. Shows the shortest schedule that breaks a promise, or says that there is none.',
    )
    .requiredOption(
      '--operations <text>',
      'operations of different clients with commas between them, and those of one client with "then"',
    )
    .option('-n, --nodes <count>', 'number of nodes', parsePositiveCount, 3)
    .option('--crashes <count>', 'how often nodes may crash in a schedule', parseCount, 0)
    .option('--budget <duration>', 'how long to search (default: 5m)', parseDuration)
    .option('--store <folder>', 'where a schedule that breaks a promise is kept', 'store')
    .addOption(verboseOption)
    .addOption(quietOption)
    .addOption(jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  $ npx splitbrain exhaust --operations "write x, read x" --crashes 1
  $ npx splitbrain exhaust --operations "write x, write x, read x"
  $ npx splitbrain exhaust --operations "write x then read x, write x at n2" --bug read-one
  $ npx splitbrain exhaust --target ./store.ts --operations "write x, read x" --nodes 2

Exit codes: 0 no schedule breaks a promise, 1 one does, 2 unknown, 254 bad arguments, 255 crash.`,
    )
    .action(async (options) => {
      const { operations, crashes, budget: budgetMs = DEFAULT_BUDGET_MS, store, ...more } = options;
      const { verbose, quiet, json, ...given } = more;
      const { catalog, ...project } = await loadProject(given);
      const settings = resolveSettings({ seed: '0', ...project.given }, project.config, catalog);
      const drawn = drawPlan({ ...settings, timeLimitMs: 1, faults: [], minEvidence: 1 }, catalog);
      const clients = parseOperations(operations, drawn.nodes, catalog.workload(drawn.workload).operations);
      const keys = [...new Set(clients.flatMap((client) => client.operations.map(({ key = '' }) => key)))];
      const shown = { crashes, budgetMs, store, verbose, quiet, json };
      process.exitCode = exitCodeOf(await exhaustPlan({ ...drawn, clients, keys }, shown, catalog));
    });
}
