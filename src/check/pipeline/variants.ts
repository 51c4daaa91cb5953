import type { Guarantee } from '../../api/checker.js';
import type { GuaranteeResult, Verdict } from '../../api/verdict.js';
import { builtInChecker } from './registry.js';

const plainOf = (guarantee: Guarantee): Guarantee | undefined => builtInChecker(guarantee)?.variantOf;

/** Returns guarantees without stricter variants of others among them. */
export const withoutVariants = (guarantees: readonly Guarantee[]): readonly Guarantee[] =>
  guarantees.filter((guarantee) => !guarantees.includes(plainOf(guarantee) ?? ''));

/** Returns the judgements without stricter variants of a guarantee whose result follows from those of others. */
export function worthTelling({ results, lattice }: Verdict): readonly GuaranteeResult[] {
  const explainer = new Set([...(lattice?.strongestHeld ?? []), ...(lattice?.weakestBroken ?? [])]);
  return results.filter(({ guarantee }) => plainOf(guarantee) === undefined || explainer.has(guarantee));
}
