import { escapeControls } from '../base/escape.js';
import type { Catalog } from '../run/catalog.js';
import { planAt } from '../run/plan-at.js';
import type { Confirmation } from '../search/campaign/confirm-regression.js';
import type { Origin } from '../search/campaign/origin.js';
import { isRegressionFile, readRegression } from '../search/campaign/regression.js';
import type { FailureKind } from '../search/campaign/reproduce.js';
import { catalogOfFile, type GivenTrust } from './catalog-of-file.js';
import { loadConfigFile } from './config-file.js';
import { rerunRegression } from './rerun-regression.js';
import { sayLeftOut } from './say-left-out.js';

const GOOD = 0;
const BAD = 1;
/** Tells `git bisect run` to try another commit. */
const SKIP = 125;

/**
 * Runs a regression or the plan of a run, and returns the exit code that `git bisect run` expects. The commit is bad if
 * the anomaly of a regression, or of a run that a campaign shrank, occurs again; for other runs, if any claim is violated.
 * It is good only if perturbed and fresh plans pass too, as in `corpus run`. Otherwise it is skipped.
 */
export async function bisectExitCode(path: string, given: GivenTrust): Promise<number> {
  try {
    const catalog = await catalogOfFile(path, given);
    const stored = storedAt(path, catalog);
    const { knownFailures } = await loadConfigFile(given.config);
    const { outcome, text } = await rerunRegression({ regression: stored, catalog, knownFailures });
    return say({ back: BAD, gone: GOOD, other: SKIP, unknown: SKIP }[outcome], text);
  } catch (error) {
    return say(SKIP, (error as Error).message);
  }
}

/** Reads a regression, or treats a run as one whose failure rates were not measured. */
function storedAt(path: string, catalog: Catalog): Confirmation['regression'] {
  if (isRegressionFile(path)) return readRegression(path, catalog);
  const { plan, run } = planAt(path, sayLeftOut, catalog);
  const failure = run?.readFailure() as (FailureKind & { readonly origin?: Origin }) | undefined;
  return {
    name: plan.seed,
    plan,
    ...(failure && { failure }),
    ...(failure?.origin && { origin: failure.origin }),
  };
}

function say(exitCode: number, why: string): number {
  const word = exitCode === GOOD ? 'good' : exitCode === BAD ? 'bad' : 'skip';
  process.stderr.write(`${word}: ${escapeControls(why)}\n`);
  return exitCode;
}
