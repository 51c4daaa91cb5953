import type { Scalar } from 'porcupine-ts';
import { MarkedList } from '../../history/edn.js';
import { isList, isMap, type Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';

/** A map value. */
export type Fields = Readonly<Record<string, Value>>;

/**
 * Converts a value to a primitive, so that `===` compares contents. Collections become their canonical text, and strings
 * that could be mistaken for such a text are quoted.
 */
export function scalarOf(value: Value): Scalar {
  if (typeof value === 'object' && value !== null) return contentOf(value);
  return typeof value === 'string' && /^["[{#]/.test(value) ? formatJson(value) : value;
}

/** Returns whether two values have the same content. */
export const isSameValue = (a: Value, b: Value): boolean => a === b || scalarOf(a) === scalarOf(b);

/** Returns a value as a name: a string unchanged, and anything else as JSON. */
export const nameOf = (value: Value): string => (typeof value === 'string' ? value : formatJson(value));

/** Returns the canonical text of a value, which is JSON except for sets and tagged lists. */
export function contentOf(value: Value): string {
  if (isList(value)) {
    const items = Array.from(value, contentOf).join();
    return value instanceof MarkedList ? `${value.mark}{${items}}` : `[${items}]`;
  }
  if (!isMap(value)) return formatJson(value);
  const names = Object.keys(value).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${contentOf(value[name] ?? null)}`).join()}}`;
}
