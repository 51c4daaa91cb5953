import type { Scalar } from 'porcupine-ts';
import { MarkedList } from '../../history/edn.js';
import type { Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';

/**
 * Converts a value to one that models can compare. Lists, sets and maps become texts, equal ones the same text. Other
 * texts that begin like these are quoted.
 */
export function scalarOf(value: Value): Scalar {
  if (typeof value === 'object' && value !== null) return contentOf(value);
  return typeof value === 'string' && /^["[{#]/.test(value) ? formatJson(value) : value;
}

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
