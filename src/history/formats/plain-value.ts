import { EdnMap, OwnNotation } from '../edn-data.js';
import type { Value } from '../event.js';
import { formatJson } from '../format-json.js';

/** Returns the JSON that is nearest to a value: `a` for `:a`, and maps and lists without tags. */
export function plainOf(value: Value): Value {
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof OwnNotation) return value.plain;
  if (value instanceof EdnMap) {
    return Object.fromEntries(value.pairs.map(([name, item]) => [nameOf(name), plainOf(item)]));
  }
  if (Array.isArray(value)) return Array.from(value as readonly Value[], plainOf);
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, plainOf(item)]));
}

/** Returns a value as the name of an entry: a text by itself, any other value by its JSON. */
export function nameOf(value: Value): string {
  const plain = plainOf(value);
  return typeof plain === 'string' ? plain : formatJson(plain);
}
