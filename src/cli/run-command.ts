import { CommanderError } from '@commander-js/extra-typings';
import pc from 'picocolors';
import { escapeControls } from '../base/escape.js';
import { interruption } from './interrupt.js';
import { optimizeLater } from './optimize-later.js';
import { splitbrainProgram } from './program.js';

/** Prints the error that ended a command, and returns the exit code. The list of known errors is loaded only then. */
export async function sayError(error: unknown): Promise<number> {
  const { describeError } = await import('./describe-error.js');
  const { text, exitCode } = describeError(error);
  process.stderr.write(`${pc.red('error:')} ${escapeControls(text)}\n`);
  return exitCode;
}

/**
 * Runs a command.
 * @param words the arguments, without the program's name
 * @returns the exit code
 */
export async function runCommand(words: readonly string[]): Promise<number> {
  process.exitCode = 0;
  try {
    const program = await splitbrainProgram(words);
    optimizeLater(words[0] ?? '');
    await program.parseAsync(words, { from: 'user' });
    return interruption()?.exitCode ?? process.exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 254;
    return sayError(error);
  }
}
