import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { afterAll } from 'vitest';

/** The compiled CLI, as users run it. */
export const bin = join(import.meta.dirname, '..', '..', 'bin', 'splitbrain.js');

/** The result of a command. */
export interface Ended {
  /** Null if the process was killed by a signal. */
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

export interface SpawnOptions {
  readonly cwd: string;
  readonly env?: NodeJS.ProcessEnv;
  /** The executable to run; by default, this clone's. */
  readonly program?: string;
  /** Called with the process while it runs. */
  readonly during?: (child: ChildProcess) => void;
}

const running = new Set<ChildProcess>();

// Kill processes left by timed-out tests, so that they do not slow down other files. Tests in one file may run
// concurrently.
afterAll(() => {
  for (const child of running) child.kill('SIGKILL');
});

/** Runs the command to completion, without color or CI environment variables. */
export function splitbrain(
  args: readonly string[],
  { cwd, env = {}, program = bin, during }: SpawnOptions,
): Promise<Ended> {
  return new Promise((resolve) => {
    const { GITHUB_ACTIONS: _actions, GITHUB_STEP_SUMMARY: _summary, ...own } = process.env;
    const child = spawn(process.execPath, [program, ...args], {
      cwd,
      env: { ...own, NO_COLOR: '1', ...env },
    });
    running.add(child);
    let out = '';
    let err = '';
    child.stdout.on('data', (chunk: Buffer) => (out += chunk.toString()));
    child.stderr.on('data', (chunk: Buffer) => (err += chunk.toString()));
    child.on('close', (code) => {
      running.delete(child);
      resolve({ code, out, err });
    });
    during?.(child);
  });
}
