// The steps of transactions, which Elle calls micro-operations.

import { isList, type Value } from './event.js';
import { formatJson } from './json.js';

/** A step of a transaction: `["r", "x", null]`, `["w", "x", 3]` or `["append", "x", 3]`. */
export type Step = readonly [name: string, key: Value, value?: Value];

/** Names of the steps in the histories of Jepsen, Elle and Maelstrom. */
export const stepNames: ReadonlySet<Value> = new Set([
  'r',
  'read',
  'w',
  'write',
  'append',
  'add',
  'remove',
  'inc',
  'send',
  'poll',
]);

const isStep = (item: Value): boolean => isList(item) && item.length <= 3 && stepNames.has(item[0] as Value);

/** Returns whether a list is nonempty and consists of transaction steps. */
export const isListOfSteps = (items: readonly Value[]): boolean => items.length > 0 && items.every(isStep);

/** Returns the steps of a transaction, or an empty list for any other value. */
export const stepsOf = (value: Value): readonly Step[] =>
  isList(value) && isListOfSteps(value) ? (value as Step[]) : [];

/** Returns whether a value consists of micro-operations on logs: `[["send", "x", 3], ["poll"]]`. */
export const isLogTransaction = (value: Value): value is Value & readonly Step[] =>
  Array.isArray(value) && value.length > 0 && value.every(isLogStep);

const isLogStep = (item: Value): boolean => Array.isArray(item) && (item[0] === 'send' || item[0] === 'poll');

/** Returns whether a step is a read. */
export const isReadStep = (step: Step): boolean => step[0] === 'r' || step[0] === 'read';

/** Returns the key that a step accesses, as a string. */
export function keyOfStep(step: Step): string {
  const key = step[1];
  if (typeof key === 'string') return key;
  return Number.isInteger(key) ? `${key as number}` : formatJson(key ?? null);
}
