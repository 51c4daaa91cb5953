import { OwnNotation } from '../edn-data.js';
import type { Value } from '../event.js';
import { stepNames } from '../steps.js';
import type { ForeignEvent } from './foreign-event.js';

/**
 * Returns whether a value is a list of micro-operations of a transaction, as in Elle: `[["append", "x", 1], ["r", "y",
 * null]]`.
 */
export const isTransaction = (value: Value | undefined): boolean =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.every((item: Value) => Array.isArray(item) && typeof item[0] === 'string');

/** Returns whether an event is one of a transaction. Elle's may lack the name of the operation. */
export const isAboutTransaction = ({ f, value }: ForeignEvent): boolean =>
  f === 'txn' || isTransaction(value);

/**
 * Replaces the keywords that name the steps of a transaction by words, in the value itself: a file may have millions of
 * them, and copies would take most of the time of reading it.
 */
export function nameSteps({ f, value }: ForeignEvent): void {
  if ((f !== 'txn' && f !== undefined && f !== null) || !Array.isArray(value)) return;
  for (const step of value as readonly Value[]) {
    if (!Array.isArray(step)) continue;
    const [name] = step as readonly Value[];
    if (name instanceof OwnNotation && stepNames.has(name.plain)) (step as Value[])[0] = name.plain;
  }
}

/** Returns the values in an event, without the names of the steps of a transaction. */
export function valuesIn({ f, key = null, value = null }: ForeignEvent): readonly Value[] {
  if (f !== 'txn' && !isTransaction(value)) return [key, value];
  const steps = Array.isArray(value) ? (value as readonly Value[]) : [value];
  return [
    key,
    ...steps.flatMap((step) => (Array.isArray(step) ? (step as readonly Value[]).slice(1) : [step])),
  ];
}
