import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';

/** The result of a command: its exit code, or `hangs` or `ended by …` if it brought down its process. */
export interface Outcome {
  readonly code: number | string;
  /** Interleaved stdout and stderr. */
  readonly printed: string;
}

/** Runs commands sequentially in one process, which is restarted if a command hangs or kills it. */
export class Commands {
  readonly #cwd: string;
  readonly #deadlineMs: number;
  #child: Promise<ChildProcess> | undefined;

  constructor(cwd: string, deadlineMs: number) {
    this.#cwd = cwd;
    this.#deadlineMs = deadlineMs;
  }

  async run(words: readonly string[]): Promise<Outcome> {
    this.#child ??= this.#start();
    const child = await this.#child;
    const outcome = await new Promise<Outcome>((resolve) => {
      const timer = setTimeout(() => resolve({ code: 'hangs', printed: '' }), this.#deadlineMs);
      const onExit = (code: number | null, signal: string | null): void =>
        resolve({ code: `ended by ${signal ?? code}`, printed: '' });
      child.once('exit', onExit);
      child.once('message', (said) => {
        clearTimeout(timer);
        child.off('exit', onExit);
        resolve(said as Outcome);
      });
      child.send(words);
    });
    if (typeof outcome.code === 'string') await this.close();
    return outcome;
  }

  async close(): Promise<void> {
    (await this.#child)?.kill('SIGKILL');
    this.#child = undefined;
  }

  async #start(): Promise<ChildProcess> {
    const child = fork(join(import.meta.dirname, 'command-process.mjs'), {
      cwd: this.#cwd,
      execArgv: [],
      env: { ...process.env, NO_COLOR: '1', GITHUB_ACTIONS: '', GITHUB_STEP_SUMMARY: '' },
    });
    await new Promise((resolve, reject) => {
      child.once('message', resolve);
      child.once('exit', (code) => reject(new Error(`The command process exited with ${code}.`)));
    });
    child.removeAllListeners('exit');
    return child;
  }
}
