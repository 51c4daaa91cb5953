import type { SpawnOptions } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { anySignal } from '../../../base/timeout.js';
import type { Relays } from '../../network/proxy/relays.js';
import type { NodeLog } from '../../real/node-log.js';
import { type Exit, NodeProcess, type Reaper, timestampOutput } from '../../real/process-group.js';
import type { SupervisedNode } from '../../real/supervisor.js';

/** What a local node runs. */
export interface LocalProgram {
  /** Returns the command line and options for the next start. Piped output is timestamped and logged. */
  command(): SpawnOptions & { readonly argv: readonly string[] };
  /** The signal for a graceful shutdown. */
  readonly stopSignal: NodeJS.Signals;
  readonly startTimeoutMs: number;
  /**
   * Resolves when the process is ready. Rejects after `startTimeoutMs`, or when the signal is aborted.
   * @param listening resolves when all its ports accept connections
   */
  untilReady(pid: number | undefined, listening: Promise<void>, signal: AbortSignal): Promise<void>;
  /** Returns the error for a process that did not become ready. */
  startError(reason: string, exit: Exit, argv: readonly string[]): Error;
  /** Called after every exit. `isUnexpected` means that the process was ready and was not killed. */
  onExit(exit: Exit, isUnexpected: boolean): void;
}

interface LocalNodeOptions {
  readonly id: string;
  readonly program: LocalProgram;
  readonly log: NodeLog;
  readonly reaper: Reaper;
  readonly relays: Relays;
}

/** A node as a local process, which can be killed, paused, and restarted on the same data. */
export class LocalNode implements SupervisedNode {
  readonly id: string;
  /** Since when the node has had no process, by `performance.now()`. Undefined while it has one. */
  downSince: number | undefined = -Infinity;
  readonly #options: LocalNodeOptions;
  #process: NodeProcess | undefined;
  /** Aborted when a fault kills or pauses a process that is still starting. */
  #interrupted = new AbortController();
  #exited: Promise<void> = Promise.resolve();
  /** Resolves when the relays accept connections to the current process. */
  #listening: Promise<void> = Promise.resolve();

  constructor(options: LocalNodeOptions) {
    this.id = options.id;
    this.#options = options;
  }

  async start(signal?: AbortSignal): Promise<void> {
    if (this.#process) return;
    const { id, program, log, reaper, relays } = this.#options;
    const { argv, ...spawnOptions } = program.command();
    log.note('started');
    const process = (this.#process = new NodeProcess(argv, spawnOptions, log, reaper));
    timestampOutput(process.child, (line) => log.write(Buffer.from(line)));
    this.downSince = undefined;
    this.#listening = relays.call('up', id);
    // The error is reported to whoever awaits the promise.
    this.#listening.catch(() => {});
    const interrupted = (this.#interrupted = new AbortController());
    const exited = new AbortController();
    let isReady = false;
    this.#exited = process.exited.then((exit) => {
      this.#process = undefined;
      this.downSince = performance.now();
      exited.abort(new Error(`it ${exit.description}`));
      void relays.call('down', id);
      program.onExit(exit, isReady && !process.wasKilled);
    });
    try {
      await program.untilReady(
        process.child.pid,
        this.#listening,
        anySignal(signal, interrupted.signal, exited.signal),
      );
      isReady = true;
    } catch (error) {
      if (interrupted.signal.aborted) return;
      await this.kill();
      signal?.throwIfAborted();
      throw program.startError((error as Error).message, await process.exited, argv);
    }
  }

  async kill(): Promise<void> {
    this.#interrupted.abort();
    const disconnected = this.#options.relays.call('down', this.id);
    this.#process?.kill();
    await Promise.all([disconnected, this.#exited]);
  }

  async shutDown(): Promise<void> {
    this.#interrupted.abort();
    await this.#process?.shutDown(this.#options.program.stopSignal);
    await this.kill();
  }

  pause(): void {
    if (this.#process?.pause()) this.#interrupted.abort();
  }

  /** Resumes the process and waits until it is reachable, because it may have been paused during startup. */
  async resume(): Promise<void> {
    if (!this.#process?.resume()) return;
    await Promise.race([
      this.#listening,
      sleep(this.#options.program.startTimeoutMs, undefined, { ref: false }),
    ]);
  }
}
