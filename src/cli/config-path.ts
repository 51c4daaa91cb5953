import { existsSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';

const names = ['splitbrain.config.ts', 'splitbrain.config.js', 'splitbrain.config.mjs'];

/** The value of `--config` that disables the config file, including the one in the working directory. */
export const NO_CONFIG = 'none';

/**
 * Sets of files that identify a run or campaign directory. It may be a download, so a config file in it is not
 * trusted.
 */
const resultFiles = [
  ['plan.json', 'history.jsonl', 'environment.json'],
  ['plan.json', 'history.jsonl', 'verdict.json'],
  ['campaign.json', 'blob.json'],
];

/** Returns the given config file, or the project's in the working directory, or undefined if there is none. */
export function configFileAt(named?: string): string | undefined {
  if (named === NO_CONFIG) return undefined;
  if (named !== undefined) return resolve(named);
  if (resultFiles.some((files) => files.every((file) => existsSync(file)))) return undefined;
  return names.find((name) => existsSync(name));
}

/**
 * Returns whether an argument of the command is the working directory, as in `check .`. That directory is then an
 * untrusted input whatever it contains, so its config file must not be loaded.
 */
export const namesWorkingDirectory = (paths: readonly string[]): boolean =>
  paths.some((path) => existsSync(path) && realpathSync(path) === realpathSync('.'));
