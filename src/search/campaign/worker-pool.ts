// Runs the code under test where it cannot take the campaign down with it: on worker threads with time and memory
// limits or, for a seed that may have crashed a whole process, in a child process.

import { fork } from 'node:child_process';
import type { Piscina } from 'piscina';
import { compiledFile } from '../../base/compiled-file.js';
import { startThreads } from '../../base/thread-pool.js';
import type { CandidateRunner, ReproduceTask, Reproduction } from './reproduce.js';
import { crashReport, type SeedReport, type SeedRunner, type SeedTask } from './run-seed.js';

/** The options of a `WorkerPool`. */
export interface WorkerPoolOptions {
  /** The URL of the module that the threads load. It exports `runSeed` and `reproduce`. */
  readonly worker: string;
  /** The number of threads. */
  readonly workers: number;
  /** The time after which a task counts as hung and its thread is terminated, in milliseconds. */
  readonly timeoutMs: number;
  /** The memory limit of a thread, in mebibytes. */
  readonly memoryMb: number;
  /** The user's modules, which each thread loads into its catalog. */
  readonly modules?: readonly string[];
}

/** A pool of worker threads, which start with the first task. A thread that fails is replaced. */
export class WorkerPool implements SeedRunner, CandidateRunner {
  readonly workers: number;
  readonly #options: WorkerPoolOptions;
  #pool: Piscina | undefined;

  constructor(options: WorkerPoolOptions) {
    this.workers = options.workers;
    this.#options = options;
  }

  /** Runs a seed. If its thread fails, the seed is reported as a crash. */
  async run(task: SeedTask): Promise<SeedReport> {
    const startedAt = performance.now();
    return this.call<SeedReport>('runSeed', task).catch((error: Error) => ({
      ...crashReport(task, error.message, performance.now() - startedAt),
      workerFailed: true,
    }));
  }

  /** Runs a candidate plan. If its thread fails, the failure counts as not reproduced. */
  reproduce(task: ReproduceTask): Promise<Reproduction | undefined> {
    return this.call<Reproduction | undefined>('reproduce', task).catch(() => undefined);
  }

  /**
   * Calls an exported function of the worker module on a thread.
   * @throws Error if the function throws, or the thread hangs, runs out of memory, exits or cannot start
   */
  async call<Result>(name: string, task: unknown): Promise<Result> {
    const { timeoutMs, memoryMb } = this.#options;
    const pool = this.#livePool();
    const guard = new AbortController();
    const timer = setTimeout(() => guard.abort(`The run timed out after ${timeoutMs / 1000} s.`), timeoutMs);
    // Without any threads, the task would wait forever.
    const checkThreads = (): void => {
      if (pool.threads.length > 0) return;
      guard.abort(`No worker thread could start with ${memoryMb} MiB of memory. Increase --max-memory.`);
    };
    const onThreadExit = (): void => void setImmediate(checkThreads);
    pool.on('workerDestroy', onThreadExit);
    try {
      return (await pool.run({ name, task }, { signal: guard.signal, name: 'call' })) as Result;
    } catch (error) {
      const reason = guard.signal.reason as string | undefined;
      throw new Error(reason ?? `The worker thread failed: ${(error as Error).message}`, { cause: error });
    } finally {
      clearTimeout(timer);
      pool.off('workerDestroy', onThreadExit);
    }
  }

  /** Terminates all threads. */
  async close(): Promise<void> {
    await this.#pool?.destroy();
  }

  #livePool(): Piscina {
    if (this.#pool?.threads.length) return this.#pool;
    // Piscina does not replace threads that exit while they are starting.
    void this.#pool?.destroy();
    const { worker, workers, memoryMb, modules = [] } = this.#options;
    this.#pool = startThreads({ module: new URL(worker), count: workers, memoryMb, given: modules });
    // A thread that dies while it is idle is replaced. One that dies during a task rejects that task.
    this.#pool.on('error', () => {});
    // Every pending task adds a listener.
    this.#pool.setMaxListeners(Infinity);
    return this.#pool;
  }
}

/** The request to a child process that runs one seed. The child sends `ready`, receives this, and sends the report. */
export interface IsolatedSeed {
  readonly task: SeedTask;
  /** The campaign's directory, in which runs on real clusters are saved. */
  readonly folder: string;
  readonly pool: WorkerPoolOptions;
}

/** The number of processes that a seed must crash to be blamed. A single one may have been killed from outside. */
const CRASHES_TO_BLAME = 2;

/**
 * Runs a seed in a child process. If the process exits without a report each time, the seed is reported as a crash.
 * @param signal stops the process, which first tears down its cluster
 * @throws Error if the process cannot start
 */
export async function runIsolated(
  program: URL,
  seed: IsolatedSeed,
  signal?: AbortSignal,
): Promise<SeedReport> {
  const startedAt = performance.now();
  const exits: string[] = [];
  do {
    const result = await runChild(program, seed, signal);
    if (typeof result !== 'string') return result;
    exits.push(result);
  } while (exits.length < CRASHES_TO_BLAME && !signal?.aborted);
  const causes = [...new Set(exits)].join(' and ');
  const crash = `This seed crashes the process that runs it: ${CRASHES_TO_BLAME} separate processes exited with ${causes}.`;
  return crashReport(seed.task, crash, performance.now() - startedAt);
}

/** Returns the seed's report or, if the process exited without one, the signal or exit code. */
function runChild(program: URL, seed: IsolatedSeed, signal?: AbortSignal): Promise<SeedReport | string> {
  return new Promise((resolve, reject) => {
    const child = fork(compiledFile(program), { execArgv: [], stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });
    let isReady = false;
    let report: SeedReport | undefined;
    const cancel = (): void => {
      if (child.connected) child.disconnect();
    };
    signal?.addEventListener('abort', cancel, { once: true });
    child.on('error', reject);
    child.on('message', (message: 'ready' | SeedReport) => {
      isReady = true;
      if (message === 'ready') child.send(seed);
      else report = message;
    });
    child.on('exit', (code, exitSignal) => {
      signal?.removeEventListener('abort', cancel);
      const cause = exitSignal ?? `code ${code}`;
      if (isReady || signal?.aborted) resolve(report ?? cause);
      else
        reject(
          new Error(`The process for seed ${seed.task.number} failed to start: it exited with ${cause}.`),
        );
    });
  });
}
