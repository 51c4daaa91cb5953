// The entry points of the threads and processes that the CLI starts. They are listed in scripts/bundle.js.

import { type Catalog, modulesOf } from '../run/catalog.js';
import { WorkerPool, type WorkerPoolOptions } from '../search/campaign/worker-pool.js';

/** The module that worker threads load. */
export const workerModule = new URL('worker.js', import.meta.url).href;

/** The program that runs a seed in a child process. */
export const isolatedSeedProgram = new URL('isolated-seed.js', import.meta.url);

/** Returns a pool of threads that load the same plug-ins as this catalog. */
export function workerPool(
  catalog: Catalog,
  options: Pick<WorkerPoolOptions, 'workers'> & Partial<WorkerPoolOptions>,
): WorkerPool {
  const defaults = { timeoutMs: 60_000, memoryMb: 1024, modules: modulesOf(catalog) };
  return new WorkerPool({ worker: workerModule, ...defaults, ...options });
}
