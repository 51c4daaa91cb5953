import { type ChildProcess, spawn } from 'node:child_process';
import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ServerContext, type ServerDefinition, toArgv } from '../../api/server.js';
import { logNote } from '../log-note.js';
import { logTail } from '../log-tail.js';
import type { LocalNode, Place } from '../processes/local-cluster.js';
import { ReplicaStartError } from '../processes/replica-process.js';
import { groupEnded, signalGroup } from '../signal-group.js';

/** Default for the maximum milliseconds until a node is ready. */
export const START_TIMEOUT_MS = 30_000;

/** Milliseconds between two checks whether a node is ready. */
const POLL_MS = 50;

/** Returns a word, quoted if its limits would be unclear otherwise. */
const quoted = (word: string): string => (/^[^\s"']+$/.test(word) ? word : JSON.stringify(word));

/** Returns advice for a program that cannot be run; empty if there is none. */
function adviceFor(program: string): string {
  const words = program.split(/\s+/).filter(Boolean);
  if (words.length < 2) return '';
  return ` (Program and arguments are words of their own: [${words.map((word) => `'${word}'`).join(', ')}, …])`;
}

/** A server in any language as a local process, with all of its child processes. */
export class ServerProcess implements LocalNode {
  readonly #place: Place;
  readonly #tell: () => ServerContext;
  readonly #definition: ServerDefinition;
  readonly #cwd: string;
  #child: ChildProcess | undefined;
  #exit: Promise<void> = Promise.resolve();
  /** Settles when others can reach the present process. */
  #connected: Promise<void> = Promise.resolve();
  #interrupted = new AbortController();
  #killed = false;
  /** True if the server has become ready since it was started. */
  #served = false;
  #goneSince: number | undefined = -Infinity;

  /** @param tell returns the node's description, which may have changed when it is started again */
  constructor(place: Place, tell: () => ServerContext, definition: ServerDefinition, cwd: string) {
    this.#place = place;
    this.#tell = tell;
    this.#definition = definition;
    this.#cwd = cwd;
    mkdirSync(dirname(place.logFile), { recursive: true });
  }

  /** Time since which the node has had no process, by `performance.now()`; undefined while it has one. */
  get goneSince(): number | undefined {
    return this.#goneSince;
  }

  async start(signal?: AbortSignal): Promise<void> {
    if (this.#child) return;
    const told = this.#tell();
    mkdirSync(told.dir, { recursive: true });
    const words = toArgv(this.#definition.command(told));
    const interrupted = (this.#interrupted = new AbortController());
    const ended = this.#spawn(words, this.#definition.env?.(told) ?? {});
    this.#connected = this.#place.connect();
    // Only callers that wait for the promise need its error.
    this.#connected.catch(() => {});
    const { startTimeoutMs = START_TIMEOUT_MS, ready } = this.#definition;
    const over = AbortSignal.any([interrupted.signal, ...(signal ? [signal] : [])]);
    const isReady = async (): Promise<undefined> => {
      await this.#connected;
      while (ready && !over.aborted && this.#child && !(await ready(told))) await sleep(POLL_MS);
      return undefined;
    };
    const patience = new AbortController();
    const why = await Promise.race([
      isReady().catch((error: unknown) => (error as Error).message),
      ended,
      sleep(startTimeoutMs, `it did not serve within ${startTimeoutMs} ms`, { signal: patience.signal }),
      new Promise<undefined>((resolve) => over.addEventListener('abort', () => resolve(undefined))),
    ]).finally(() => patience.abort());
    if (interrupted.signal.aborted) return;
    if (why === undefined && !signal?.aborted) {
      this.#served = true;
      return;
    }
    await this.kill();
    signal?.throwIfAborted();
    throw new ReplicaStartError(
      `Node ${this.#place.id} did not start: ${why}.\nThe command, in ${this.#cwd}: ${words.map(quoted).join(' ')}\n${logTail(this.#place.logFile)}`,
      undefined,
    );
  }

  async kill(): Promise<void> {
    this.#interrupted.abort();
    this.#killed = true;
    const disconnected = this.#place.disconnect();
    this.#signal('SIGKILL');
    await Promise.all([disconnected, this.#exit]);
  }

  async shutDown(): Promise<void> {
    this.#interrupted.abort();
    this.#killed = true;
    const pid = this.#child?.pid;
    const { stopSignal = 'SIGTERM' } = this.#definition;
    if (pid !== undefined && this.#signal(stopSignal)) await groupEnded(pid);
    await this.kill();
  }

  pause(): void {
    if (!this.#signal('SIGSTOP')) return;
    this.#interrupted.abort();
    this.note('paused');
  }

  async resume(): Promise<void> {
    if (!this.#signal('SIGCONT')) return;
    this.note('resumed');
    const { startTimeoutMs = START_TIMEOUT_MS } = this.#definition;
    await Promise.race([this.#connected, sleep(startTimeoutMs, undefined, { ref: false })]);
  }

  note(what: string): void {
    appendFileSync(this.#place.logFile, logNote(what, this.#place.nowMs()));
  }

  /** Sends a signal to the server and its child processes. Returns false if it does not run. */
  #signal(signal: NodeJS.Signals): boolean {
    return signalGroup(this.#child?.pid, signal);
  }

  /** Starts the process. Resolves when it has ended, with a clause that says how. */
  #spawn(
    [program = '', ...words]: readonly string[],
    env: Readonly<Record<string, string | number>>,
  ): Promise<string> {
    const { reaper, logFile, disconnect, onCrash } = this.#place;
    this.note('started');
    const beganAt = performance.now();
    this.#killed = false;
    this.#served = false;
    this.#goneSince = undefined;
    const child = spawn(program, words, {
      cwd: this.#cwd,
      env: {
        ...process.env,
        // Without this, Python would buffer its output and write log lines late.
        PYTHONUNBUFFERED: '1',
        ...Object.fromEntries(Object.entries(env).map(([name, value]) => [name, String(value)])),
      },
      stdio: ['ignore', 'pipe', 'pipe'],
      // The server leads a process group, so that signals reach its child processes too.
      detached: true,
    });
    this.#child = child;
    const { pid } = child;
    if (pid !== undefined) reaper.guard(-pid);
    for (const input of [child.stdout, child.stderr]) {
      createInterface({ input }).on('line', (line) =>
        appendFileSync(logFile, `${(performance.now() - beganAt).toFixed(3)} ${line}\n`),
      );
    }
    const ended = new Promise<string>((resolve) => {
      child.once('error', (error) => resolve(`it cannot be run: ${error.message}${adviceFor(program)}`));
      child.once('exit', (code, signal) =>
        resolve(signal ? `it ended by ${signal}` : `it ended with exit code ${code}`),
      );
    });
    this.#exit = ended.then((how) => {
      // The server may have left child processes behind.
      this.#signal('SIGKILL');
      this.#child = undefined;
      this.#goneSince = performance.now();
      void disconnect();
      if (pid !== undefined) reaper.release(-pid);
      this.note(how.replace('it ', ''));
      if (!this.#killed && this.#served) onCrash(how);
    });
    return ended;
  }
}
