import type { Confirmation } from '../campaign/confirm-regression.js';
import type { Origin } from '../campaign/origin.js';
import { isRegressionFile, readRegression } from '../campaign/regression.js';
import type { FailureKind } from '../campaign/reproduce.js';
import { visibleText } from '../../reports/words/visible-text.js';
import type { Catalogue } from '../run/catalogue.js';
import { planAt } from '../run/plan-at.js';
import { catalogueOfFile, type GivenTrust } from './catalogue-of-file.js';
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
    const catalogue = await catalogueOfFile(path, given);
    const stored = storedAt(path, catalogue);
    const { knownFailures } = await loadConfigFile(given.config);
    const { outcome, text } = await rerunRegression({ regression: stored, catalogue, knownFailures });
    return say({ back: BAD, gone: GOOD, other: SKIP, unknown: SKIP }[outcome], text);
  } catch (error) {
    return say(SKIP, (error as Error).message);
  }
}

/** Reads a regression, or treats a run as one whose failure rates were not measured. */
function storedAt(path: string, catalogue: Catalogue): Confirmation['regression'] {
  if (isRegressionFile(path)) return readRegression(path, catalogue);
  const { plan, run } = planAt(path, sayLeftOut, catalogue);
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
  process.stderr.write(`${word}: ${visibleText(why)}\n`);
  return exitCode;
}
