import type { Operation } from '../../../history/operation.js';
import type { Order } from '../order-of-transactions.js';
import type { Transactions } from '../transactions.js';

/** Returns a function that says whether an order puts one transaction before another one. */
export function precedes(
  { operations }: Transactions,
  order: Order,
): (earlier: number, later: number) => boolean {
  return (earlier, later) => {
    const [one, other] = [operations[earlier] as Operation, operations[later] as Operation];
    if (order === 'time') return one.completedIndex < other.index;
    return order === 'session' && one.process === other.process && earlier < later;
  };
}

/**
 * Calls back for pairs of transactions of which an order puts one before the other, the direct ones: all others follow from them.
 * @param members numbers of the transactions, ascending
 * @param found gets the places of both in `members`
 */
export function forSuccessions(
  { operations }: Transactions,
  members: readonly number[],
  order: Order,
  found: (earlier: number, later: number) => void,
): void {
  const operationOf = (place: number): Operation => operations[members[place] as number] as Operation;
  if (order === 'session') {
    const last = new Map<number, number>();
    for (const place of members.keys()) {
      const { process } = operationOf(place);
      const before = last.get(process);
      if (before !== undefined) found(before, place);
      last.set(process, place);
    }
  }
  if (order !== 'time') return;
  const endOf = (place: number): number => operationOf(place).completedIndex;
  const ended = [...members.keys()].filter((place) => endOf(place) < Infinity);
  ended.sort((a, b) => endOf(a) - endOf(b));
  /** The transactions that ended last: each of them overlaps the others. */
  let latest: number[] = [];
  let index = 0;
  for (const place of members.keys()) {
    for (; index < ended.length && endOf(ended[index] as number) < operationOf(place).index; index++) {
      const next = ended[index] as number;
      latest = latest.filter((one) => endOf(one) >= operationOf(next).index);
      latest.push(next);
    }
    for (const one of latest) found(one, place);
  }
}
