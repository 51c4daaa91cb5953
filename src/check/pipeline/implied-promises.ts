import type { Claim } from '../../api/verdict.js';
import { weakerThan } from './lattice.js';

/**
 * Returns the promises together with those that follow from them. Linearizability, for example, includes causal
 * consistency.
 */
export function withImplied(claims: readonly Claim[]): readonly Claim[] {
  const all = [...claims];
  for (const { guarantee: stronger, because } of claims) {
    for (const guarantee of weakerThan(stronger)) {
      if (all.some((known) => known.guarantee === guarantee)) continue;
      all.push({ guarantee, because: `it follows from ${stronger}: ${because}` });
    }
  }
  return all;
}
