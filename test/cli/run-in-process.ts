import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommanderError } from '@commander-js/extra-typings';
import { beforeEach, vi } from 'vitest';
import { splitbrainProgram } from '../../src/cli/commands/program.js';
import { describeError } from '../../src/cli/errors.js';
import { useNotations } from '../../src/history/describe.js';
import type { Ended } from './splitbrain.js';

/** Runs each test of the file in an empty working directory, which is removed afterward. */
export function useEmptyDirectory(): void {
  beforeEach(() => {
    const home = process.cwd();
    const directory = mkdtempSync(join(tmpdir(), 'splitbrain-cli-'));
    process.chdir(directory);
    return () => {
      process.chdir(home);
      rmSync(directory, { recursive: true, force: true });
    };
  });
}

/**
 * Runs a command in this process and its working directory, avoiding the cost of starting another.
 * @param onOutput called with all output so far after each write
 */
export async function runInProcess(
  words: readonly string[],
  onOutput: (out: string) => void = () => undefined,
): Promise<Ended> {
  const printed = { out: '', err: '' };
  const capture = (stream: NodeJS.WriteStream, name: keyof typeof printed) =>
    vi.spyOn(stream, 'write').mockImplementation((chunk) => {
      printed[name] += String(chunk);
      onOutput(printed.out);
      return true;
    });
  const spies = [capture(process.stdout, 'out'), capture(process.stderr, 'err')];
  const { exitCode: exitCodeBefore, argv } = process;
  // Some messages quote the command line.
  process.argv = [...argv.slice(0, 2), ...words];
  process.exitCode = undefined;
  try {
    await (await splitbrainProgram(words)).parseAsync([...words], { from: 'user' });
    return { code: Number(process.exitCode ?? 0), ...printed };
  } catch (error) {
    if (error instanceof CommanderError) return { code: error.exitCode === 0 ? 0 : 254, ...printed };
    const { text, exitCode } = describeError(error);
    return { code: exitCode, out: printed.out, err: `${printed.err}${text}` };
  } finally {
    process.exitCode = exitCodeBefore;
    process.argv = argv;
    useNotations(undefined);
    for (const spy of spies) spy.mockRestore();
  }
}
