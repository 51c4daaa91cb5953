import type { Dependency } from '../dependencies.js';
import type { Order } from '../order-of-transactions.js';
import { MAX_MINIMIZED } from '../smallest-proof.js';
import type { Transactions } from '../transactions.js';
import { excerptOf } from './excerpt.js';
import { OrderGraph } from './order-graph.js';
import { transactionsOf } from './reasons.js';
import type { Rules } from './rules.js';
import { type Answer, completeOrders, findVersionOrders, type Patience } from './version-orders.js';

/** Number of transactions that are left out one by one. */
const FEW = 8;

/** Maximum number of transactions for which an attempt to shorten a cycle compares all pairs of versions. */
const MAX_EXHAUSTIVE = 200;

/** Number of later versions with which each version is compared in larger attempts. */
const NEIGHBORS = 8;

/**
 * Judges some transactions of a history. Returns a cycle of dependencies if they violate a level of isolation: between as few
 * transactions that the others alone would not violate it.
 */
export function proveFrom(
  transactions: Transactions,
  some: readonly number[],
  rules: Rules,
  order: Order,
  patience: Patience,
): Answer {
  const check = (numbers: readonly number[]): Answer =>
    findVersionOrders(excerptOf(transactions, numbers), rules, order, patience);
  // Any cycle is a proof, and a missed one only leaves the counterexample longer, so large attempts skip the quadratic search.
  const attempt = (numbers: readonly number[]): Answer =>
    numbers.length <= MAX_EXHAUSTIVE
      ? check(numbers)
      : (completeOrders(
          new OrderGraph(excerptOf(transactions, numbers), rules, order),
          [],
          patience,
          NEIGHBORS,
        ) ?? 'unknown');
  let proof = check(some);
  if (typeof proof === 'string') return proof;
  let needed: ReadonlySet<number> = transactionsOf(proof);
  // Of many transactions most are superfluous, so whole groups of them are left out first.
  for (let size = needed.size > FEW ? needed.size >> 1 : 1; size > 0; size >>= 1) {
    // A long cycle that could not spare any large group is reported as it is.
    if (needed.size > MAX_MINIMIZED && needed.size > FEW * size) break;
    const tried = [...needed];
    for (let at = 0; at < tried.length; at += size) {
      const left = new Set(tried.slice(at, at + size).filter((one) => needed.has(one)));
      if (left.size === 0) continue;
      const answer: readonly Dependency[] | string = attempt([...needed].filter((one) => !left.has(one)));
      if (typeof answer === 'string') continue;
      proof = answer;
      needed = transactionsOf(proof);
    }
  }
  return proof;
}
