import type { Operation } from './operation.js';

/** Operations that have no reason to fail. A compare-and-set may fail, but a read may not. */
export const unconditionalOperations: ReadonlySet<string> = new Set([
  'read',
  'write',
  'multi-read',
  'inspect',
  'add',
  'increment',
  'append',
  'insert',
]);

/** Kinds of errors that report an outage: those of transports and of Maelstrom (0, 1, 11), and the usual ones of Jepsen tests. */
const OUTAGE =
  /^error-(0|1|11)$|refused|reset|timeout|timed-out|unavailable|unreachable|connect|leader|primary/i;

/** Maelstrom's error for a key that does not exist, which is a valid result of a read. */
const NO_SUCH_KEY = 'error-20';

/**
 * Returns whether the system served an operation: it succeeded, or it was rejected for a reason of its own, such as a
 * compare-and-set that found another value or a transaction that conflicted.
 */
export function isServed({ type, f, error }: Pick<Operation, 'type' | 'f' | 'error'>): boolean {
  if (type !== 'fail') return type === 'ok';
  if (error?.kind === NO_SUCH_KEY) return true;
  return !unconditionalOperations.has(f) && !OUTAGE.test(error?.kind ?? '');
}
