import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { commandWords } from './command-words.js';

/** A program with its arguments, ready to be started. */
export interface Program {
  /** Absolute path. */
  readonly file: string;
  readonly arguments: readonly string[];
}

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Finds the program that a command names: by its path if it contains a folder, else on the PATH, else in the working
 * directory. A path with spaces needs no quotes if no arguments follow it.
 * @throws Error with the reason why the program cannot be started, and what to do
 */
export function findProgram(command: string): Program {
  if (isFile(command) && isExecutable(command)) return { file: resolve(command), arguments: [] };
  const [name = '', ...rest] = commandWords(command);
  const folders = /[\\/]/.test(name) ? [] : (process.env['PATH'] ?? '').split(delimiter).filter(Boolean);
  const regions = [...folders.map((folder) => join(folder, name)), resolve(name)].filter(isFile);
  const file = regions.find(isExecutable);
  if (file !== undefined) return { file, arguments: rest };
  if (regions.length > 0) {
    throw new Error(
      `${name} is not executable. Allow it (chmod +x ${name}), or name the program that runs it, such as --bin "python3 ${name}".`,
    );
  }
  throw new Error(
    statSync(name, { throwIfNoEntry: false })?.isDirectory()
      ? `${name} is a folder: name the program in it.`
      : `There is no program ${name}${folders.length > 0 ? ' on the PATH or' : ''} in ${process.cwd()}.`,
  );
}
