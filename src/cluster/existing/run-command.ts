import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync, statSync } from 'node:fs';
import type { Command } from '../../api/existing.js';
import { shellQuote } from '../../base/escape.js';
import { signalGroup } from '../signal-group.js';

/** Maximum number of characters of a command's output in an error's message. */
const SHOWN = 2_000;

/** Working directory, log and timeout of a command. */
export interface CommandSurroundings {
  readonly cwd: string;
  /** File to which the output is appended. */
  readonly logFile: string;
  readonly timeoutMs: number;
}

const wordsOf = (command: Command): readonly string[] =>
  typeof command === 'string' ? ['sh', '-c', command] : command.map(String);

/** Formats a command so that a user can type it. */
export const typed = (command: Command): string => wordsOf(command).map(shellQuote).join(' ');

/**
 * Runs a command to its end. Kills it with all its child processes if it takes too long.
 * @returns the reason of a failure, with the command's output; undefined if it exited with 0
 */
export async function runCommand(
  command: Command,
  { cwd, logFile, timeoutMs }: CommandSurroundings,
): Promise<string | undefined> {
  const [program = '', ...words] = wordsOf(command);
  // This is a file and not a pipe, because a server that the command starts may go on writing to it.
  const output = openSync(logFile, 'a');
  const { size } = statSync(logFile);
  const why = await new Promise<string | undefined>((resolve) => {
    const child = spawn(program, words, {
      cwd,
      stdio: ['ignore', output, output],
      // In its own process group the command does not get Ctrl-C, which matters most for those that undo faults. It
      // also has no terminal to ask for a password.
      detached: true,
    });
    const timer = setTimeout(() => {
      resolve(`it did not end within ${timeoutMs / 1000} s`);
      signalGroup(child.pid, 'SIGKILL');
    }, timeoutMs);
    const end = (how: string | undefined): void => {
      clearTimeout(timer);
      resolve(how);
    };
    child.once('error', (error) => end(`it cannot be run: ${error.message}`));
    child.once('exit', (code, signal) => {
      if (code === 0) end(undefined);
      else end(signal ? `it ended by ${signal}` : `it ended with exit code ${code}`);
    });
  });
  closeSync(output);
  if (why === undefined) return undefined;
  const said = readFileSync(logFile).subarray(size).toString('utf8').trim();
  return said === '' ? `${why}, and said nothing` : `${why}:\n${said.slice(-SHOWN)}`;
}
