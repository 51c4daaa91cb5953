// Rewrites histories into the operations that checkers expect.

import { addExact, type Integer, isInteger } from 'porcupine-ts';
import { groupBy } from '../../base/collections.js';
import type { Value } from '../../history/event.js';
import { isKeyedValue, keyedResult } from '../../history/formats/translate.js';
import { formatJson } from '../../history/json.js';
import { type History, INSPECT, type Operation } from '../../history/operation.js';
import { isReadStep, keyOfStep, type Step, stepsOf } from '../../history/steps.js';
import { nameOf } from '../core/values.js';

/** Returns a history with each operation transformed, except for replica inspections. */
export const mapOperations = (history: History, transform: (operation: Operation) => Operation): History => ({
  ...history,
  operations: history.operations.map((operation) =>
    operation.f === INSPECT ? operation : transform(operation),
  ),
});

/**
 * Splits `[key value]` pairs into keys and values, as in Jepsen's independent tests, and drops reads without any key.
 * Returns undefined if the history has keys or other values, or if it has no keyed read, because compare-and-set takes
 * pairs, too.
 */
export function withIndependentKeys(history: History): History | undefined {
  const operations: Operation[] = [];
  for (const operation of history.operations) {
    const keyed = operation.f === INSPECT ? operation : splitKey(operation);
    if (keyed === undefined) return undefined;
    if (keyed !== 'drop') operations.push(keyed);
  }
  const hasRead = operations.some(({ f, input }) => input === null && f !== INSPECT);
  return hasRead ? { ...history, operations } : undefined;
}

function splitKey(operation: Operation): Operation | 'drop' | undefined {
  const { key, type, input } = operation;
  if (key !== undefined) return undefined;
  const output = type === 'ok' ? operation.output : null;
  if (isKeyedValue(input)) {
    const keyed = { ...operation, key: nameOf(input[0]), input: input[1], output: null };
    if (output === null) return keyed;
    return isKeyedValue(output) && nameOf(output[0]) === keyed.key
      ? { ...keyed, output: output[1] }
      : undefined;
  }
  const result = keyedResult(input, output);
  if (result) return { ...operation, key: nameOf(result[0]), input: null, output: result[1] };
  const hasNoEffect = type === 'fail' || ['read', 'get'].includes(operation.f);
  return input === null && output === null && hasNoEffect ? 'drop' : undefined;
}

const isLockOperation = ({ f }: Operation): boolean => ['acquire', 'lock', 'release', 'unlock'].includes(f);

/** Treats the arguments of lock operations as lock names, unless each could be the name of its process. */
export function withNamedLocks(history: History): History {
  const operations = history.operations.filter(isLockOperation);
  const groups = groupBy(operations, ({ input }) => nameOf(input));
  const isShared = [...groups.values()].some((group) =>
    group.some(({ process }) => process !== group[0]?.process),
  );
  return (isShared && withPerProcessLocks(history)) || history;
}

/** Treats the arguments of lock operations as lock names. Returns undefined unless there are several and no keys. */
export function withPerProcessLocks(history: History): History | undefined {
  const operations = history.operations.filter(isLockOperation);
  if (operations.some(({ key, input }) => key !== undefined || input === null)) return undefined;
  if (new Set(operations.map(({ input }) => nameOf(input))).size < 2) return undefined;
  return mapOperations(history, (operation) => {
    if (!isLockOperation(operation)) return operation;
    const key = nameOf(operation.input);
    // A result that repeats the name is not a fencing token.
    return {
      ...operation,
      key,
      input: null,
      output: nameOf(operation.output) === key ? null : operation.output,
    };
  });
}

/** Returns the steps in a transaction's response, or else in its request. */
function executedSteps({ type, input, output }: Operation): readonly Step[] {
  const reported = type === 'ok' ? stepsOf(output) : [];
  return reported.length > 0 ? reported : stepsOf(input);
}

/** Returns whether each transaction writes one register or reads distinct ones, as in Jepsen's long-fork workload. */
export function isLongForkWorkload({ operations }: History): boolean {
  let hasMultiRead = false;
  for (const operation of operations) {
    const steps = operation.f === INSPECT ? [] : executedSteps(operation);
    if (steps.length <= 1) continue;
    if (!steps.every(isReadStep) || new Set(steps.map(keyOfStep)).size < steps.length) return false;
    hasMultiRead = true;
  }
  return hasMultiRead;
}

