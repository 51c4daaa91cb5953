import { seedOutcome } from '../campaign/evidence.js';
import { isRegressionFile, readRegression } from '../campaign/regression.js';
import { type FailureKind, shows } from '../campaign/reproduce.js';
import { visibleText } from '../../reports/words/visible-text.js';
import type { Plan } from '../plan/plan.js';
import type { Catalogue } from '../run/catalogue.js';
import { judgeSimulated } from '../run/judge-simulated.js';
import { planAt } from '../run/plan-at.js';
import { catalogueOfFile, type GivenTrust } from './catalogue-of-file.js';
import { sayLeftOut } from './say-left-out.js';

const GOOD = 0;
const BAD = 1;
/** Tells `git bisect run` to try another commit. */
const SKIP = 125;

/**
 * Simulates the plan of a run or of a regression, and returns the exit code that `git bisect run` expects. The commit is
 * bad if the anomaly of a regression, or of a run that a campaign made smaller, occurs again; for other runs, if any
 * promise is broken. Commits at which the plan cannot be run or judged are skipped. Too little evidence does not count
 * as that, because small plans never have much.
 */
export async function bisectExitCode(path: string, given: GivenTrust): Promise<number> {
  try {
    const catalogue = await catalogueOfFile(path, given);
    const { plan, failure } = planAndFailure(path, catalogue);
    const { verdict } = await judgeSimulated(plan, { promisedOnly: true, catalogue });
    const { valid } = seedOutcome(verdict, plan.minEvidence);
    if (failure && shows(verdict, failure)) return say(BAD, `${failure.kind} is there`);
    if (failure && valid === false)
      return say(SKIP, `not ${failure.kind}, but: ${verdict.reasons.join(' ')}`);
    if (valid === 'unknown') return say(SKIP, verdict.reasons.join(' '));
    return valid
      ? say(GOOD, failure ? `${failure.kind} is not there` : 'no promise was broken')
      : say(BAD, verdict.reasons[0] ?? '');
  } catch (error) {
    return say(SKIP, (error as Error).message);
  }
}

function planAndFailure(
  path: string,
  catalogue: Catalogue,
): { readonly plan: Plan; readonly failure: FailureKind | undefined } {
  if (isRegressionFile(path)) return readRegression(path, catalogue);
  const { plan, run } = planAt(path, sayLeftOut, catalogue);
  return { plan, failure: run?.readFailure() };
}

function say(exitCode: number, why: string): number {
  const word = exitCode === GOOD ? 'good' : exitCode === BAD ? 'bad' : 'skip';
  process.stderr.write(`${word}: ${visibleText(why)}\n`);
  return exitCode;
}
