import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClockSetting } from '../../../api/cluster.js';
import { groupEnded, signalGroup } from '../../signal-group.js';
import { haveEnded, signalTree } from './process-tree.js';
import type { Program } from './protocol.js';
import { WrongClock } from './wrong-clock.js';

/** Options of a server process in a container. */
export interface ServerProcessOptions {
  /** Path of the file that says how wrong the server's clock is. */
  readonly clockFile: string;
  readonly onExit: (pid: number, code: number | null, signal: string | null) => void;
}

const POLL_MS = 5;

/**
 * Milliseconds after a server's end within which its last output arrives, unless another process still holds the pipe.
 */
const LAST_WORDS_WITHIN_MS = 500;

/** A node's server as a child process of the agent. Its output goes to the agent's standard error. */
export class ServerProcess {
  readonly #options: ServerProcessOptions;
  #child: ChildProcess | undefined;
  #ended: Promise<void> = Promise.resolve();
  readonly #clock: WrongClock;
  #stopSignal: NodeJS.Signals = 'SIGTERM';
  /** True if the server has been told to end. */
  #isToldToEnd = false;

  constructor(options: ServerProcessOptions) {
    this.#options = options;
    this.#clock = new WrongClock(options.clockFile);
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  /**
   * Starts the server unless it runs, and returns its process id.
   * @throws Error if there is no such program
   */
  async start({
    words: [name = '', ...words],
    env,
    cwd,
    stopSignal = 'SIGTERM',
    stamps = false,
  }: Program): Promise<number> {
    if (this.#child?.pid !== undefined) return this.#child.pid;
    const { onExit } = this.#options;
    this.#stopSignal = stopSignal;
    this.#isToldToEnd = false;
    const startedAtMs = performance.now();
    const output = stamps ? 'pipe' : 2;
    const child = spawn(name, words, {
      cwd,
      stdio: ['ignore', output, output],
      env: { ...process.env, ...env, ...this.#clock.environment },
      // The server leads a process group, so that child processes that it leaves behind can be ended.
      detached: true,
    });
    const closed = once(child, 'close');
    // The promise rejects if the program cannot be run, which is reported below.
    closed.catch(() => {});
    for (const input of [child.stdout, child.stderr]) {
      if (!input) continue;
      createInterface({ input }).on('line', (line) =>
        process.stderr.write(`${(performance.now() - startedAtMs).toFixed(3)} ${line}\n`),
      );
    }
    this.#ended = once(child, 'exit').then(
      async (exit) => {
        const [code, signal] = exit as [number | null, string | null];
        const pid = child.pid as number;
        if (this.#isToldToEnd) await groupEnded(pid);
        // The server may have left child processes behind.
        signalGroup(pid, 'SIGKILL');
        this.#child = undefined;
        if (stamps) await Promise.race([closed, sleep(LAST_WORDS_WITHIN_MS)]);
        onExit(pid, code, signal);
      },
      () => {},
    );
    try {
      await once(child, 'spawn');
    } catch (error) {
      throw new Error(
        `${name} cannot be run in its container (${(error as Error).message}): name the Debian package that has it, as in packages: ['python3']`,
        { cause: error },
      );
    }
    this.#child = child;
    return child.pid as number;
  }

  /** Tells the server to end. */
  shutDown(): void {
    this.#isToldToEnd = signalGroup(this.#child?.pid, this.#stopSignal);
  }

  /** Ends the server with SIGKILL, and resolves when it is gone. */
  async kill(): Promise<void> {
    const pid = this.#child?.pid;
    const killed = pid === undefined ? [] : signalTree(pid, 'SIGKILL');
    signalGroup(pid, 'SIGKILL');
    await this.#ended;
    // A process that still ends may hold memory or a lock that the next server needs.
    while (!haveEnded(killed)) await sleep(POLL_MS);
  }

  /** Resolves when the end of a server that no longer runs has been reported, and at once if it runs. */
  async endReported(): Promise<void> {
    const pid = this.#child?.pid;
    if (pid === undefined || haveEnded([pid])) await this.#ended;
  }

  /** Stops or continues the server with all of its descendants. Returns false if it does not run. */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): boolean {
    const pid = this.#child?.pid;
    return pid !== undefined && signalTree(pid, signal).length > 0;
  }

  setClock(setting: ClockSetting): void {
    this.#clock.set(setting);
  }
}
