import type { Piscina } from 'piscina';
import { startThreads } from '../../base/thread-pool.js';
import type { ReproduceTask, Reproduction } from './reproduce.js';
import { crashed } from './run-seed.js';
import type { SeedReport, SeedTask } from './seed-task.js';
import type { CandidateRunner } from './shrink.js';

export interface SeedPoolOptions {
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
export class SeedPool implements CandidateRunner {
  readonly workers: number;
  readonly #options: SeedPoolOptions;
  #pool: Pool;

  constructor(options: SeedPoolOptions) {
    this.workers = options.workers;
    this.#options = options;
    this.#pool = newPool(options);
  }

  async run(task: SeedTask): Promise<SeedReport> {
    const began = performance.now();
    try {
      return (await this.#guarded((pool, signal) => pool.run(task, { signal }))) as SeedReport;
    } catch (error) {
      return crashed(task, (error as Error).message, performance.now() - began);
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

function newPool({ workers, memoryMb, modules = [], worker }: SeedPoolOptions): Pool {
  const pool: Pool = startThreads({
    module: worker ?? new URL('worker.js', import.meta.url),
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
