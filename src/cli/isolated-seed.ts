// The child process of `runIsolated`. It runs one seed, which may crash it, and sends the report to its parent.

import { loadCatalog } from '../run/catalog.js';
import { CampaignFolder } from '../search/campaign/campaign-folder.js';
import { ClusterRunner } from '../search/campaign/cluster-runs.js';
import type { SeedReport } from '../search/campaign/run-seed.js';
import { type IsolatedSeed, WorkerPool } from '../search/campaign/worker-pool.js';
import { builtIn } from './builtins.js';

const send = (message: 'ready' | SeedReport): Promise<void> =>
  new Promise((resolve) => process.send?.(message, undefined, undefined, () => resolve()));

// Ctrl-C reaches this process too, but the parent decides when it stops.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});

process.once('message', (seed: IsolatedSeed) => void run(seed).then(() => process.exit()));
void send('ready');

async function run({ task, folder, pool }: IsolatedSeed): Promise<void> {
  const isSimulated = task.settings.cluster === 'simulation';
  const cancel = new AbortController();
  // The parent has stopped or was killed. A real cluster must be torn down before this process exits.
  process.once('disconnect', () => {
    if (isSimulated) process.exit();
    cancel.abort(new Error('The campaign has stopped.'));
  });
  const runner = isSimulated
    ? new WorkerPool({ ...pool, workers: 1 })
    : new ClusterRunner(new CampaignFolder(folder), 1, await loadCatalog(pool.modules ?? [], builtIn));
  const report = await runner.run(task, cancel.signal);
  if (process.connected) await send(report);
}
