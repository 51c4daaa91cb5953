import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import type { Piscina } from 'piscina';
import { compiledFile } from './compiled-file.js';

/**
 * Memory for new objects in a thread, in mebibytes. Most runs fit into it, so that their objects are never copied. It comes on
 * top of a limit, and is at most a quarter of that.
 */
const YOUNG_MB = 192;

/** A pool of threads, and the module that they run. */
export interface Threads {
  /** Module that the threads run: its export `default`, and `reproduce` if it has one. */
  readonly module: URL;
  /** Number of threads. All of them start at once. */
  readonly count: number;
  /** Maximum memory of a thread, in mebibytes; without a limit if absent. */
  readonly memoryMb?: number;
  /** Data that a thread finds in `workerData.given`. */
  readonly given?: unknown;
}

/** Starts a pool of threads that run a module's functions. */
export function startThreads<Task, Answer>(threads: Threads): Piscina<Task, Answer> {
  const { module, count, memoryMb, given } = threads;
  // It is loaded only now, so that the help of commands comes at once.
  const { Piscina: Pool } = createRequire(import.meta.url)('piscina') as typeof import('piscina');
  return new Pool({
    filename: compiledFile(new URL('thread.cjs', import.meta.url)),
    workerData: { module: pathToFileURL(compiledFile(module)).href, given },
    minThreads: count,
    maxThreads: count,
    resourceLimits: {
      maxYoungGenerationSizeMb: Math.min(YOUNG_MB, (memoryMb ?? Infinity) / 4),
      ...(memoryMb !== undefined && { maxOldGenerationSizeMb: memoryMb }),
    },
  });
}
