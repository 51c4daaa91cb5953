import { mkdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import pc from 'picocolors';
import { escapeControls } from '../base/escape.js';
import { fileNameFor } from '../base/file-name.js';
import { writeFileAtomic } from '../base/files.js';
import type { Catalog } from '../run/catalog.js';
import { withRequiredGuarantees } from '../run/claims.js';
import { readPlanAt } from '../run/run-folder.js';
import { commandForRun } from '../run/trust.js';
import {
  type Confirmation,
  confirmRegression,
  type RegressionResult,
} from '../search/campaign/confirm-regression.js';
import type { FailureKind } from '../search/campaign/failure.js';
import {
  isRegressionFile,
  type Origin,
  readRegression,
  type Regression,
} from '../search/campaign/regression.js';
import type { SeedTask } from '../search/campaign/run-seed.js';
import { WorkerPool, type WorkerPoolOptions } from '../search/campaign/worker-pool.js';
import { StatusLine, warnOnce } from './output.js';
import { loadConfigFile } from './project.js';
import { catalogOfFile, type GivenTrust } from './trusted-catalog.js';
import { workerPool } from './workers.js';

/** The options for rerunning a regression from the command line. */
export interface RerunOptions extends Omit<Confirmation, 'runner' | 'onProgress'> {
  /** Number of threads; by default, one per core. */
  readonly workers?: number | undefined;
  readonly limits?: Pick<WorkerPoolOptions, 'timeoutMs' | 'memoryMb'>;
  /** The store in which to save a perturbed or fresh plan that fails. If absent, nothing is saved. */
  readonly store?: string;
}

/** Reruns a regression on worker threads, with a status line. The text of the result is safe to print. */
export async function rerunRegression({
  workers = availableParallelism(),
  limits,
  store,
  ...confirmation
}: RerunOptions): Promise<RegressionResult> {
  const { regression, catalog } = confirmation;
  const status = new StatusLine();
  // Start the pool lazily: threads take longer to start than a small plan takes to fail.
  let pool: WorkerPool | undefined;
  const run = (task: SeedTask) => (pool ??= workerPool(catalog, { workers, ...limits })).run(task);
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
      lines.push(commandForRun('replay', file, plan, catalog));
    }
    return { ...confirmed, text: escapeControls(lines.join('\n  ')) };
  } finally {
    status.clear();
    await pool?.close();
  }
}

/** Converts the outcome of a regression to a verdict. */
export const validOf = ({ outcome }: Pick<RegressionResult, 'outcome'>): boolean | 'unknown' =>
  outcome === 'unknown' ? 'unknown' : outcome === 'fixed';

/**
 * Returns a regression that requires these guarantees instead of the recorded ones, in both its plan and fresh plans.
 * @throws UnknownNameError if a guarantee is unknown
 */
export function regressionRequiring(
  regression: Regression,
  names: readonly string[] | undefined,
  catalog: Catalog,
): Regression {
  const { plan, origin } = regression;
  return {
    ...regression,
    plan: withRequiredGuarantees(plan, names, catalog),
    ...(origin && names && { origin: { ...origin, settings: { ...origin.settings, require: names } } }),
  };
}

const GOOD = 0;
const BAD = 1;
/** Tells `git bisect run` that this commit cannot be tested. */
const SKIP = 125;

/**
 * Runs a regression or the plan of a run, and returns the exit code that `git bisect run` expects. The commit is bad
 * if the recorded anomaly recurs or, for a run without one, if any claim is violated. It is good only if perturbed
 * and fresh plans pass too, as in `corpus run`. Otherwise it is skipped.
 */
export async function bisect(path: string, given: GivenTrust): Promise<number> {
  try {
    const catalog = await catalogOfFile(path, given);
    const stored = regressionAt(path, catalog);
    const { knownFailures } = await loadConfigFile(given.config);
    const { outcome, text } = await rerunRegression({ regression: stored, catalog, knownFailures });
    return reportStep({ reproduced: BAD, fixed: GOOD, other: SKIP, unknown: SKIP }[outcome], text);
  } catch (error) {
    return reportStep(SKIP, (error as Error).message);
  }
}

/** Reads a regression, or treats a run as a regression whose failure rates were not measured. */
function regressionAt(path: string, catalog: Catalog): Confirmation['regression'] {
  if (isRegressionFile(path)) return readRegression(path, catalog);
  const { plan, run } = readPlanAt(path, warnOnce, catalog);
  const failure = run?.readFailure() as (FailureKind & { readonly origin?: Origin }) | undefined;
  return {
    name: plan.seed,
    plan,
    ...(failure && { failure }),
    ...(failure?.origin && { origin: failure.origin }),
  };
}

function reportStep(exitCode: number, reason: string): number {
  const label = exitCode === GOOD ? 'good' : exitCode === BAD ? 'bad' : 'skip';
  process.stderr.write(`${label}: ${escapeControls(reason)}\n`);
  return exitCode;
}
