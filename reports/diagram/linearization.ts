import type { Value } from '../../src/history/event.js';
import { formatJson } from '../../src/history/json.js';
import type { Operation } from '../../src/history/operation.js';

/** A longest partial linearization of the operations on one register. */
export interface Linearization {
  /** As many operations as possible, in an order that is consistent with real time and with their values. */
  readonly order: readonly Operation[];
  /** The value of the register after them. */
  readonly value: Value;
  /** The operations that real time would allow next. Each is a read of a different value. */
  readonly stuck: readonly Operation[];
}

/** The search is exponential in the number of operations. */
const MAX_OPERATIONS = 12;

/**
 * Finds a longest partial linearization by depth-first search with memoization (Wing and Gong, "Testing and Verifying
 * Concurrent Objects", 1993). Writes with an unknown outcome may be left out. Returns undefined if the operations are
 * linearizable, or if they are not a few reads and writes of one key.
 */
export function longestLinearization(operations: readonly Operation[]): Linearization | undefined {
  const all = operations.filter(({ type, f }) => type === 'ok' || (type === 'info' && f === 'write'));
  const isRegister = all.every(
    ({ f, key }) => (f === 'read' || f === 'write') && key !== undefined && key === all[0]?.key,
  );
  if (!isRegister || all.length > MAX_OPERATIONS) return undefined;
  const countOk = (some: readonly Operation[]): number => some.filter(({ type }) => type === 'ok').length;
  // Values can be large and are compared often, so each gets a number. The initial value is number 0.
  const values = [null, ...all.map(({ f, input, output }) => (f === 'write' ? input : output))].map((value) =>
    formatJson(value),
  );
  const valueIds = new Map(
    all.map((operation, index) => [operation, values.indexOf(values[index + 1] as string)]),
  );
  const visited = new Set<string>();
  let best: Linearization | undefined;
  const search = (order: readonly Operation[], value: Value, valueId: number | undefined): void => {
    const remaining = all.filter((operation) => !order.includes(operation));
    const state = `${remaining.map(({ index }) => index).join()} ${valueId}`;
    if (visited.has(state)) return;
    visited.add(state);
    const minimal = remaining.filter(({ index }) =>
      remaining.every(({ completedIndex }) => completedIndex > index),
    );
    const legal = minimal.filter(
      (operation) => operation.f === 'write' || valueIds.get(operation) === valueId,
    );
    if (!best || countOk(order) > countOk(best.order)) {
      best = { order, value, stuck: minimal.filter((operation) => !legal.includes(operation)) };
    }
    if (countOk(remaining) === 0) return;
    for (const next of legal)
      search([...order, next], next.f === 'write' ? next.input : value, valueIds.get(next));
  };
  search([], null, 0);
  return best && countOk(best.order) < countOk(all) ? best : undefined;
}
