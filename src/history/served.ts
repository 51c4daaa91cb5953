import type { Value } from './event.js';
import type { Operation } from './operation.js';
import { isReadStep, stepsOf } from './steps.js';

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

/** Operations that only concurrent operations give a reason to reject, so that a working system accepts some of them. */
const CONTENDED_OPERATIONS: ReadonlySet<string> = new Set(['txn', 'send', 'poll', 'enqueue', 'drain']);

/**
 * Returns whether an operation shows that the system works. A transaction that conflicted was served, but a system that aborts
 * every transaction, as after leaking a lock, does not work.
 */
export function showsProgress(operation: Pick<Operation, 'type' | 'f' | 'error'>): boolean {
  return CONTENDED_OPERATIONS.has(operation.f) ? operation.type === 'ok' : isServed(operation);
}

/** Returns the kind of an operation: its name, except that read-only transactions do not show that writes work. */
export function kindOf(f: string, value: Value): string {
  if (f !== 'txn') return f;
  const steps = stepsOf(value);
  return steps.length > 0 && steps.every(isReadStep) ? 'read-only txn' : f;
}
