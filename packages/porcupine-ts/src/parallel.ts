// Searches the partitions of a history in worker threads.

import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import {
  type CheckOptions,
  type CheckResult,
  DEFAULT_MEMORY_MB,
  DEFAULT_TIMEOUT_MS,
  Scheduler,
  type Turn,
} from './check.js';
import { pick } from './core/arrays.js';
import type { Model, Operations } from './core/model.js';
import type { SearchedPartition } from './partition.js';

/** Where workers load a model from, since functions cannot be sent to them. */
export interface ModelReference {
  /** URL of a module. Default: `porcupine-ts` itself. */
  readonly module?: string | URL;
  /** Name of the export: a model, or a function that returns one. */
  readonly name: string;
  /** Arguments of the function, which must be cloneable. Without them, the export is the model itself. */
  readonly arguments?: readonly unknown[];
}

/** Options for `checkInParallel`. */
export interface ParallelOptions extends Omit<CheckOptions, 'maxConfigurations'> {
  /** Number of threads. Default: `os.availableParallelism()`. */
  readonly workers?: number;
  /** Aborts the check, rejecting the promise with the signal's reason. */
  readonly signal?: AbortSignal;
}

/** The `workerData` of a worker. */
export interface WorkerData {
  readonly reference: ModelReference;
  readonly maxBytes: number;
  /** Deadline in milliseconds since the epoch. */
  readonly deadline: number;
}

/** Maximum number of operations that get a first turn in the calling thread. A worker takes about 50 ms to start. */
const MAX_LOCAL_OPERATIONS = 20_000;

/** The response of a worker, with indexes instead of operations. */
export interface WorkerResult extends Omit<
  SearchedPartition<never, never>,
  'operations' | 'linearization' | 'conflict' | 'stuckAt'
> {
  readonly linearization: readonly number[];
  readonly conflict: readonly number[] | undefined;
  /** -1 if there is none. */
  readonly stuckAt: number;
}

/**
 * Like `checkOperations`, but searches several partitions concurrently in worker threads. Partitions that need no
 * search, or only a short one, are decided in the calling thread.
 * @throws Error if the module does not export the model, or if the model throws
 */
export async function checkInParallel<Input, Output>(
  reference: ModelReference,
  operations: Operations<Input, Output>,
  options: ParallelOptions = {},
): Promise<CheckResult<Input, Output>> {
  const {
    timeoutMs = DEFAULT_TIMEOUT_MS,
    maxMemoryMb = DEFAULT_MEMORY_MB,
    workers = availableParallelism(),
    signal,
  } = options;
  signal?.throwIfAborted();
  const module = String(reference.module ?? new URL('index.js', import.meta.url));
  const workerData: WorkerData = {
    reference: { ...reference, module },
    maxBytes: maxMemoryMb * 2 ** 20,
    deadline: Date.now() + timeoutMs,
  };
  const scheduler = new Scheduler(await loadModel<Input, Output>(workerData.reference), operations);
  if (scheduler.queue.reduce((sum, turn) => sum + turn.operations.length, 0) <= MAX_LOCAL_OPERATIONS) {
    scheduler.searchOnce({
      maxBytes: workerData.maxBytes,
      shouldStop: () => Date.now() > workerData.deadline,
    });
  }
  const length = scheduler.isIllegal ? 0 : Math.min(Math.max(1, workers), scheduler.queue.length);
  const threads = Array.from(
    { length },
    () => new Worker(new URL('worker.js', import.meta.url), { workerData }),
  );
  try {
    await new Promise<void>((resolve, reject) => {
      // The signal may have been aborted while this thread was searching.
      signal?.throwIfAborted();
      const searches = threads.map(async (thread) => {
        for (let turn = scheduler.next(); turn; turn = scheduler.next())
          scheduler.record(turn, await searchIn(thread, turn));
        if (scheduler.isIllegal) resolve();
      });
      Promise.all(searches).then(() => resolve(), reject);
      signal?.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
    });
  } finally {
    await Promise.all(threads.map((thread) => thread.removeAllListeners().terminate()));
  }
  return scheduler.result();
}

/**
 * Imports a model.
 * @throws Error if the module exports no model of that name
 */
export async function loadModel<Input, Output>(
  reference: ModelReference,
): Promise<Model<unknown, Input, Output>> {
  const { module, name, arguments: args } = reference;
  const exported = (await import(String(module))) as Readonly<Record<string, unknown>>;
  const found = exported[name];
  const model =
    args && typeof found === 'function' ? (found as (...of: readonly unknown[]) => unknown)(...args) : found;
  if (typeof model === 'object' && model !== null && 'init' in model && 'step' in model) {
    return model as Model<unknown, Input, Output>;
  }
  throw new Error(
    `${String(module)} exports no model "${name}"${args ? ' that takes arguments' : ''}. Available exports: ${Object.keys(exported).join(', ')}. A function that returns a model needs \`arguments\`, even if the list is empty.`,
  );
}

function searchIn<Input, Output>(
  thread: Worker,
  turn: Turn<Input, Output>,
): Promise<SearchedPartition<Input, Output>> {
  const { partition, operations } = turn;
  return new Promise((resolve, reject) => {
    thread.removeAllListeners();
    thread.once('error', reject);
    thread.once('exit', (code) =>
      reject(new Error(`The worker for partition "${partition}" exited with code ${code}.`)),
    );
    thread.once('message', ({ linearization, stuckAt, conflict, ...result }: WorkerResult) => {
      resolve({
        ...result,
        operations,
        linearization: pick(operations, linearization),
        ...(conflict && { conflict: pick(operations, conflict) }),
        ...(stuckAt >= 0 && { stuckAt: operations[stuckAt] }),
      });
    });
    thread.postMessage(turn);
  });
}
