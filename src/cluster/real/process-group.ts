// Child processes that are signaled together with their descendants. The container agent also uses this file, so it
// must not import packages.

import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeLog } from './node-log.js';

/** How long a graceful shutdown may take before the process is killed. This matches `docker stop`. */
export const SHUTDOWN_TIMEOUT_MS = 10_000;
const POLL_MS = 10;

/** Signals the process group that `leader` leads, and returns whether it still has a process. */
export function signalGroup(leader: number | undefined, signal: NodeJS.Signals | 0): boolean {
  try {
    return leader !== undefined && process.kill(-leader, signal);
  } catch {
    return false;
  }
}

/** Resolves when a process group is empty, or after `SHUTDOWN_TIMEOUT_MS`. */
export async function untilGroupExits(leader: number | undefined): Promise<void> {
  const deadline = performance.now() + SHUTDOWN_TIMEOUT_MS;
  while (signalGroup(leader, 0) && performance.now() < deadline) await sleep(POLL_MS);
}

/** Describes how a process exited, as a phrase such as `exited with code 1`. */
export const describeExit = (code: number | null, signal: string | null): string =>
  code === null ? `exited on ${signal}` : `exited with code ${code}`;

/** Forwards the piped output of a process, prefixing each line with the milliseconds since now, as replicas do. */
export function timestampOutput({ stdout, stderr }: ChildProcess, write: (line: string) => void): void {
  const startedAt = performance.now();
  for (const input of [stdout, stderr]) {
    if (!input) continue;
    createInterface({ input }).on('line', (line) =>
      write(`${(performance.now() - startedAt).toFixed(3)} ${line}\n`),
    );
  }
}

/** Remembers the last line of its input, and at EOF kills the process groups listed there. */
const REAPER_SCRIPT = `while read -r line; do groups=$line; done; [ -z "$groups" ] || kill -s KILL -- $groups`;

/**
 * Kills a cluster's process groups when the controller exits, however that happens. A node cannot be trusted to notice
 * by itself, because it may be paused or stuck in a loop.
 */
export class Reaper {
  readonly #leaders = new Set<number>();
  #shell: ChildProcess | undefined;

  add(leader: number): void {
    this.#leaders.add(leader);
    this.#shell ??= startReaperShell();
    this.#update();
  }

  /** Forgets a group that has exited, because its ID may be reused. */
  remove(leader: number): void {
    this.#leaders.delete(leader);
    this.#update();
    if (this.#leaders.size > 0) return;
    this.#shell?.stdin?.end();
    this.#shell = undefined;
  }

  #update(): void {
    this.#shell?.stdin?.write(`${[...this.#leaders].map((leader) => -leader).join(' ')}\n`);
  }
}

function startReaperShell(): ChildProcess {
  // In its own session, the shell survives a signal to the controller's process group.
  const shell = spawn('sh', ['-c', REAPER_SCRIPT], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  // The reaper is best effort.
  shell.on('error', () => {});
  shell.stdin.on('error', () => {});
  shell.unref();
  (shell.stdin as Socket).unref();
  return shell;
}

/** How a node's process exited. */
export interface Exit {
  /** False if the program could not be executed. */
  readonly wasSpawned: boolean;
  /** Null if the process was terminated by a signal, or was not spawned. */
  readonly code: number | null;
  /** A phrase such as `exited with code 1`. */
  readonly description: string;
}

/** One incarnation of a node as a local process group. Pauses and the exit are noted in the node's log. */
export class NodeProcess {
  readonly child: ChildProcess;
  /** Resolves when the leader has exited and the rest of its group has been killed. */
  readonly exited: Promise<Exit>;
  readonly #log: NodeLog;
  #pid: number | undefined;
  #wasKilled = false;

  constructor(
    [program = '', ...args]: readonly string[],
    options: SpawnOptions,
    log: NodeLog,
    reaper: Reaper,
  ) {
    this.#log = log;
    this.child = spawn(program, args, { ...options, detached: true });
    this.child.stdin?.on('error', () => {});
    const pid = (this.#pid = this.child.pid);
    if (pid !== undefined) reaper.add(pid);
    this.exited = new Promise<Exit>((resolve) => {
      this.child.on('error', ({ message }) =>
        resolve({ wasSpawned: false, code: null, description: `cannot be run: ${message}` }),
      );
      this.child.once('exit', (code, signal) =>
        resolve({ wasSpawned: true, code, description: describeExit(code, signal) }),
      );
    }).then((exit) => {
      signalGroup(pid, 'SIGKILL');
      this.#pid = undefined;
      if (pid !== undefined) reaper.remove(pid);
      log.note(exit.description);
      return exit;
    });
  }

  /** Whether the controller killed the process or shut it down. */
  get wasKilled(): boolean {
    return this.#wasKilled;
  }

  /** Sends SIGKILL. */
  kill(): void {
    this.#wasKilled = true;
    signalGroup(this.#pid, 'SIGKILL');
  }

  /** Sends a signal for a graceful shutdown. Resolves when the group has exited or its time is up. */
  async shutDown(signal: NodeJS.Signals): Promise<void> {
    this.#wasKilled = true;
    if (signalGroup(this.#pid, signal)) await untilGroupExits(this.#pid);
  }

  /** Sends SIGSTOP, and returns whether the process was still alive. */
  pause(): boolean {
    return this.#signal('SIGSTOP', 'paused');
  }

  /** Sends SIGCONT, and returns whether the process was still alive. */
  resume(): boolean {
    return this.#signal('SIGCONT', 'resumed');
  }

  #signal(signal: NodeJS.Signals, note: string): boolean {
    const isAlive = signalGroup(this.#pid, signal);
    if (isAlive) this.#log.note(note);
    return isAlive;
  }
}
