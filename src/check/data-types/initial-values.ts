// Infers what registers and counters contained before a history began, and rewrites the history for checkers, which assume
// that registers start at null and counters at 0.

import { mapOperations } from './normalize.js';
import type { Anomaly } from '../../api/anomaly.js';
import type { GuaranteeResult } from '../../api/verdict.js';
import { isList, isMap, type Value } from '../../history/event.js';
import type { History, Operation } from '../../history/operation.js';
import { isReadStep, keyOfStep, stepsOf } from '../../history/steps.js';
import { isSameValue } from '../core/values.js';

/** Initial values by key. A missing key has the default. */
export type InitialValues = ReadonlyMap<string | undefined, Value>;

type Entry = readonly [key: string | undefined, value: Value];

const READS: ReadonlySet<string> = new Set(['read', 'get', 'r', 'multi-read']);
const CAS: ReadonlySet<string> = new Set(['cas', 'compare-and-set']);

/** Returns the external reads of an operation, including the value that a compare-and-set replaced. */
function readBy({ f, type, key, input, output }: Operation): readonly Entry[] {
  if (type !== 'ok') return [];
  if (f === 'txn') {
    const written = new Set<string>();
    return stepsOf(output).flatMap((step): readonly Entry[] => {
      const name = keyOfStep(step);
      if (!isReadStep(step)) written.add(name);
      return written.has(name) ? [] : [[name, step[2] ?? null]];
    });
  }
  if (READS.has(f)) return f === 'multi-read' && isMap(output) ? Object.entries(output) : [[key, output]];
  return CAS.has(f) && isList(input) && output !== false ? [[key, input[0] ?? null]] : [];
}

/** Returns the values that an operation tried to write. */
function writtenBy({ f, key, input }: Operation): readonly Entry[] {
  if (f === 'txn') {
    return stepsOf(input).flatMap((step) => (isReadStep(step) ? [] : [[keyOfStep(step), step[2] ?? null]]));
  }
  if (READS.has(f)) return [];
  const values = CAS.has(f) && isList(input) ? input.slice(1) : [input];
  return values.map((value) => [key, value]);
}

/** Returns, for each key, the first read to complete and its value. */
function firstReads({ operations }: History, entriesOf: (operation: Operation) => readonly Entry[]) {
  const first = new Map<string | undefined, { readonly read: Operation; readonly value: Value }>();
  for (const read of operations) {
    for (const [key, value] of entriesOf(read)) {
      if (read.completedIndex < (first.get(key)?.read.completedIndex ?? Infinity))
        first.set(key, { read, value });
    }
  }
  return first;
}

/**
 * Returns the first value read from each register, unless a write explains it.
 * @param writes which writes count: those `invoked` before the read completed, or only those `completed` before it began
 */
export function inferInitialValues(history: History, writes: 'invoked' | 'completed'): InitialValues {
  const first = firstReads(history, readBy);
  for (const write of history.operations) {
    for (const [key, value] of writtenBy(write)) {
      const candidate = first.get(key);
      if (!candidate || !isSameValue(value, candidate.value)) continue;
      const { read } = candidate;
      // If values are unique, even a failed write is a more likely source than an initial value.
      const isEarlier =
        writes === 'invoked'
          ? write.index < read.completedIndex
          : write.type !== 'fail' && write.completedIndex < read.index;
      // Transactions write unique values, so the read observed this write even if it came later.
      if (write.f === 'txn' || (write !== read && isEarlier)) first.delete(key);
    }
  }
  return new Map([...first].flatMap(([key, { value }]) => (value === null ? [] : [[key, value]])));
}

/** Returns whether one of the values was read before any write to its key completed, which suggests preloading. */
export function isReadBeforeWrites({ operations }: History, values: InitialValues): boolean {
  const firstAcknowledged = new Map<string | undefined, number>();
  const acknowledgedAt = (key: string | undefined): number => firstAcknowledged.get(key) ?? Infinity;
  // Operations are in invocation order, so every write that completed before an operation has been visited.
  for (const operation of operations) {
    for (const [key, value] of readBy(operation)) {
      if (isInitial(values, key, value) && operation.index < acknowledgedAt(key)) return true;
    }
    for (const [key] of operation.type === 'ok' ? writtenBy(operation) : []) {
      firstAcknowledged.set(key, Math.min(operation.completedIndex, acknowledgedAt(key)));
    }
  }
  return false;
}

