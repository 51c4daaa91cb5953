import { type ChildProcess, fork } from 'node:child_process';
import type { Piscina } from 'piscina';
import { compiledFile } from '../../base/compiled-file.js';
import { startThreads } from '../../base/thread-pool.js';
import type { CandidateRunner, ReproduceTask, Reproduction } from './reproduce.js';
import { crashReport, type SeedReport, type SeedTask } from './run-seed.js';

export interface WorkerPoolOptions {
  /** Number of threads. */
  readonly workers: number;
  /** Milliseconds after which a seed counts as hanging and its thread is ended. */
  readonly timeoutMs: number;
  /** Maximum memory of a thread, in mebibytes; a thread that needs more is ended. */
  readonly memoryMb: number;
  /** Modules with further targets, workloads and faults, beside those that come with splitbrain. */
  readonly modules?: readonly string[];
  /** Compiled module that the threads run. It exports `default`, which runs seeds, and `reproduce`. */
  readonly worker?: URL;
}

type Pool = Piscina<SeedTask | ReproduceTask, SeedReport | Reproduction | undefined>;

/** Reason why a run was ended from outside. */
type Cause = 'time' | 'no threads';

/**
 * A pool of threads that run seeds. A thread that crashes, hangs or runs out of memory gives a report like any other
 * seed, and is replaced.
 */
export class WorkerPool implements CandidateRunner {
  readonly workers: number;
  readonly #options: WorkerPoolOptions;
  #pool: Pool;

  constructor(options: WorkerPoolOptions) {
    this.workers = options.workers;
    this.#options = options;
    this.#pool = newPool(options);
  }

  async run(task: SeedTask): Promise<SeedReport> {
    const began = performance.now();
    try {
      return (await this.#guarded((pool, signal) => pool.run(task, { signal }))) as SeedReport;
    } catch (error) {
      return crashReport(task, (error as Error).message, performance.now() - began);
    }
  }

  /** Runs `reproduce` on a thread. A candidate that hangs or crashes the thread counts as not showing the failure. */
  async reproduce(task: ReproduceTask): Promise<Reproduction | undefined> {
    try {
      const run = (pool: Pool, signal: AbortSignal) => pool.run(task, { signal, name: 'reproduce' });
      return (await this.#guarded(run)) as Reproduction | undefined;
    } catch {
      return undefined;
    }
  }

  /** Ends a run that takes too long, or that would wait for ever because no thread could start. */
  async #guarded<T>(run: (pool: Pool, signal: AbortSignal) => Promise<T>): Promise<T> {
    // A pool whose threads end while they start makes no new ones.
    if (this.#pool.threads.length === 0) {
      void this.#pool.destroy();
      this.#pool = newPool(this.#options);
    }
    const pool = this.#pool;
    const { timeoutMs, memoryMb } = this.#options;
    const guard = new AbortController();
    const end = (cause: Cause): void => guard.abort(cause);
    const timer = setTimeout(() => end('time'), timeoutMs);
    const look = (): void => void setImmediate(() => pool.threads.length === 0 && end('no threads'));
    pool.on('workerDestroy', look);
    try {
      return await run(pool, guard.signal);
    } catch (error) {
      const why = {
        time: `The run did not end within ${timeoutMs / 1000} s.`,
        'no threads': `No thread could start with ${memoryMb} MiB of memory: allow more (--max-memory).`,
        none: `The thread ended: ${(error as Error).message}`,
      };
      throw new Error(why[(guard.signal.reason as Cause | undefined) ?? 'none'], { cause: error });
    } finally {
      clearTimeout(timer);
      pool.off('workerDestroy', look);
    }
  }

  /** Ends all threads at once. */
  async close(): Promise<void> {
    await this.#pool.destroy();
  }
}

function newPool({ workers, memoryMb, modules = [], worker }: WorkerPoolOptions): Pool {
  const pool: Pool = startThreads({
    module: worker ?? new URL('../../cli/seed-worker.js', import.meta.url),
    count: workers,
    memoryMb,
    given: modules,
  });
  // A thread that dies between two seeds is replaced, which must not end the campaign. One that dies during a seed
  // rejects its run.
  pool.on('error', () => {});
  // Each run adds a listener while it lasts.
  pool.setMaxListeners(Infinity);
  return pool;
}

/** Returns whether the message of a crash says that a run took too long, or that its thread needed too much memory. */
export const isThreadEnd = (crash: string): boolean =>
  /^(?:The run did not end within|The thread ended:|No thread could start)/.test(crash);

/** A seed, and the settings with which a separate process runs it. */
export interface IsolatedSeed {
  readonly task: SeedTask;
  /** Folder of the campaign, in which runs on real clusters are kept. */
  readonly folder: string;
  readonly pool: Omit<WorkerPoolOptions, 'worker'> & {
    /** Address of the threads' compiled module; absent for the usual one. */
    readonly worker?: string;
  };
}

/** Messages of the process: first that it has started, then the seed's report. */
export type FromLoneSeed = 'ready' | SeedReport;

/**
 * Number of processes that a seed must end to count as the cause. One may have been killed from outside, but hardly two
 * that ran the same seed.
 */
const ENDS_TO_PROVE_IT = 2;

/**
 * Runs a seed in a separate process. If the process ends each time without a report, the seed is reported as a crash.
 * @param signal ends the process when it is aborted, after the process has removed its cluster
 * @throws Error if the process cannot be started, which is not the fault of the seed
 */
export async function runIsolated(seed: IsolatedSeed, signal?: AbortSignal): Promise<SeedReport> {
  const began = performance.now();
  const ends: string[] = [];
  while (ends.length < ENDS_TO_PROVE_IT) {
    const ended = await inOwnProcess(seed, signal);
    if (typeof ended !== 'string') return ended;
    ends.push(ended);
    if (signal?.aborted) break;
  }
  const how = [...new Set(ends)].join(' and ');
  const crash = `This seed crashes the process that runs it: ${ENDS_TO_PROVE_IT} separate processes ended ${how}.`;
  return crashReport(seed.task, crash, performance.now() - began);
}

/** Returns the seed's report or, if the process ended without one, the way in which it ended, such as `by SIGSEGV`. */
function inOwnProcess(seed: IsolatedSeed, signal?: AbortSignal): Promise<SeedReport | string> {
  return new Promise((resolve, reject) => {
    const child: ChildProcess = fork(compiledFile(new URL('../../cli/isolated-seed.js', import.meta.url)), {
      execArgv: [],
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    let isReady = false;
    let report: SeedReport | undefined;
    const callOff = (): void => {
      if (child.connected) child.disconnect();
    };
    signal?.addEventListener('abort', callOff, { once: true });
    child.on('error', reject);
    child.on('message', (said: FromLoneSeed) => {
      if (said !== 'ready') report = said;
      else {
        isReady = true;
        child.send(seed);
      }
    });
    child.on('exit', (code, by) => {
      signal?.removeEventListener('abort', callOff);
      const how = by === null ? `with exit code ${code}` : `by ${by}`;
      if (report) resolve(report);
      else if (isReady || signal?.aborted) resolve(how);
      else reject(new Error(`The process for seed ${seed.task.number} did not start: it ended ${how}.`));
    });
  });
}
