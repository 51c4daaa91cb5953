import { rmSync } from 'node:fs';
import type { ClusterKind } from '../../api/cluster.js';
import type { Plan } from '../../api/plan.js';
import type { Verdict } from '../../api/verdict.js';
import type { Catalog } from '../../run/catalog.js';
import { executeRun } from '../../run/execute-run.js';
import { RunFolder } from '../../run/run-folder.js';
import { checkStage } from '../../run/stages.js';
import type { Frequency } from './regression.js';
import { type FailureKind, shows } from './reproduce.js';

export interface RunAgainOptions {
  readonly plan: Plan;
  readonly cluster: ClusterKind;
  /** Folder for the run; its old contents are removed. */
  readonly folder: RunFolder;
  readonly signal: AbortSignal;
  readonly catalog: Catalog;
}

/** Runs a plan on a real cluster and returns the verdict; undefined if the run ended early. */
export async function runAgain(options: RunAgainOptions): Promise<Verdict | undefined> {
  const { plan, folder, catalog } = options;
  try {
    folder.empty();
    await executeRun(options);
    return (await checkStage(folder, plan, catalog)).verdict;
  } catch {
    return undefined;
  }
}

/** Repeats runs that failed on a real cluster, to count how often their plans fail: no two runs there are the same. */
export class ClusterReruns {
  readonly runs: number;
  readonly #signal: AbortSignal;
  readonly #catalog: Catalog;
  /** Verdicts of the repeated runs, by the folder of the failed run: it may have shown several failures. */
  readonly #verdicts = new Map<string, Promise<readonly Verdict[]>>();

  /** @param runs number of times that each plan is repeated */
  constructor(runs: number, signal: AbortSignal, catalog: Catalog) {
    this.#catalog = catalog;
    this.runs = runs;
    this.#signal = signal;
  }

  /**
   * Counts the repeated runs that fail in the same way; returns undefined if none ended properly.
   * @param kept folder of the run that failed
   */
  async count(
    plan: Plan,
    cluster: ClusterKind,
    failure: FailureKind,
    kept: RunFolder,
  ): Promise<Frequency | undefined> {
    let verdicts = this.#verdicts.get(kept.path);
    if (!verdicts) this.#verdicts.set(kept.path, (verdicts = this.#run(plan, cluster, kept)));
    const all = await verdicts;
    const failed = all.filter((verdict) => shows(verdict, failure)).length;
    return all.length > 0 ? { failed, of: all.length } : undefined;
  }

  /** Repeats a plan, one run after the other, because several at once would slow each other down. */
  async #run(plan: Plan, cluster: ClusterKind, kept: RunFolder): Promise<readonly Verdict[]> {
    const verdicts: Verdict[] = [];
    const folder = new RunFolder(`${kept.path}-again`);
    for (let run = 0; run < this.runs && !this.#signal.aborted; run++) {
      const verdict = await runAgain({
        plan,
        cluster,
        folder,
        signal: this.#signal,
        catalog: this.#catalog,
      });
      if (verdict) verdicts.push(verdict);
      rmSync(folder.path, { recursive: true, force: true });
    }
    return verdicts;
  }
}
