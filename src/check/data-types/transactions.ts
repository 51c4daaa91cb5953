import type { History, Operation } from '../../history/operation.js';
import { isReadStep, keyOfStep, type Step, stepsOf } from '../../history/steps.js';
import { INSPECT } from '../core/inspection.js';

/** Returns the steps of an operation: those in its answer, if it was answered. */
function stepsDone({ type, input, output }: Operation): readonly Step[] {
  const answered = type === 'ok' ? stepsOf(output) : [];
  return answered.length > 0 ? answered : stepsOf(input);
}

/**
 * Returns whether each transaction either writes one register or reads several, each once, as in Jepsen's long-fork workload.
 */
export function writesOneAtATime({ operations }: History): boolean {
  let readsSeveral = false;
  for (const operation of operations) {
    if (operation.f === INSPECT) continue;
    const steps = stepsDone(operation);
    if (steps.length <= 1) continue;
    if (!steps.every(isReadStep) || new Set(steps.map(keyOfStep)).size < steps.length) return false;
    readsSeveral = true;
  }
  return readsSeveral;
}

/** Converts transactions that write one register or only read to writes and reads of several registers. */
export function asRegisters(history: History): History {
  return {
    ...history,
    operations: history.operations.map((operation): Operation => {
      const steps = stepsDone(operation);
      const [first] = steps;
      if (!first) return operation;
      if (!isReadStep(first)) {
        const [, , value = null] = first;
        return { ...operation, f: 'write', key: keyOfStep(first), input: value, output: value };
      }
      const values = Object.fromEntries(steps.map((step) => [keyOfStep(step), step[2] ?? null]));
      const asked = Object.fromEntries(Object.keys(values).map((key) => [key, null]));
      return { ...operation, f: 'multi-read', input: asked, output: operation.type === 'ok' ? values : null };
    }),
  };
}

/** Gives all transactions the same name, even if the history has other names for those that only read or write. */
export function asTransactions(history: History): History {
  return {
    ...history,
    operations: history.operations.map((operation) =>
      operation.f === INSPECT ? operation : { ...operation, f: 'txn' },
    ),
  };
}

/** Converts comments that are written one by one and read together to elements of a set. */
export function asSet(history: History): History {
  return {
    ...history,
    operations: history.operations.map((operation) =>
      operation.f === 'write' || operation.f === 'insert' ? { ...operation, f: 'add' } : operation,
    ),
  };
}
