import type { Operation } from '../../history/operation.js';

/** The callbacks of `inEventOrder`. */
export interface EventOrder {
  /** Called when an operation is invoked. */
  readonly onInvoke: (operation: Operation) => void;
  /** Called when an operation completes. Indeterminate operations never do. */
  readonly onComplete: (operation: Operation) => void;
}

/**
 * Visits the invocations and completions of operations in history order. The operations must be in invocation order.
 */
export function inEventOrder(operations: readonly Operation[], { onInvoke, onComplete }: EventOrder): void {
  // Event indexes are unique, so completions can be bucketed instead of sorted.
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
    if (end > 0) onComplete(operations[end - 1] as Operation);
    const operation = operations[next];
    if (operation?.index !== event) continue;
    next++;
    onInvoke(operation);
  }
}
