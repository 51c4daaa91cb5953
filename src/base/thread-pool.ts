import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import type { Piscina } from 'piscina';
import { compiledFile } from './compiled-file.js';

/**
 * Size of a thread's young generation in MiB. Most runs fit in it, so their objects are never copied. It is in
 * addition to the memory limit, and at most a quarter of it.
 */
const YOUNG_MB = 192;

/** Options for `startThreads`. */
export interface ThreadPoolOptions {
  /** Worker module. It has a default export, and optionally exports `reproduce`. */
  readonly module: URL;
  /** Number of threads, all of which start immediately. */
  readonly count: number;
  /** Memory limit per thread in MiB. Unlimited by default. */
  readonly memoryMb?: number;
  /** Value that each thread receives as `workerData.given`. */
  readonly given?: unknown;
}

/** Starts a pool of worker threads that run the functions of a module. */
export function startThreads<Task, Result>(options: ThreadPoolOptions): Piscina<Task, Result> {
  const { module, count, memoryMb, given } = options;
  // Loaded lazily to keep CLI startup fast.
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
