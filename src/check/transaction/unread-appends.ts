import { type Dependencies, MISSES, OVERWRITES, PASSES, UPDATES } from './dependencies.js';
import { APPEND, READ, type Transactions } from './transactions.js';

/**
 * Adds the dependencies on elements that were certainly appended, although nobody has read them: they came after all others. Sets
 * their places, and returns for each such list the transactions that appended them, with their last step.
 * @param orders for each list the steps whose elements somebody has read
 * @param place for each append its place in the list, and for each read the number of elements that it shows
 * @param stepsOf returns the steps on a list
 */
export function addUnread(
  dependencies: Dependencies,
  { operations, by, does }: Transactions,
  orders: readonly (Int32Array | undefined)[],
  place: Int32Array,
  stepsOf: (list: number) => Int32Array,
): ReadonlyMap<number, ReadonlyMap<number, number>> {
  /** Transactions of unknown outcome of which somebody has read an element. */
  const seen = new Set<number>();
  for (const order of orders)
    for (const step of order ?? [])
      if (operations[by[step] as number]?.type === 'info') seen.add(by[step] as number);
  const unread = new Map<number, ReadonlyMap<number, number>>();
  for (const [list, order] of orders.entries()) {
    if (!order) continue;
    /** Transactions that appended what nobody has read, each with its last step. */
    const writers = new Map<number, number>();
    /** Transactions that read all that others have read. */
    const readers = new Set<number>();
    for (const step of stepsOf(list)) {
      const one = by[step] as number;
      const type = operations[one]?.type;
      if (does[step] === READ && place[step] === order.length) readers.add(one);
      if (does[step] !== APPEND || (place[step] as number) >= 0) continue;
      if (type !== 'ok' && !seen.has(one)) continue;
      writers.set(one, step);
      place[step] = order.length;
    }
    if (writers.size === 0) continue;
    const last = order.at(-1);
    if (last !== undefined)
      for (const [writer, step] of writers) dependencies.add(by[last] as number, writer, OVERWRITES, step);
    connect(dependencies, readers, writers);
    unread.set(list, writers);
  }
  return unread;
}

/** Connects readers with all writers whose appends they missed, through nodes that stand for these writers. */
function connect(
  dependencies: Dependencies,
  readers: ReadonlySet<number>,
  writers: ReadonlyMap<number, number>,
): void {
  const updaters = [...readers].filter((one) => writers.has(one));
  const others = dependencies.addNode();
  for (const [writer, step] of writers)
    if (!readers.has(writer)) dependencies.add(others, writer, PASSES, step);
  for (const updater of updaters) dependencies.add(updater, others, UPDATES);
  // Each of them has missed all others: those before it, and those after it.
  for (const some of [updaters, updaters.toReversed()]) {
    let rest: number | undefined;
    for (const one of some) {
      if (rest !== undefined) dependencies.add(one, rest, UPDATES);
      const node = dependencies.addNode();
      dependencies.add(node, one, PASSES, writers.get(one));
      if (rest !== undefined) dependencies.add(node, rest, PASSES);
      rest = node;
    }
  }
  const all = dependencies.addNode();
  dependencies.add(all, others, PASSES);
  for (const updater of updaters) dependencies.add(all, updater, PASSES, writers.get(updater));
  for (const reader of readers) if (!writers.has(reader)) dependencies.add(reader, all, MISSES);
}
