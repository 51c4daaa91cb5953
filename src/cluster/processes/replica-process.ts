import { appendFileSync, closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { Address } from '../../base/address.js';
import { logNote } from '../log-note.js';
import { logTail } from '../log-tail.js';
import { crashReason, serverExit } from '../replica/server-exit.js';
import { SHUT_DOWN_WITHIN_MS } from '../signal-group.js';
import { awaitServer } from '../tcp/await-server.js';
import { DATA, type LocalNode, type Place } from './local-cluster.js';
import { MachineFailedError } from './machine-failed-error.js';

/** Maximum milliseconds for a replica to load its module and recover, on a busy machine. */
const READY_TIMEOUT_MS = 20_000;

/** An error for a server that did not become ready. */
export class ReplicaStartError extends Error {
  override readonly name = 'ReplicaStartError';
  /** Exit code of the server; undefined if it did not end by itself. */
  readonly exitCode: number | undefined;

  constructor(message: string, exitCode: number | undefined) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** Options of a replica server as a local process. */
export interface ReplicaProcessOptions extends Place {
  readonly address: Address;
  /** Configuration of the server as JSON, without `dataDir` and `supervised`. */
  readonly config: object;
  /** Path of the compiled server. */
  readonly server: string;
}

type ServerProcess = ReturnType<typeof spawnServer>;

function spawnServer(server: string, configFile: string, logFile: string) {
  // The node writes its log directly to the file, so that a busy controller does not delay it. Execa accepts any open
  // file, but its types allow only the first few.
  const log = openSync(logFile, 'a') as 3;
  try {
    return execa(process.execPath, [server, configFile], {
      stdin: 'pipe',
      stdout: log,
      stderr: log,
      buffer: false,
      reject: false,
      // This ends the server when this process exits. If this process is killed, the server's standard input closes,
      // which ends it too.
      cleanup: true,
      killSignal: 'SIGKILL',
      forceKillAfterDelay: false,
      env: { NODE_OPTIONS: '' },
    });
  } finally {
    closeSync(log);
  }
}

/** A replica server as a local process. It can be killed, paused, and restarted on the same data. */
export class ReplicaProcess implements LocalNode {
  readonly #options: ReplicaProcessOptions;
  readonly #configFile: string;
  #process: ServerProcess | undefined;
  /** Aborted when a fault kills or pauses a process that is still starting, so that nobody waits for its answer. */
  #interrupted = new AbortController();
  /** Settles when the present process has ended. */
  #exit: Promise<void> = Promise.resolve();
  /** Settles when others can reach the present process. */
  #connected: Promise<void> = Promise.resolve();

  constructor(options: ReplicaProcessOptions) {
    this.#options = options;
    const { dir, logFile, config } = options;
    mkdirSync(dir, { recursive: true });
    mkdirSync(dirname(logFile), { recursive: true });
    this.#configFile = join(dir, 'config.json');
    writeFileSync(
      this.#configFile,
      JSON.stringify({ ...config, dataDir: DATA, supervised: true }, null, 2) + '\n',
    );
  }

  get running(): boolean {
    return this.#process !== undefined;
  }

  /**
   * Starts the server unless it runs. Resolves when it answers, or was killed or paused before. Rejects with a
   * ReplicaStartError or a MachineFailedError that has the end of the log; the process is gone then.
   */
  async start(signal?: AbortSignal): Promise<void> {
    if (this.#process) return;
    const { id, address } = this.#options;
    const subprocess = this.#spawn();
    const interrupted = new AbortController();
    this.#interrupted = interrupted;
    const ended = new AbortController();
    let exitCode: number | undefined;
    subprocess.once('exit', (code) => {
      exitCode = code ?? undefined;
      ended.abort();
    });
    try {
      await awaitServer(address, {
        accept: ({ pong, pid }) => pong === id && pid === subprocess.pid,
        timeoutMs: READY_TIMEOUT_MS,
        signal: AbortSignal.any([ended.signal, interrupted.signal, ...(signal ? [signal] : [])]),
      });
      await this.#connected;
    } catch (error) {
      if (interrupted.signal.aborted) return;
      const byItself = ended.signal.aborted;
      await this.kill();
      signal?.throwIfAborted();
      if (exitCode === serverExit.machine) throw new MachineFailedError(id, this.#tail());
      const why = byItself ? `it ended with exit code ${exitCode ?? 'unknown'}` : (error as Error).message;
      throw new ReplicaStartError(`Node ${id} did not start: ${why}.\n${this.#tail()}`, exitCode);
    }
  }

  /** Ends the process with kill -9, even while it is paused. Resolves when it is gone. */
  async kill(): Promise<void> {
    this.#interrupted.abort();
    const disconnected = this.#options.disconnect();
    this.#process?.kill('SIGKILL');
    await Promise.all([disconnected, this.#exit]);
  }

  /** Tells the process to end, and kills it if it does not. Resolves when it is gone. */
  async shutDown(): Promise<void> {
    this.#interrupted.abort();
    this.#process?.kill('SIGTERM');
    await Promise.race([this.#exit, sleep(SHUT_DOWN_WITHIN_MS, undefined, { ref: false })]);
    await this.kill();
  }

  /** Stops the process without ending it. Does nothing if it does not run. */
  pause(): void {
    if (!this.#process?.kill('SIGSTOP')) return;
    this.#interrupted.abort();
    this.note('paused');
  }

  async resume(): Promise<void> {
    if (!this.#process?.kill('SIGCONT')) return;
    this.note('resumed');
    await Promise.race([this.#connected, sleep(READY_TIMEOUT_MS, undefined, { ref: false })]);
  }

  #spawn(): ServerProcess {
    const { server, logFile, reaper } = this.#options;
    this.note('started');
    const subprocess = spawnServer(server, this.#configFile, logFile);
    const { pid } = subprocess;
    if (pid !== undefined) reaper.guard(pid);
    this.#process = subprocess;
    this.#connected = this.#options.connect();
    // Only callers that wait for the promise need its error.
    this.#connected.catch(() => {});
    this.#exit = subprocess.then(({ exitCode, signal }) => {
      this.#process = undefined;
      void this.#options.disconnect();
      if (pid !== undefined) reaper.release(pid);
      this.note(signal === undefined ? `ended with exit code ${exitCode}` : `ended by ${signal}`);
      if (exitCode === serverExit.crash) this.#options.onCrash(crashReason(this.#tail()));
      if (exitCode === serverExit.machine) {
        this.#options.onMachineError(new MachineFailedError(this.#options.id, this.#tail()));
      }
    });
    return subprocess;
  }

  /**
   * Writes a line of the controller into the node's log, which shows at what time of the run the node's lines were
   * written.
   */
  note(what: string): void {
    appendFileSync(this.#options.logFile, logNote(what, this.#options.nowMs()));
  }

  #tail(): string {
    return logTail(this.#options.logFile);
  }
}
