import { rmSync } from 'node:fs';
import { countProbes } from '../../api/node-log.js';
import { ExistingClusterError } from '../../cluster/existing/existing-error.js';
import { MachineFailedError } from '../../cluster/processes/machine-failed-error.js';
import { isMachineError } from '../../cluster/replica/machine-error.js';
import type { Catalog } from '../../run/catalog.js';
import { startTimeout } from '../../run/deadline-in.js';
import { drawPlan } from '../../run/draw-plan.js';
import { executeRun } from '../../run/execute-run.js';
import { readNodeLogs } from '../../run/read-node-logs.js';
import { RunFolder } from '../../run/run-folder.js';
import { checkStage, recordOf, reportStage } from '../../run/stages.js';
import type { CampaignFolder } from './campaign-folder.js';
import { crashed, probesOf, seedReport } from './run-seed.js';
import type { SeedReport, SeedTask } from './seed-task.js';

/**
 * Runs a campaign's seeds on real clusters, several at once. Runs that did not keep every promise stay in the campaign's
 * folder with their reports, because they cannot be repeated exactly.
 */
export class ClusterRunner {
  readonly workers: number;
  readonly #folder: CampaignFolder;
  readonly #catalog: Catalog;
  readonly #running = new Set<Promise<SeedReport>>();

  constructor(folder: CampaignFolder, workers: number, catalog: Catalog) {
    this.#folder = folder;
    this.#catalog = catalog;
    this.workers = workers;
  }

  /**
   * Runs a seed. A run that ends early is reported as a crash, after its cluster was removed.
   * @throws Error if this machine fails, for example because of a full disk, which is not the fault of the seed
   */
  async run(task: SeedTask, signal?: AbortSignal): Promise<SeedReport> {
    const run = this.#report(task, signal);
    this.#running.add(run);
    try {
      return await run;
    } finally {
      this.#running.delete(run);
    }
  }

  /** Waits until all clusters are removed. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#running);
  }

  async #report(task: SeedTask, signal?: AbortSignal): Promise<SeedReport> {
    const began = performance.now();
    const { settings } = task;
    const catalog = this.#catalog;
    const folder = new RunFolder(this.#folder.keptSeed(task.number));
    try {
      const plan = drawPlan(settings, catalog);
      // An earlier session may have left files of an incomplete run.
      folder.empty();
      const environment = await executeRun({
        plan,
        catalog,
        cluster: settings.cluster,
        folder,
        ...(signal && { signal }),
      });
      const { history, verdict } = await checkStage(folder, plan, catalog, startTimeout(task.checkTimeoutMs));
      const wallMs = performance.now() - began;
      const report: SeedReport = {
        ...seedReport(task, plan, { history, verdict, wallMs }),
        probes: probesOf(plan.target, {
          ...Object.fromEntries((catalog.target(plan.target).probes ?? []).map((name) => [name, 0])),
          ...countProbes(readNodeLogs(folder.logs).map(({ text }) => text)),
        }),
      };
      if (report.valid === true) rmSync(folder.path, { recursive: true, force: true });
      else {
        const record = recordOf(folder, plan, history, verdict, environment, catalog);
        await reportStage(folder, record, undefined, catalog);
      }
      return report;
    } catch (error) {
      if (signal?.aborted) rmSync(folder.path, { recursive: true, force: true });
      const surroundings = [ExistingClusterError, MachineFailedError];
      if (isMachineError(error) || surroundings.some((kind) => error instanceof kind)) throw error;
      return crashed(task, (error as Error).message, performance.now() - began);
    }
  }
}
