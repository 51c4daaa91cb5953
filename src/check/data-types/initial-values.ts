import type { Anomaly } from '../../api/anomaly.js';
import type { GuaranteeResult } from '../../api/verdict.js';
import type { Value } from '../../history/event.js';
import type { History, Operation } from '../../history/operation.js';
import { isReadStep, keyOfStep, stepsOf } from '../../history/steps.js';
import { isFields, isList, scalarOf } from '../core/values.js';

/** Initial values of registers by key; null if a key is missing. */
export type InitialValues = ReadonlyMap<string | undefined, Value>;

const reading: ReadonlySet<string> = new Set(['read', 'get', 'r', 'multi-read']);
const comparing: ReadonlySet<string> = new Set(['cas', 'compare-and-set']);

/** A register's key, and a value of the register. */
type Entry = readonly [key: string | undefined, value: Value];

/**
 * Returns the values that an operation saw in registers and had not written itself: those of reads, and the value that
 * a compare-and-set replaced.
 */
function seenBy({ f, type, key, input, output }: Operation): readonly Entry[] {
  if (type !== 'ok') return [];
  if (f === 'txn') {
    const own = new Set<string>();
    return stepsOf(output).flatMap((step): readonly Entry[] => {
      const name = keyOfStep(step);
      if (isReadStep(step)) return own.has(name) ? [] : [[name, step[2] ?? null]];
      own.add(name);
      return [];
    });
  }
  if (reading.has(f))
    return f === 'multi-read' && isFields(output) ? Object.entries(output) : [[key, output]];
  return comparing.has(f) && isList(input) && output !== false ? [[key, input[0] ?? null]] : [];
}

/** Returns the values that an operation tried to write. */
function writtenBy({ f, key, input }: Operation): readonly Entry[] {
  if (f === 'txn') {
    return stepsOf(input).flatMap((step) => (isReadStep(step) ? [] : [[keyOfStep(step), step[2] ?? null]]));
  }
  if (reading.has(f)) return [];
  const values = comparing.has(f) && isList(input) ? input.slice(1) : [input];
  return values.map((value) => [key, value]);
}

const isSame = (a: Value, b: Value): boolean => scalarOf(a) === scalarOf(b);

/**
 * Returns the initial values of registers, as far as the history shows them: for each key the first value seen, unless
 * it had been written by then. Other keys are missing.
 * @param counts which writes count: those that had `begun` before the operation that saw the value ended, or only
 *   those that had `ended` before it began
 */
export function inferInitialValues({ operations }: History, counts: 'invoked' | 'completed'): InitialValues {
  const first = new Map<string | undefined, { readonly by: Operation; readonly value: Value }>();
  for (const by of operations) {
    for (const [key, value] of seenBy(by)) {
      if (by.completedIndex < (first.get(key)?.by.completedIndex ?? Infinity)) first.set(key, { by, value });
    }
  }
  for (const operation of operations) {
    for (const [key, written] of writtenBy(operation)) {
      const seen = first.get(key);
      if (!seen || !isSame(written, seen.value)) continue;
      // Transactions write unique values, so this is the write that was read, even if it came later.
      if (operation.f === 'txn') first.delete(key);
      if (seen.by === operation) continue;
      // A failed write whose value was seen is a more likely source than an initial value, unless values are written
      // repeatedly.
      const isBefore =
        counts === 'invoked'
          ? operation.index < seen.by.completedIndex
          : operation.type !== 'fail' && operation.completedIndex < seen.by.index;
      if (isBefore) first.delete(key);
    }
  }
  const found = Array.from(first, ([key, { value }]) => [key, value] as const);
  return new Map(found.filter(([, value]) => value !== null));
}

/**
 * Returns whether one of these supposed initial values was read from a register before any write to it was acknowledged. Otherwise
 * nothing suggests that the registers were loaded before the history began.
 */
export function isReadBeforeWrites({ operations }: History, values: InitialValues): boolean {
  const firstAcknowledged = new Map<string | undefined, number>();
  // Operations are in order of invocation, so every write that completed before one began has been visited.
  return operations.some((operation) => {
    const isEarly = ([key, value]: Entry): boolean =>
      values.has(key) &&
      isSame(value, values.get(key) ?? null) &&
      operation.index < (firstAcknowledged.get(key) ?? Infinity);
    if (seenBy(operation).some(isEarly)) return true;
    for (const [key] of operation.type === 'ok' ? writtenBy(operation) : [])
      firstAcknowledged.set(key, Math.min(operation.completedIndex, firstAcknowledged.get(key) ?? Infinity));
    return false;
  });
}

/**
 * Returns 0, `''` or false if the registers of a transaction history evidently start with it, as in many published histories: no read
 * returns null, and one returns that value from a key to which no transaction writes it. Any other value may be garbage, so only the
 * user can declare it to be the initial one.
 */
