import { Command } from '@commander-js/extra-typings';
import pc from 'picocolors';
import { drawPlan } from '../../run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../run/settings.js';
import { builtIn } from '../builtins.js';
import { exitCodeOf } from '../exit-code.js';
import { storeOption } from '../options.js';
import { testPlan } from '../run-plan.js';
import { commandLine } from '../settings.js';

const common = {
  ...defaultSettings,
  workload: 'session',
  faults: ['partition', 'clock', 'kill'],
  seed: 'demo',
};

const scenarios: readonly { readonly title: string; readonly settings: RunSettings }[] = [
  {
    title: 'Five replicas with overlapping quorums (w=3, r=3): clients read their own writes.',
    settings: common,
  },
  {
    title: 'Three replicas without overlapping quorums (w=1, r=1): clients can miss their own writes.',
    settings: { ...common, nodes: 3, options: { w: 1, r: 1 }, require: ['read-your-writes'] },
  },
];

/** `splitbrain demo` runs the leaderless store twice, with and without overlapping quorums. */
export function demoCommand() {
  return new Command('demo')
    .description(
      'Runs the leaderless store under partitions, clock skew and crashes, first with overlapping quorums and then without.',
    )
    .addOption(storeOption)
    .option('-s, --seed <seed>', 'seed of both runs', common.seed)
    .addHelpText('after', '\nExample:\n  $ npx splitbrain demo --seed 7')
    .action(async ({ store, seed }) => {
      const verdicts: (boolean | 'unknown')[] = [];
      for (const [number, { title, settings }] of scenarios.entries()) {
        const seeded = { ...settings, seed };
        process.stdout.write(`\n${pc.bold(`${number + 1}. ${title}`)}\n\n`);
        const { verdict } = await testPlan(drawPlan(seeded, builtIn), 'simulation', builtIn, {
          store,
          replay: commandLine('test', seeded, builtIn),
        });
        verdicts.push(verdict.valid);
      }
      process.stdout.write(`\n${pc.dim('Open the reports in a browser.')}\n`);
      // The second run is expected to fail.
      process.exitCode = exitCodeOf(verdicts[0] ?? 'unknown');
    });
}
