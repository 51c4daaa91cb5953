import type { Scalar, Whole } from 'porcupine-ts';
import { MarkedList } from '../../history/edn-data.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/format-json.js';
import type { Operation } from '../../history/operation.js';
import { Unfit } from './unfit.js';

/**
 * Converts a value to one that models can compare. Lists, sets and maps become texts, equal ones the same text. Other
 * texts that begin like these are quoted.
 */
export function scalarOf(value: Value): Scalar {
  if (typeof value === 'object' && value !== null) return contentOf(value);
  return typeof value === 'string' && /^["[{#]/.test(value) ? formatJson(value) : value;
}

/** Converts a value like `scalarOf`, but keeps texts, because others are appended to them. */
export const textOf = (value: Value): Scalar => (typeof value === 'string' ? value : scalarOf(value));

/** Returns a text that only equal values share. Except for sets and tagged lists, it is JSON. */
export function contentOf(value: Value): string {
  if (typeof value !== 'object' || value === null) return formatJson(value);
  if (Array.isArray(value)) {
    const items = Array.from(value as readonly Value[], contentOf).join();
    return value instanceof MarkedList ? `${value.mark}{${items}}` : `[${items}]`;
  }
  const names = Object.keys(value).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${contentOf((value as Fields)[name] ?? null)}`).join()}}`;
}

/** The entries of a map, by name. */
export type Fields = Readonly<Record<string, Value>>;

export const isFields = (value: Value): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const isList = (value: Value): value is readonly Value[] => Array.isArray(value);

/** Converts a value to an item of a queue or stack. */
export function itemOf(value: Value): string | number | bigint {
  if (value === null) throw new Unfit('a value other than null, which stands for "empty"');
  const item = scalarOf(value);
  return typeof item === 'boolean' || item === null ? String(item) : item;
}

/** Converts the value that was removed from a queue or stack; null if it was empty. */
export const takenOf = (value: Value): string | number | bigint | null =>
  value === null ? null : itemOf(value);

export function numberOf(value: Value): Whole {
  if (typeof value !== 'number' && typeof value !== 'bigint') throw new Unfit('a number');
  return value;
}

/** Returns the expected and the new value of a compare-and-set. */
export function pairOf(value: Value, of = scalarOf): readonly [expected: Scalar, value: Scalar] {
  if (!isList(value) || value.length !== 2) throw new Unfit('[EXPECTED, NEW]');
  return [of(value[0] ?? null), of(value[1] ?? null)];
}

/** Returns the key that an operation must have. */
export function keyOf({ key }: Operation): string {
  if (key === undefined) throw new Unfit('a key');
  return key;
}

/** Returns whether an operation changed anything, or null if its answer does not say so. */
export const changeOf = ({ output }: Operation): boolean | null =>
  typeof output === 'boolean' ? output : null;
