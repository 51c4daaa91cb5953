import { mkdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import pc from 'picocolors';
import { escapeControls } from '../base/escape.js';
import { fileNameFor } from '../base/file-name.js';
import { writeFileAtomic } from '../base/files.js';
import { type Catalog, modulesOf } from '../run/catalog.js';
import { requiring } from '../run/required-guarantees.js';
import { commandOn } from '../run/trust.js';
import {
  type Confirmation,
  type Confirmed,
  confirmRegression,
} from '../search/campaign/confirm-regression.js';
import type { Regression } from '../search/campaign/regression.js';
import { SeedPool, type SeedPoolOptions } from '../search/campaign/seed-pool.js';
import type { SeedTask } from '../search/campaign/seed-task.js';
import { StatusLine } from './status-line.js';

/** A regression to run again from the command line. */
export interface RerunOptions extends Omit<Confirmation, 'runner' | 'onProgress'> {
  /** Number of threads; default: one for each core. */
  readonly workers?: number | undefined;
  readonly limits?: Pick<SeedPoolOptions, 'timeoutMs' | 'memoryMb'>;
  /** Store in which a perturbed or fresh plan that fails is saved; absent to save nothing. */
  readonly store?: string;
}

/** Runs a regression again on worker threads, with a status line. The text of the result is safe to print. */
export async function rerunRegression({
  workers = availableParallelism(),
  limits = { timeoutMs: 60_000, memoryMb: 1024 },
  store,
  ...confirmation
}: RerunOptions): Promise<Confirmed> {
  const { regression, catalog } = confirmation;
  const status = new StatusLine();
  // Threads take longer to start than a small plan takes to fail.
  let pool: SeedPool | undefined;
  const run = (task: SeedTask) =>
    (pool ??= new SeedPool({ workers, ...limits, modules: modulesOf(catalog) })).run(task);
  try {
    const confirmed = await confirmRegression({
      ...confirmation,
      runner: { workers, run },
      onProgress: (done, planned) => status.show(() => pc.dim(`${done} of ${planned} runs`)),
    });
    const lines = [confirmed.text];
    const { plan } = confirmed;
    if (store !== undefined && plan && plan.seed !== regression.plan.seed) {
      mkdirSync(join(store, 'regressions'), { recursive: true });
      const file = join(store, 'regressions', `${fileNameFor(regression.name)}.json`);
      writeFileAtomic(file, `${JSON.stringify(plan)}\n`);
      lines.push(commandOn('replay', file, plan, catalog));
    }
    return { ...confirmed, text: escapeControls(lines.join('\n  ')) };
  } finally {
    status.clear();
    await pool?.close();
  }
}

/** Returns whether a regression passed, in the terms of a verdict. */
export const validOf = ({ outcome }: Pick<Confirmed, 'outcome'>): boolean | 'unknown' =>
  outcome === 'unknown' ? 'unknown' : outcome === 'gone';

/**
 * Returns a regression whose plan and fresh plans require these guarantees in place of those that they required before.
 * @throws UnknownNameError if a name is no guarantee
 */
export function regressionRequiring(
  regression: Regression,
  names: readonly string[] | undefined,
  catalog: Catalog,
): Regression {
  const { plan, origin } = regression;
  return {
    ...regression,
    plan: requiring(plan, names, catalog),
    ...(origin && names && { origin: { ...origin, settings: { ...origin.settings, require: names } } }),
  };
}
