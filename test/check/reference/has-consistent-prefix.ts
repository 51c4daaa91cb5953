import type { Operation } from '../../../src/history/operation.js';
import { effectiveWrites, isPossible, orders, precedes, readsOf } from './orders.js';

/**
 * Returns whether a history has a consistent prefix, by definition: for some order of all writes, every multi-key
 * read returns the state after a prefix. The order respects real time, and a write has taken effect once it was
 * acknowledged or read.
 */
export function hasConsistentPrefix(operations: readonly Operation[]): boolean {
  const reads = readsOf(operations);
  if (!reads.every((read) => isPossible(read, operations))) return false;
  const sees = (read: Operation, write: Operation): boolean =>
    read.key === write.key && read.output === write.input;
  const tookEffectBefore = (a: Operation, b: Operation): boolean =>
    precedes(a, b) || reads.some((read) => sees(read, a) && precedes(read, b));

  const snapshots = operations
    .filter(({ f, type }) => f === 'multi-read' && type === 'ok')
    .map(({ index }) => reads.filter((read) => read.index === index));
  for (const writes of effectiveWrites(operations)) {
    // A write that was read has taken effect.
    if (!reads.every((read) => read.output === null || writes.some((write) => sees(read, write)))) continue;
    for (const order of orders(writes, tookEffectBefore)) {
      const states = statesOf(order);
      const fits = (snapshot: readonly Operation[]): boolean =>
        states.some((state) => snapshot.every(({ key, output }) => (state.get(key) ?? null) === output));
      if (snapshots.every(fits)) return true;
    }
  }
  return false;
}

/** Returns the state after each prefix of an order of writes. */
function statesOf(order: readonly Operation[]): ReadonlyMap<string | undefined, unknown>[] {
  const states = [new Map<string | undefined, unknown>()];
  for (const { key, input } of order) states.push(new Map(states.at(-1)).set(key, input));
  return states;
}