const isInitial = (values: InitialValues, key: string | undefined, value: Value): boolean =>
  values.has(key) && isSameValue(value, values.get(key) ?? null);

/**
 * Returns 0, `''` or false if transactional registers evidently start with that value, as in many published histories: no
 * read returns null, and one returns that value even though it was never written to the key. Any other value may be garbage,
 * so only the user can declare it initial.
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

/** Returns the same initial value for every key in a history. */
export function forAllKeys(initial: Value, { operations }: History): InitialValues {
  const keys = operations.flatMap(({ f, key, input, output }): readonly (string | undefined)[] => {
    if (f === 'txn') return stepsOf(input).map(keyOfStep);
    return f === 'multi-read' && isMap(output) ? Object.keys(output) : [key];
  });
  return new Map(keys.map((key) => [key, initial]));
}

/**
 * Replaces initial values with null in all reads. Returns undefined if that would be ambiguous, because a client writes
 * the initial value, or writes or reads null.
 */
export function withNullAsInitial(history: History, initial: InitialValues): History | undefined {
  const isNull = ([key, value]: Entry): boolean => initial.has(key) && value === null;
  const isAmbiguous = (operation: Operation): boolean =>
    writtenBy(operation).some((entry) => isNull(entry) || isInitial(initial, ...entry)) ||
    readBy(operation).some(isNull);
  if (history.operations.some(isAmbiguous)) return undefined;
  const replace = (...[key, value]: Entry): Value => (isInitial(initial, key, value) ? null : value);
  return mapOperations(history, (operation) => {
    const { f, type, key, output } = operation;
    if (type !== 'ok' || !READS.has(f)) return operation;
    if (f !== 'multi-read' || !isMap(output)) return { ...operation, output: replace(key, output) };
    const entries = Object.entries(output).map(([name, value]) => [name, replace(name, value)] as const);
    return { ...operation, output: Object.fromEntries(entries) };
  });
}

/** Prepends a write of each initial value to a history. These writes have negative indexes. */
export function withInitialWrites(history: History, initial: InitialValues, f: 'write' | 'swap'): History {
  const fields = { process: -1, f, type: 'ok', invokedAt: 0, completedAt: 0, endedAt: 0 } as const;
  const writes = Array.from(initial, ([key, input], position): Operation => {
    const index = 2 * (position - initial.size);
    const output = f === 'swap' ? null : input;
    return { ...fields, index, completedIndex: index + 1, input, output, ...(key !== undefined && { key }) };
  });
  return { ...history, operations: [...writes, ...history.operations] };
}

const isCount = (value: Value | undefined): value is number => Number.isSafeInteger(value);

const returnsCount = (operation: Operation): operation is Operation & { readonly output: number } =>
  ['read', 'get', 'add-and-get'].includes(operation.f) && isCount(operation.output);

/** Returns the first value read from each counter, unless it is 0 or an update had begun by then. */
export function inferInitialCounts(history: History): InitialValues {
  const first = firstReads(history, (read) =>
    read.type === 'ok' && returnsCount(read) ? [[read.key, read.output]] : [],
  );
  for (const { f, key, index } of history.operations) {
    if (f !== 'read' && f !== 'get' && index < (first.get(key)?.read.completedIndex ?? -Infinity))
      first.delete(key);
  }
  return new Map([...first].flatMap(([key, { value }]) => (value === 0 ? [] : [[key, value]])));
}

/** Subtracts the initial values from all counter reads. */
export const withCountersFromZero = (history: History, initial: InitialValues): History =>
  mapOperations(history, (operation) => {
    const offset = initial.get(operation.key);
    return isCount(offset) && returnsCount(operation)
      ? { ...operation, output: operation.output - offset }
      : operation;
  });

/** Adds the initial values back to the numbers in anomalies, so that they match what clients saw. */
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
