import { Command } from '@commander-js/extra-typings';
import pc from 'picocolors';
import { builtIn } from '../../run/catalog.js';
import { drawPlan } from '../../run/draw-plan.js';
import { defaultSettings, type RunSettings } from '../../run/settings.js';
import { exitCodeOf } from '../exit-code.js';
import { commandLine } from '../resolve-settings.js';
import { testPlan } from './test.js';

const common = {
  ...defaultSettings,
  workload: 'session',
  faults: ['partition', 'clock', 'kill'],
  seed: 'demo',
};

const acts: readonly { readonly title: string; readonly settings: RunSettings }[] = [
  {
    title: 'Five replicas. Each write and each read waits for three of them: clients see their own writes.',
    settings: common,
  },
  {
    title:
      'Three replicas. Each write and each read waits for only one of them: clients can miss their own writes.',
    settings: { ...common, nodes: 3, options: { w: 1, r: 1 }, require: ['read-your-writes'] },
  },
];

/** `splitbrain demo` runs the leaderless store twice, with and without overlapping quorums. */
export function demoCommand() {
  return new Command('demo')
    .description(
      'Runs the leaderless store under partitions, wrong clocks and crashes: with sound quorums, then without.',
    )
    .option('--store <folder>', 'where runs are kept', 'store')
    .option('-s, --seed <seed>', 'another seed than the usual one', common.seed)
    .addHelpText('after', '\nExample:\n  $ npx splitbrain demo --seed 7')
    .action(async ({ store, seed }) => {
      const verdicts: (boolean | 'unknown')[] = [];
      for (const [number, { title, settings }] of acts.entries()) {
        const seeded = { ...settings, seed };
        process.stdout.write(`\n${pc.bold(`${number + 1}. ${title}`)}\n\n`);
        const { verdict } = await testPlan(drawPlan(seeded, builtIn), 'simulation', builtIn, {
          store,
          replay: commandLine('test', seeded, builtIn),
        });
        verdicts.push(verdict.valid);
      }
      process.stdout.write(`\n${pc.dim('Open the reports in a browser.')}\n`);
      // The second run is meant to fail.
      process.exitCode = exitCodeOf(verdicts[0] ?? 'unknown');
    });
}
