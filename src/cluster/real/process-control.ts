// Starts, signals and watches the processes of one node. It runs where they do: in the controller for local processes,
// and in the agent for a container. For the agent's sake, it must not import packages.

import { setTimeout as sleep } from 'node:timers/promises';
import type { ProcessState } from '../../api/monitor.js';
import { type ProcessEntry, ProcessTree, trySignal } from './process-tree.js';
import type { Command, Exit } from './runtime.js';

/** How long a graceful shutdown may take before the process is killed. This matches `docker stop`. */
export const SHUTDOWN_TIMEOUT_MS = 10_000;
/** How long output is still read after all known processes have exited. An unknown one may hold the pipe open. */
const DRAIN_MS = 500;

/** Describes how a process exited, as a phrase such as `exited with code 1`. */
export const describeExit = (code: number | null, signal: string | null): string =>
  code === null ? `exited on ${signal}` : `exited with code ${code}`;

/** Returns the exit of a process that ran. */
export const exitOf = (code: number | null, signal: string | null): Exit => ({
  wasSpawned: true,
  code,
  signal,
  description: describeExit(code, signal),
});

/** Returns the exit of a program that could not be executed. */
export const spawnFailure = (reason: string): Exit => ({
  wasSpawned: false,
  code: null,
  description: `cannot be run: ${reason}`,
});

/** A main process, which leads a process group of its own. */
export interface Spawned {
  /** Undefined if the program could not be executed. */
  readonly pid: number | undefined;
  /** Identifies the node's processes. Their descendants are included automatically. */
  readonly isMember: (entry: ProcessEntry) => boolean;
  readonly exited: Promise<Exit>;
  /** Resolves when all output has been read. */
  readonly drained: Promise<unknown>;
  /** Called when all processes are gone, just before that is reported. */
  readonly close: () => void | Promise<void>;
}

/** The public methods of `ProcessControl`, which a container provides remotely. */
export type Processes = Omit<ProcessControl, 'pids'>;

interface Running {
  readonly pid: number | undefined;
  readonly tree: ProcessTree;
  readonly stopSignal: NodeJS.Signals;
  /** Resolves when the exit has been reported. */
  readonly reported: Promise<void>;
}

/** The processes of one node. When the main process exits, the others are killed. */
export class ProcessControl {
  readonly #spawn: (command: Command) => Spawned | Promise<Spawned>;
  readonly #onExit: (exit: Exit) => void;
  /** The latest start. It is a promise so that a signal waits for a start in progress. */
  #running: Promise<Running | undefined> = Promise.resolve(undefined);
  #isShuttingDown = false;

  /** @param onExit called once per start, when all processes have exited and their output has been read */
  constructor(spawn: (command: Command) => Spawned | Promise<Spawned>, onExit: (exit: Exit) => void) {
    this.#spawn = spawn;
    this.#onExit = onExit;
  }

  /** Starts the main process and returns its ID. The previous one must have been reported as exited. */
  async start(command: Command): Promise<number | undefined> {
    const { stopSignal = 'SIGTERM' } = command;
    const starting = Promise.resolve(this.#spawn(command)).then((spawned): Running => {
      const tree = new ProcessTree(spawned.isMember);
      return { pid: spawned.pid, tree, stopSignal, reported: this.#watch(spawned, tree, stopSignal) };
    });
    this.#isShuttingDown = false;
    this.#running = starting.catch(() => undefined);
    return (await starting).pid;
  }

  /** Sends the stop signal to the main process's group, without waiting. */
  async shutDown(): Promise<void> {
    const running = await this.#running;
    if (running?.pid === undefined) return;
    // The members are recorded now, while they still descend from the main process.
    running.tree.members();
    this.#isShuttingDown = true;
    trySignal(-running.pid, running.stopSignal);
  }

  /** Kills all processes. Resolves when that has been reported, unless the main process cannot be killed. */
  async kill(): Promise<void> {
    await (await this.#running)?.tree.kill();
    await this.state();
  }

  /** Stops all processes, and returns whether there were any. */
  async pause(): Promise<boolean> {
    return (await this.#running)?.tree.pause() ?? false;
  }

  /** Continues all processes, and returns whether there were any. */
  async resume(): Promise<boolean> {
    return (await this.#running)?.tree.resume() ?? false;
  }

  /** Returns the IDs of the live processes. */
  async pids(): Promise<number[]> {
    return (await this.#running)?.tree.members().map(({ pid }) => pid) ?? [];
  }

  /** Returns the state of the processes. If they have exited, waits until that has been reported. */
  async state(): Promise<ProcessState> {
    const running = await this.#running;
    const state = running?.tree.state() ?? 'down';
    if (state === 'down') await running?.reported;
    return state;
  }

  async #watch(spawned: Spawned, tree: ProcessTree, stopSignal: NodeJS.Signals): Promise<void> {
    const exit = await spawned.exited;
    if (this.#isShuttingDown) {
      // A wrapper such as `setsid --wait` exits without passing the signal on.
      for (const { pid, group } of tree.members()) if (group !== spawned.pid) trySignal(pid, stopSignal);
      await tree.untilEmpty(SHUTDOWN_TIMEOUT_MS);
    }
    await tree.kill();
    const timer = new AbortController();
    await Promise.race([
      spawned.drained,
      sleep(DRAIN_MS, undefined, { signal: timer.signal }).catch(() => {}),
    ]);
    timer.abort();
    await spawned.close();
    // The IDs of the processes may now be reused.
    this.#running = Promise.resolve(undefined);
    this.#onExit(exit);
  }
}
