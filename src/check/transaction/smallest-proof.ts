import type { Dependency } from './dependencies.js';
import { excerptOf } from './excerpt.js';
import type { Transactions } from './transactions.js';

/**
 * Maximum length of a cycle whose transactions are left out one by one. Each attempt checks all the others again, so it takes at least
 * quadratic time; a longer cycle is reported as it was found.
 */
export const MAX_MINIMIZED = 40;

/** Transactions that violate a level of isolation by themselves. */
export interface Proof {
  readonly transactions: Transactions;
  readonly cycle: readonly Dependency[];
}

/**
 * Leaves out transactions until none is superfluous. Returns undefined if these transactions alone violate nothing.
 * @param some numbers of transactions that violate a level
 * @param judge returns the cycles that a level forbids
 */
export function smallestProof(
  transactions: Transactions,
  some: readonly number[],
  check: (transactions: Transactions) => readonly (readonly Dependency[])[],
): Proof | undefined {
  let members = [...new Set(some)].sort((a, b) => a - b);
  const prove = (numbers: readonly number[]): Proof | undefined => {
    const excerpt = excerptOf(transactions, numbers);
    const [cycle] = [...check(excerpt)].sort((a, b) => a.length - b.length);
    return cycle && { transactions: excerpt, cycle };
  };
  let proof = prove(members);
  for (const one of proof ? members : []) {
    const rest = members.filter((other) => other !== one);
    const smaller = prove(rest);
    if (smaller) [proof, members] = [smaller, rest];
  }
  return proof;
}
