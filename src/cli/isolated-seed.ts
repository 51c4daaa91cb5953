// The process that `runAlone` starts. It runs one seed, which may crash it, and sends the report to its parent.
import { loadCatalog } from '../run/catalog.js';
import { CampaignFolder } from '../search/campaign/campaign-folder.js';
import { ClusterRunner } from '../search/campaign/cluster-runs.js';
import { type FromLoneSeed, type IsolatedSeed, WorkerPool } from '../search/campaign/worker-pool.js';

const say = (what: FromLoneSeed): Promise<void> =>
  new Promise((resolve) => process.send?.(what, undefined, undefined, () => resolve()));

const callOff = new AbortController();
// Ctrl-C reaches this process too, but the campaign's process decides when it ends.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});

process.once('message', (seed: IsolatedSeed) => {
  void run(seed).then(() => process.exit());
});
void say('ready');

async function run({ task, folder, pool }: IsolatedSeed): Promise<void> {
  const { worker, ...options } = pool;
  const isSimulated = task.settings.cluster === 'simulation';
  // The campaign has ended or was killed. Only a real cluster must be removed before this process ends.
  process.once('disconnect', () => {
    if (isSimulated) process.exit();
    callOff.abort(new Error('The campaign has ended.'));
  });
  const runner = isSimulated
    ? new WorkerPool({ ...options, workers: 1, ...(worker !== undefined && { worker: new URL(worker) }) })
    : new ClusterRunner(new CampaignFolder(folder), 1, await loadCatalog(pool.modules ?? []));
  const report = await runner.run(task, callOff.signal);
  if (process.connected) await say(report);
}