export function zeroValueIn({ operations }: History): Value | undefined {
  const read = new Map<string, Value>();
  const written = new Set<string>();
  for (const { type, input, output } of operations) {
    for (const step of stepsOf(type === 'ok' ? output : input)) {
      const value = step[2] ?? null;
      if (value || (isReadStep(step) && type !== 'ok')) continue;
      if (!isReadStep(step)) written.add(`${keyOfStep(step)} ${value}`);
      else if (value === null) return undefined;
      else read.set(`${keyOfStep(step)} ${value}`, value);
    }
  }
  return [...read].find(([name]) => !written.has(name))?.[1];
}

/**
 * Returns the history as if registers had held null at first, which the checkers of registers assume: reads answer null
 * instead of the initial value. Returns undefined if the initial value cannot be distinguished from others, because a
 * client writes it or null, or reads null.
 */
export function withNullAsInitial(history: History, initial: InitialValues): History | undefined {
  const isInitial = (key: string | undefined, value: Value): boolean => {
    const held = initial.get(key);
    return held !== undefined && isSame(value, held);
  };
  const isUnclear = (operation: Operation): boolean =>
    writtenBy(operation).some(
      ([key, value]) => initial.has(key) && (value === null || isInitial(key, value)),
    ) || seenBy(operation).some(([key, value]) => initial.has(key) && value === null);
  if (history.operations.some(isUnclear)) return undefined;
  const emptied = (key: string | undefined, value: Value): Value => (isInitial(key, value) ? null : value);
  return {
    ...history,
    operations: history.operations.map((operation): Operation => {
      const { f, key, output } = operation;
      if (operation.type !== 'ok' || !reading.has(f)) return operation;
      if (f !== 'multi-read' || !isFields(output)) return { ...operation, output: emptied(key, output) };
      const entries = Object.entries(output).map(([one, value]) => [one, emptied(one, value)] as const);
      return { ...operation, output: Object.fromEntries(entries) };
    }),
  };
}

/**
 * Returns the history with a write of each initial value before all other operations, for models whose registers hold
 * null at first. The indexes of these writes are negative.
 * @param f name of the writes: `write` or `swap`
 */
export function withInitialWrites(history: History, initial: InitialValues, f: string): History {
  const writes = Array.from(initial, ([key, value], position): Operation => {
    const index = 2 * (position - initial.size);
    const times = { invokedAt: 0, completedAt: 0, endedAt: 0 };
    const output = f === 'swap' ? null : value;
    const about = key === undefined ? {} : { key };
    return {
      index,
      process: -1,
      f,
      ...about,
      input: value,
      output,
      type: 'ok',
      ...times,
      completedIndex: index + 1,
    };
  });
  return { ...history, operations: [...writes, ...history.operations] };
}

const answering: ReadonlySet<string> = new Set(['read', 'get', 'add-and-get']);
const isCount = (value: Value | undefined): value is number => Number.isSafeInteger(value);

/**
 * Returns the initial values of counters, as far as the history shows them, by key: the first answer, if no change of
 * the counter had begun by then. Keys without such an answer are missing; their counters begin at 0.
 */
export function inferInitialCounts({ operations }: History): InitialValues {
  const first = new Map<string | undefined, Operation>();
  for (const operation of operations) {
    if (operation.type !== 'ok' || !answering.has(operation.f) || !isCount(operation.output)) continue;
    const known = first.get(operation.key);
    if (!known || operation.completedIndex < known.completedIndex) first.set(operation.key, operation);
  }
  const isChange = ({ f }: Operation): boolean => f !== 'read' && f !== 'get';
  for (const operation of operations) {
    const read = first.get(operation.key);
    if (read && isChange(operation) && operation.index < read.completedIndex) first.delete(operation.key);
  }
  const found = Array.from(first, ([key, { output }]) => [key, output] as const);
  return new Map(found.filter(([, value]) => value !== 0));
}

/** Returns the history as if all counters had begun at 0. */
export function withCountersFromZero(history: History, initial: InitialValues): History {
  const reduced = (operation: Operation): Operation => {
    const held = initial.get(operation.key);
    if (!isCount(held) || !answering.has(operation.f) || !isCount(operation.output)) return operation;
    return { ...operation, output: operation.output - held };
  };
  return { ...history, operations: history.operations.map(reduced) };
}

/** Converts the numbers in the anomalies of such a history back to those that clients saw. */
export function withInitialCounts(
  results: readonly GuaranteeResult[],
  initial: InitialValues,
): readonly GuaranteeResult[] {
  const restore = (anomaly: Anomaly): Anomaly => {
    const offset = initial.get(anomaly.key);
    if (!isCount(offset)) return anomaly;
    const facts = Object.entries(anomaly.facts).map(
      ([name, value]) => [name, isCount(value) ? value + offset : value] as const,
    );
    return { ...anomaly, facts: Object.fromEntries(facts) };
  };
  return results.map((result) => ({ ...result, anomalies: result.anomalies.map(restore) }));
}

/** Returns the same initial value for every key in a history. */
export function forAllKeys(initial: Value, { operations }: History): InitialValues {
  const keys = operations.flatMap(({ f, key, input, output }): readonly (string | undefined)[] => {
    if (f === 'txn') return stepsOf(input).map(keyOfStep);
    return f === 'multi-read' && isFields(output) ? Object.keys(output) : [key];
  });
  return new Map(keys.map((key) => [key, initial]));
}
