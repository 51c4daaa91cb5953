// The server process inside a container, with all its descendants.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { procStat } from '../../../real/owner.js';
import { signalGroup, timestampOutput, untilGroupExits } from '../../../real/process-group.js';
import type { ServerCommand } from './protocol.js';

const POLL_MS = 5;
/** How long output is still read after the server has exited. Another process may hold the pipe open. */
const DRAIN_MS = 500;

/** Returns the parent of each process, except zombies. */
function parentsOfProcesses(): Map<number, number> {
  const parents = new Map<number, number>();
  for (const pid of readdirSync('/proc').map(Number).filter(Number.isInteger)) {
    const [state = 'X', parent] = procStat(pid);
    if (state !== 'Z' && state !== 'X') parents.set(pid, Number(parent));
  }
  return parents;
}

function treeOf(root: number): Set<number> {
  const parents = parentsOfProcesses();
  const tree = new Set([root]);
  for (const ancestor of tree) for (const [pid, parent] of parents) if (parent === ancestor) tree.add(pid);
  return tree;
}

function trySignal(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

/**
 * Signals a process and all its descendants, and returns those that were alive. Unlike a signal to the process group,
 * this reaches descendants that have their own session, such as PostgreSQL's backends.
 */
export function signalTree(root: number, signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): readonly number[] {
  const signaled = new Set<number>();
  // A stopped process cannot fork, so the tree is complete once a pass finds nothing new.
  const firstSignal = signal === 'SIGCONT' ? signal : 'SIGSTOP';
  for (let size = -1; size < signaled.size;) {
    size = signaled.size;
    for (const pid of treeOf(root)) if (!signaled.has(pid) && trySignal(pid, firstSignal)) signaled.add(pid);
  }
  if (signal === 'SIGKILL') for (const pid of signaled) trySignal(pid, signal);
  return [...signaled];
}

/** Returns whether all these processes have exited. */
export function haveExited(pids: readonly number[]): boolean {
  const running = parentsOfProcesses();
  return pids.every((pid) => !running.has(pid));
}

type ExitListener = (code: number | null, signal: string | null) => void;

/** The node's server as a child of the agent. Its output goes to the agent's standard error. */
export class ServerProcess {
  readonly #env: Readonly<Record<string, string>>;
  readonly #onExit: ExitListener;
  #pid: number | undefined;
  #exitReported: Promise<void> = Promise.resolve();
  #stopSignal: NodeJS.Signals = 'SIGTERM';
  #isShuttingDown = false;

  /** @param env environment variables that override those of every command */
  constructor(env: Readonly<Record<string, string>>, onExit: ExitListener) {
    this.#env = env;
    this.#onExit = onExit;
  }

  get isRunning(): boolean {
    return this.#pid !== undefined;
  }

  /** Starts the server unless it is running, and returns its process ID. */
  async start({ argv, env, cwd, stopSignal = 'SIGTERM', addsTimestamps }: ServerCommand): Promise<number> {
    if (this.#pid !== undefined) return this.#pid;
    const [program = '', ...args] = argv;
    const output = addsTimestamps ? 'pipe' : 2;
    const child = spawn(program, args, {
      cwd,
      stdio: ['ignore', output, output],
      env: { ...process.env, ...env, ...this.#env },
      // As a process group, the server can be cleaned up after its leader has exited.
      detached: true,
    });
    if (child.pid === undefined) {
      const [error] = (await once(child, 'error')) as [Error];
      throw new Error(
        `${program} cannot be run in its container (${error.message}). Add the Debian package that provides it, as in packages: ['python3']`,
      );
    }
    timestampOutput(child, (line) => process.stderr.write(line));
    this.#pid = child.pid;
    this.#stopSignal = stopSignal;
    this.#isShuttingDown = false;
    this.#exitReported = this.#reportExit(child);
    return child.pid;
  }

  shutDown(): void {
    this.#isShuttingDown = signalGroup(this.#pid, this.#stopSignal);
  }

  async kill(): Promise<void> {
    const killed = this.#pid === undefined ? [] : signalTree(this.#pid, 'SIGKILL');
    signalGroup(this.#pid, 'SIGKILL');
    await this.#exitReported;
    // A process that is still exiting may hold memory or a lock that the next server needs.
    while (!haveExited(killed)) await sleep(POLL_MS);
  }

  /** If the server has exited, waits until that has been reported. */
  async untilExitReported(): Promise<void> {
    if (this.#pid === undefined || haveExited([this.#pid])) await this.#exitReported;
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): boolean {
    return this.#pid !== undefined && signalTree(this.#pid, signal).length > 0;
  }

  async #reportExit(child: ChildProcess): Promise<void> {
    const drained = once(child, 'close');
    const [code, signal] = (await once(child, 'exit')) as Parameters<ExitListener>;
    if (this.#isShuttingDown) await untilGroupExits(child.pid);
    signalGroup(child.pid, 'SIGKILL');
    this.#pid = undefined;
    await Promise.race([drained, sleep(DRAIN_MS)]);
    this.#onExit(code, signal);
  }
}
