import type { GuaranteeResult, Verdict } from '../../api/verdict.js';
import { guaranteesNamed } from './registry.js';

/** Guarantees about what replicas receive, which clients cannot observe: correct stores may violate them. */
const unseen: ReadonlySet<string> = new Set(guaranteesNamed(['terry']));

/** Returns whether a violation of a guarantee can be observed by clients, or by inspecting replicas at the end. */
export const isSeen = (guarantee: string): boolean => !unseen.has(guarantee);

/** Returns observable violations of guarantees that were neither promised nor requested. */
export function violatedBeside({ results }: Pick<Verdict, 'results'>): readonly GuaranteeResult[] {
  return results.filter(({ guarantee, claim, holds }) => !claim && holds === false && isSeen(guarantee));
}
