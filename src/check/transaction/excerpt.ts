import { memoize } from '../../base/memoize.js';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { identityOf, READ, stepsOf, type Transactions, UNKNOWN_READ, WRITE } from './transactions.js';

/**
 * Returns a history that consists of some steps only. Transactions, steps and objects are numbered anew.
 * @param steps numbers of the steps, ascending
 * @param valueOf returns the value that a step has in the result
 */
export function projectionOf(
  transactions: Transactions,
  steps: ArrayLike<number>,
  valueOf = (step: number): Value => transactions.values[step] ?? null,
): Transactions {
  const operations: Operation[] = [];
  const firstStep: number[] = [];
  const values: Value[] = [];
  const by = new Int32Array(steps.length);
  const does = new Int32Array(steps.length);
  const object = new Int32Array(steps.length);
  const objects = new Map<number, number>();
  let last = -1;
  for (let index = 0; index < steps.length; index++) {
    const step = steps[index] as number;
    if (transactions.by[step] !== last) {
      last = transactions.by[step] as number;
      operations.push(transactions.operations[last] as Operation);
      firstStep.push(index);
    }
    const original = transactions.object[step] as number;
    if (!objects.has(original)) objects.set(original, objects.size);
    by[index] = operations.length - 1;
    does[index] = transactions.does[step] as number;
    object[index] = objects.get(original) as number;
    values.push(valueOf(step));
  }
  firstStep.push(steps.length);
  const originals = [...objects.keys()];
  const names = originals.map((original) => transactions.names[original] as string);
  const initial =
    transactions.initial && originals.map((original) => transactions.initial?.[original] ?? null);
  return {
    operations,
    firstStep: Int32Array.from(firstStep),
    by,
    does,
    object,
    names,
    values,
    ...(initial && { initial }),
  };
}

/** Returns a test for whether one of these steps wrote a value to the object of another step. */
function writtenBy(
  { does, object, values }: Transactions,
  steps: Iterable<number>,
): (step: number, value: Value) => boolean {
  const written = new Map<number, Set<Value>>();
  for (const step of steps) {
    if (does[step] === READ || does[step] === UNKNOWN_READ) continue;
    const known = written.get(object[step] as number) ?? new Set();
    written.set(object[step] as number, known.add(identityOf(values[step] ?? null)));
  }
  return (step, value) => written.get(object[step] as number)?.has(identityOf(value)) === true;
}

/**
 * Returns some transactions of a history on lists or sets as if there had been no others: reads show only what these wrote.
 * @param members numbers of the transactions, ascending
 */
export function excerptOf(transactions: Transactions, members: readonly number[]): Transactions {
  const { does, values } = transactions;
  const steps = members.flatMap((member) => stepsOf(transactions, member));
  const isWritten = writtenBy(transactions, steps);
  return projectionOf(transactions, steps, (step) => {
    const value = values[step] ?? null;
    if (does[step] !== READ || !Array.isArray(value)) return value;
    return (value as readonly Value[]).filter((element) => isWritten(step, element));
  });
}

/**
 * Returns a history on lists or registers without the transactions that may have aborted, and without every value that one of them
 * wrote. That includes a value that a successful retry wrote again, because a dirty read may have seen either attempt. Computed once.
 */
export const acknowledgedPartOf = memoize((transactions: Transactions): Transactions => {
  const { by, does, operations, values } = transactions;
  const all = [...values.keys()];
  const isAcknowledged = (step: number): boolean => operations[by[step] as number]?.type === 'ok';
  const isDirty = writtenBy(
    transactions,
    all.filter((step) => !isAcknowledged(step)),
  );
  const steps = all.filter((step) => isAcknowledged(step) && !isDirty(step, values[step] ?? null));
  if (steps.length === all.length) return transactions;
  const hasRegisters = does.includes(WRITE);
  return projectionOf(transactions, steps, (step) => {
    const value = values[step] ?? null;
    if (hasRegisters || does[step] !== READ || !Array.isArray(value)) return value;
    return (value as readonly Value[]).filter((element) => !isDirty(step, element));
  });
});
