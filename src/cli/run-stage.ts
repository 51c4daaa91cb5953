import { statSync } from 'node:fs';
import pc from 'picocolors';
import type { ClusterKind } from '../api/cluster.js';
import type { Plan } from '../api/plan.js';
import { pluralize } from '../base/format.js';
import { builtIn, type Catalog } from '../run/catalog.js';
import { runnablePlan } from '../run/draw-plan.js';
import { executeRun } from '../run/execute-run.js';
import { type RunEnvironment, RunFolder } from '../run/run-folder.js';
import { commandOn } from '../run/trust.js';
import { ProgressLine } from './progress-line.js';

/** Runs a plan on a cluster, with progress on stderr, and records its history. */
export async function runStage(
  plan: Plan,
  cluster: ClusterKind,
  store: string,
  signal: AbortSignal,
  catalog: Catalog = builtIn,
): Promise<{ folder: RunFolder; environment: RunEnvironment }> {
  // A plan that cannot run leaves no folder.
  runnablePlan(plan, cluster, catalog);
  const folder = RunFolder.create(store, plan, new Date());
  const line = new ProgressLine(plan.timeLimitMs + plan.quiescenceMs);
  try {
    const environment = await executeRun({
      plan,
      catalog,
      cluster,
      folder,
      signal,
      onProgress: (progress) => line.show(progress),
      onNote: (text) => process.stderr.write(pc.dim(`${text}\n`)),
      onReady: (ms) => {
        if (cluster !== 'simulation') {
          process.stderr.write(
            pc.dim(`${pluralize(plan.nodes.length, 'node')} ready after ${(ms / 1000).toFixed(1)} s\n`),
          );
        }
      },
    });
    return { folder, environment };
  } catch (error) {
    line.clear();
    if (statSync(folder.historyFile, { throwIfNoEntry: false })?.size) {
      process.stderr.write(
        `The run ended early; what was recorded is kept. Judge it with: ${commandOn('check', folder.path, plan, catalog)}\n`,
      );
    }
    throw error;
  } finally {
    line.clear();
  }
}
