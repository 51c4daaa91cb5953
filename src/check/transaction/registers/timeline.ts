import { zeros } from '../../../base/int-list.js';
import { memoize } from '../../../base/memoize.js';
import type { Transactions } from '../transactions.js';
import { readsFrom } from './reads-from.js';

/** The times of the transactions of a history, in flat arrays. */
export interface Timeline {
  /** For each transaction the index of the event with which it began, and of the one with which it ended, or `Infinity`. */
  readonly begins: Float64Array;
  readonly ends: Float64Array;
  /** Transactions that took effect, in the order in which they ended; those of unknown outcome come last. */
  readonly byEnd: Int32Array;
  /** For each transaction the one before it in its session that took effect, or -1. */
  readonly previous: Int32Array;
}

/** Returns the times of transactions; computed once. */
export const timelineOf = memoize(findTimes);

function findTimes(transactions: Transactions): Timeline {
  const { operations } = transactions;
  const { isCommitted } = readsFrom(transactions);
  const begins = new Float64Array(operations.length);
  const ends = new Float64Array(operations.length);
  const previous = zeros(operations.length).fill(-1);
  const last = new Map<number, number>();
  let count = 0;
  for (const [one, { index, completedIndex, process }] of operations.entries()) {
    begins[one] = index;
    ends[one] = completedIndex;
    if (isCommitted[one] === 0) continue;
    previous[one] = last.get(process) ?? -1;
    last.set(process, one);
    count++;
  }
  return { begins, ends, byEnd: sortByEnd(isCommitted, ends, count), previous };
}

/** Returns the transactions that took effect, sorted by their ends. */
function sortByEnd(isCommitted: Uint8Array, ends: Float64Array, count: number): Int32Array {
  const all = ends.length;
  let latest = 0;
  for (const end of ends) if (end > latest && end < Infinity) latest = end;
  // One number for the end and the transaction: without a function that compares two, sorting takes a fifth of the time.
  const keys = new Float64Array(count);
  let at = 0;
  for (let one = 0; one < all; one++) {
    if (isCommitted[one] === 1) keys[at++] = Math.min(ends[one] as number, latest + 1) * all + one;
  }
  keys.sort();
  return Int32Array.from(keys, (key) => key % all);
}
