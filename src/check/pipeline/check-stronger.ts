import type { CheckResult, Guarantee } from '../../api/checker.js';
import { strongerThan, weakerThan } from './lattice.js';

/**
 * Checks stronger guarantees that were not asked for, in order to decide weaker ones that are still open: the weakest
 * first, and no more than necessary. Those that a violated weaker guarantee excludes are skipped.
 * @param open guarantees that could not be decided
 * @param known guarantees that have been checked
 * @returns the results of the additional checks
 */
export function checkStronger(
  open: readonly Guarantee[],
  known: readonly CheckResult[],
  check: (guarantee: Guarantee) => CheckResult,
): readonly CheckResult[] {
  const added: CheckResult[] = [];
  const isBroken = (guarantee: Guarantee): boolean =>
    [...known, ...added].some((one) => one.guarantee === guarantee && one.holds === false);
  for (const guarantee of open) {
    for (const stronger of strongerThan(guarantee)) {
      if (added.some((one) => one.holds === true && weakerThan(one.guarantee).has(guarantee))) break;
      if ([...known, ...added].some((one) => one.guarantee === stronger)) continue;
      if (![...weakerThan(stronger)].some(isBroken)) added.push(check(stronger));
    }
  }
  return added;
}
