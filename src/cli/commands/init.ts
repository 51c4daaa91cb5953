import { appendFileSync, copyFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import { shortPath } from '../../base/files.js';
import { packageFolder } from '../../run/package-folder.js';
import { SettingsError } from '../../run/settings-error.js';

/** Files of a new project, each with the file of the example from which it is copied. */
const files: readonly (readonly [file: string, example: string])[] = [
  ['store.ts', 'store.ts'],
  ['workload.ts', 'workload.ts'],
  ['splitbrain.config.ts', 'splitbrain.config.ts'],
  ['.github/workflows/splitbrain.yml', 'splitbrain.yml'],
];

/** `splitbrain init` writes a small project that runs at once. */
export function initCommand() {
  return new Command('init')
    .description(
      'Writes a small replicated store with a planted bug, a workload, a config file and a CI job, to begin your own with. Files that are there are never replaced.',
    )
    .argument('[folder]', 'where to write them', '.')
    .addHelpText('after', '\nExamples:\n  $ npx splitbrain init\n  $ npx splitbrain init tests/torture')
    .action((folder) => {
      const taken = files.map(([file]) => join(folder, file)).filter((path) => existsSync(path));
      if (taken.length > 0) {
        throw new SettingsError(
          `There is already ${taken.map(shortPath).join(', ')}, and nothing was written. Name another folder: npx splitbrain init FOLDER.`,
        );
      }
      for (const [file, example] of files) {
        const path = join(folder, file);
        mkdirSync(dirname(path), { recursive: true });
        copyFileSync(join(packageFolder, 'examples', 'key-value', example), path);
        process.stdout.write(`${shortPath(path)}\n`);
      }
      ignoreStore(join(folder, '.gitignore'));
      const enter = folder === '.' ? '' : `\n  cd ${shortPath(folder)}`;
      process.stdout.write(`
Next:${enter}
  npx splitbrain test      finds the stale read that is planted in the store
  npx splitbrain torture   looks through many seeds, and makes what fails small
Then put your own system in the place of store.ts.
`);
    });
}

/** Lets Git ignore the runs that are kept in the store. */
function ignoreStore(file: string): void {
  const before = existsSync(file) ? readFileSync(file, 'utf8') : '';
  if (/^\/?store\/?\s*$/m.test(before)) return;
  appendFileSync(file, `${before === '' || before.endsWith('\n') ? '' : '\n'}/store/\n`);
  process.stdout.write(`${shortPath(file)}\n`);
}
