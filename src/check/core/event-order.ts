import type { Operation } from '../../history/operation.js';

/** Callbacks for beginnings and ends of operations, for checkers that process a history in the order of its events. */
export interface EventOrder {
  /** Called when an operation begins, in order with `ended`. */
  readonly began: (operation: Operation) => void;
  /** Called when an operation's completion is recorded. Operations of unknown outcome never have one. */
  readonly ended: (operation: Operation) => void;
}

/**
 * Visits all beginnings and ends of operations in the order in which they happened. The operations must be in order of
 * invocation.
 */
export function inEventOrder(operations: readonly Operation[], { began, ended }: EventOrder): void {
  // Events are numbered, so the ends need no sorting: each has its own index.
  let last = operations.at(-1)?.index ?? -1;
  for (const { completedIndex } of operations) {
    if (completedIndex > last && completedIndex < Infinity) last = completedIndex;
  }
  const endedAt = new Int32Array(last + 1);
  for (const [index, { completedIndex }] of operations.entries()) {
    if (completedIndex < Infinity) endedAt[completedIndex] = index + 1;
  }
  let next = 0;
  for (let event = 0; event <= last; event++) {
    const end = endedAt[event] as number;
    if (end > 0) ended(operations[end - 1] as Operation);
    const operation = operations[next];
    if (operation?.index !== event) continue;
    next++;
    began(operation);
  }
}