/** Converts the transactions of a long-fork workload to writes and multi-key reads. */
export const asRegisters = (history: History): History =>
  mapOperations(history, (operation) => {
    const steps = executedSteps(operation);
    const [first] = steps;
    if (!first) return operation;
    if (!isReadStep(first)) {
      const [, , value = null] = first;
      return { ...operation, f: 'write', key: keyOfStep(first), input: value, output: value };
    }
    const input = Object.fromEntries(steps.map((step) => [keyOfStep(step), null]));
    const values = Object.fromEntries(steps.map((step) => [keyOfStep(step), step[2] ?? null]));
    return { ...operation, f: 'multi-read', input, output: operation.type === 'ok' ? values : null };
  });

/** Renames all transactions to `txn`. Some histories name read-only and write-only ones differently. */
export const asTransactions = (history: History): History =>
  mapOperations(history, (operation) => ({ ...operation, f: 'txn' }));

/** Converts the writes of comments to additions to a set. */
export const asSet = (history: History): History =>
  mapOperations(history, (operation) =>
    operation.f === 'write' || operation.f === 'insert' ? { ...operation, f: 'add' } : operation,
  );

/**
 * Returns whether every counter total that was read was produced by a transaction that read it back. Totals then identify
 * writes, as the unique values of registers do.
 */
export function totalsIdentifyWrites({ operations }: History): boolean {
  const written = new Set<string>();
  const read = new Set<string>();
  for (const { f, type, output } of operations) {
    if (f === INSPECT || type !== 'ok') continue;
    const reported = stepsOf(output);
    const steps =
      reported.every(([, , amount = null]) => amount === null || isInteger(amount)) && withTotals(reported);
    if (!steps) return false;
    for (const step of steps) {
      const [, key, total = null] = step;
      if (total !== null) (isReadStep(step) ? read : written).add(formatJson([key, total]));
      else if (!isReadStep(step)) return false;
    }
  }
  return written.size > 0 && [...read].every((total) => written.has(total)) && !mayRepeatTotals(operations);
}

/** Returns whether a transaction without a result may have restored an earlier total. It cannot if the counter is monotonic. */
function mayRepeatTotals(operations: readonly Operation[]): boolean {
  const increments = operations.flatMap(({ f, type, input, output }) => {
    if (f === INSPECT || type === 'fail') return [];
    const isReported = type === 'ok' && stepsOf(output).length > 0;
    return stepsOf(input).flatMap((step) => (isReadStep(step) ? [] : [{ step, isReported }]));
  });
  return [...groupBy(increments, ({ step }) => counterOf(step)).values()].some((group) => {
    const isMonotonic =
      group.every(({ step }) => amountOf(step) > 0) || group.every(({ step }) => amountOf(step) < 0);
    return !isMonotonic && group.some(({ isReported }) => !isReported);
  });
}

/** Converts counter increments to writes of the resulting totals. */
export const asWritesOfTotals = (history: History): History =>
  mapOperations(history, (operation) => {
    const output = operation.type === 'ok' ? (withTotals(stepsOf(operation.output)) ?? null) : null;
    // Increments without a result can be dropped, because `totalsIdentifyWrites` has shown that no client read them.
    const input = stepsOf(operation.input).filter(isReadStep);
    return { ...operation, f: 'txn', input: input as Value, output: output as Value };
  });

/** Counters start at zero, but registers start at null. */
const totalOf = (amount: Integer): Value => (amount === 0 ? null : amount);

/** The keys `1` and `"1"` are different counters. */
const counterOf = ([, key]: Step): string => formatJson(key);

/** Returns the total that a step read, or the amount that it added, which defaults to 1. */
const amountOf = (step: Step): Integer => (step[2] ?? (isReadStep(step) ? 0 : 1)) as Integer;

/** Replaces each increment with a read and a write. Returns undefined if the transaction does not read the total back. */
function withTotals(steps: readonly Step[]): readonly Step[] | undefined {
  const result: Step[] = [];
  const pending = new Map<string, Integer>();
  for (const step of steps) {
    const [, key] = step;
    const amount = amountOf(step);
    const counter = counterOf(step);
    const increment = pending.get(counter);
    if (!isReadStep(step)) {
      pending.set(counter, addExact(increment ?? 0, amount));
      continue;
    }
    if (pending.delete(counter)) {
      result.push(
        ['r', key, totalOf(addExact(amount, -(increment as Integer)))],
        ['w', key, totalOf(amount)],
      );
    }
    result.push(['r', key, totalOf(amount)]);
  }
  return pending.size === 0 ? result : undefined;
}
