import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import {
  type CheckOptions,
  type CheckResult,
  DEFAULT_MEMORY_MB,
  DEFAULT_TIMEOUT_MS,
  partitionsOf,
  verdictOf,
} from './check.js';
import type { SearchedPartition } from './partition.js';
import type { Model } from './model.js';
import type { TimedOperation } from './operation.js';
import { type Turn, Turns } from './turns.js';

/** The location of a model. Workers load it from there, because functions cannot be sent to them. */
export interface ModelReference {
  /** URL of a module. Default: `porcupine-ts` itself. */
  readonly module?: string | URL;
  /** Name of the module's export: a model, or a function that makes one. */
  readonly name: string;
  /** Arguments of the function; anything that can be cloned. Without them, the export is the model itself. */
  readonly arguments?: readonly unknown[];
}

export interface ParallelOptions extends Omit<CheckOptions, 'maxConfigurations'> {
  /** Number of threads. Default: as many as the machine can run at the same time. */
  readonly workers?: number;
  /** Stops the check: the promise is rejected with the signal's reason. */
  readonly signal?: AbortSignal;
}

/** The data with which a worker starts. */
export interface WorkerStart {
  readonly reference: Required<Pick<ModelReference, 'module' | 'name'>> & ModelReference;
  readonly maxBytes: number;
  /** Time limit, in milliseconds since the epoch. */
  readonly until: number;
}

/** A worker's answer: a result with positions instead of operations. */
export interface Found {
  readonly verdict: boolean | 'unknown';
  readonly method: string;
  readonly linearization: readonly number[];
  readonly stuckAt: number;
  readonly conflict?: readonly number[];
  readonly configurations: number;
  readonly isPaused?: true;
}

/** A search that is sent to a worker. */
export interface Search {
  readonly operations: readonly TimedOperation<unknown, unknown>[];
  readonly maxConfigurations: number;
}

/**
 * Maximum number of operations that are first searched in this thread. Longer histories are searched in other threads
 * at once; these take about 50 ms to start.
 */
const MAX_OPERATIONS_HERE = 20_000;

/**
 * Decides like `checkOperations`, but searches several partitions at the same time, each in its own thread. Partitions
 * that need no search, or only a short one, are decided in this thread, because that takes less time than starting
 * another.
 *
 * @throws Error when the module has no such model, or when the model throws
 */
export async function checkInParallel<Input, Output>(
  reference: ModelReference,
  operations: readonly TimedOperation<Input, Output>[],
  {
    timeoutMs = DEFAULT_TIMEOUT_MS,
    maxMemoryMb = DEFAULT_MEMORY_MB,
    workers = availableParallelism(),
    signal,
  }: ParallelOptions = {},
): Promise<CheckResult<Input, Output>> {
  signal?.throwIfAborted();
  const module = String(reference.module ?? new URL('index.js', import.meta.url));
  const start: WorkerStart = {
    reference: { ...reference, module },
    maxBytes: maxMemoryMb * 2 ** 20,
    until: Date.now() + timeoutMs,
  };
  const model = await loadModel<Input, Output>(start.reference);
  const parts = partitionsOf(model, operations);
  const turns = new Turns(model, parts);
  if (turns.operations <= MAX_OPERATIONS_HERE) {
    turns.searchOnce(model, { maxBytes: start.maxBytes, isOver: () => Date.now() > start.until });
  }
  const count = Math.min(Math.max(1, workers), turns.waiting);
  const threads = Array.from({ length: count }, () => new Thread(start));
  try {
    await searchInThreads(threads, turns, signal);
  } finally {
    await Promise.all(threads.map((thread) => thread.end()));
  }
  const partitions = turns.results(parts);
  return { verdict: verdictOf(partitions), partitions };
}

/** Searches the waiting partitions in threads. Ends when none is left, or at the first one that is not linearizable. */
function searchInThreads<Input, Output>(
  threads: readonly Thread[],
  turns: Turns<unknown, Input, Output>,
  signal: AbortSignal | undefined,
): Promise<void> {
  return new Promise((resolve, reject) => {
    // The signal may have been aborted while this thread was searching.
    signal?.throwIfAborted();
    const searches = threads.map(async (thread) => {
      for (let turn = turns.next(); turn; turn = turns.next()) turns.found(turn, await thread.search(turn));
      if (turns.isIllegal) resolve();
    });
    Promise.all(searches).then(() => resolve(), reject);
    signal?.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
  });
}

/**
 * Imports a model.
 * @throws Error when the module exports no model of that name
 */
export async function loadModel<Input, Output>({
  module,
  name,
  arguments: given,
}: WorkerStart['reference']): Promise<Model<unknown, Input, Output>> {
  const exported = (await import(String(module))) as Readonly<Record<string, unknown>>;
  const found = exported[name];
  const model =
    given && typeof found === 'function'
      ? (found as (...of: readonly unknown[]) => unknown)(...given)
      : found;
  if (typeof model === 'object' && model !== null && 'init' in model && 'step' in model) {
    return model as Model<unknown, Input, Output>;
  }
  throw new Error(
    `${String(module)} exports no model "${name}"${given ? ' that can be made with arguments' : ''}. It exports ${Object.keys(exported).join(', ')}. A function that makes a model needs \`arguments\`, if only an empty list.`,
  );
}

/** A worker that searches one partition after the other. */
class Thread {
  readonly #worker: Worker;

  constructor(start: WorkerStart) {
    this.#worker = new Worker(new URL('worker.js', import.meta.url), { workerData: start });
  }

  search<Input, Output>({
    partition,
    operations,
    maxConfigurations,
  }: Turn<Input, Output>): Promise<SearchedPartition<Input, Output>> {
    const at = (position: number) => operations[position] as TimedOperation<Input, Output>;
    return new Promise((resolve, reject) => {
      this.#worker.removeAllListeners();
      this.#worker.once('error', reject);
      this.#worker.once('exit', (code) => {
        reject(new Error(`The worker that searched partition "${partition}" ended with code ${code}.`));
      });
      this.#worker.once('message', ({ linearization, stuckAt, conflict, ...found }: Found) => {
        resolve({
          partition,
          ...found,
          operations,
          linearization: linearization.map(at),
          ...(conflict && { conflict: conflict.map(at) }),
          ...(stuckAt >= 0 && { stuckAt: at(stuckAt) }),
        });
      });
      this.#worker.postMessage({ operations, maxConfigurations } satisfies Search);
    });
  }

  async end(): Promise<void> {
    this.#worker.removeAllListeners();
    await this.#worker.terminate();
  }
}
