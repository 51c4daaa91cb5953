import { statSync } from 'node:fs';
import pc from 'picocolors';
import { counted } from '../../reports/words/quantity.js';
import { commandOn } from '../run/trust.js';
import type { ClusterKind } from '../cluster/cluster.js';
import type { Plan } from '../plan/plan.js';
import { builtIn, type Catalogue } from '../run/catalogue.js';
import { runnablePlan } from '../run/draw-plan.js';
import { executeRun } from '../run/execute-run.js';
import { type RunEnvironment, RunFolder } from '../run/run-folder.js';
import { ProgressLine } from './progress-line.js';

/** Runs a plan on a cluster, with progress on stderr, and records its history. */
export async function runStage(
  plan: Plan,
  cluster: ClusterKind,
  store: string,
  signal: AbortSignal,
  catalogue: Catalogue = builtIn,
): Promise<{ folder: RunFolder; environment: RunEnvironment }> {
  // A plan that cannot run leaves no folder.
  runnablePlan(plan, cluster, catalogue);
  const folder = RunFolder.create(store, plan, new Date());
  const line = new ProgressLine(plan.timeLimitMs + plan.quietMs);
  try {
    const environment = await executeRun({
      plan,
      catalogue,
      cluster,
      folder,
      signal,
      onProgress: (progress) => line.show(progress),
      onNote: (text) => process.stderr.write(pc.dim(`${text}\n`)),
      onReady: (ms) => {
        if (cluster !== 'simulation') {
          process.stderr.write(
            pc.dim(`${counted(plan.nodes.length, 'node')} ready after ${(ms / 1000).toFixed(1)} s\n`),
          );
        }
      },
    });
    return { folder, environment };
  } catch (error) {
    line.clear();
    if (statSync(folder.historyFile, { throwIfNoEntry: false })?.size) {
      process.stderr.write(
        `The run ended early; what was recorded is kept. Judge it with: ${commandOn('check', folder.path, plan, catalogue)}\n`,
      );
    }
    throw error;
  } finally {
    line.clear();
  }
}
