import { appendFileSync, copyFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import { shortPath } from '../../base/files.js';
import { SettingsError } from '../../run/settings.js';
import { packageFolder } from '../../run/version.js';

/** The files of a new project, each with its source in the example. */
const files: readonly (readonly [file: string, example: string])[] = [
  ['store.ts', 'store.ts'],
  ['workload.ts', 'workload.ts'],
  ['splitbrain.config.ts', 'splitbrain.config.ts'],
  ['.github/workflows/splitbrain.yml', 'splitbrain.yml'],
];

/** `splitbrain init` creates a small project that is ready to run. */
export function initCommand() {
  return new Command('init')
    .description(
      'Creates a starter project: a small replicated store with a planted bug, a workload, a config file and a CI job. Existing files are never overwritten.',
    )
    .argument('[directory]', 'where to create the files', '.')
    .addHelpText('after', '\nExamples:\n  $ npx splitbrain init\n  $ npx splitbrain init tests/torture')
    .action((folder) => {
      const existing = files.map(([file]) => join(folder, file)).filter((path) => existsSync(path));
      if (existing.length > 0) {
        throw new SettingsError(
          `Nothing was written because these files already exist: ${existing.map(shortPath).join(', ')}. Choose another directory: npx splitbrain init DIRECTORY.`,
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
  npx splitbrain test      finds the stale read planted in the store
  npx splitbrain torture   runs many seeds and shrinks the failures
Then replace store.ts with your own system.
`);
    });
}

/** Adds the store directory to .gitignore. */
function ignoreStore(file: string): void {
  const before = existsSync(file) ? readFileSync(file, 'utf8') : '';
  if (/^\/?store\/?\s*$/m.test(before)) return;
  appendFileSync(file, `${before === '' || before.endsWith('\n') ? '' : '\n'}/store/\n`);
  process.stdout.write(`${shortPath(file)}\n`);
}
