import type { Value } from '../event.js';
import { formatJson } from '../format-json.js';
import type { ForeignEvent } from './foreign-event.js';
import { isKeyedValue } from './independent-keys.js';

/** Returns the name of a key; undefined if there is no key. */
export type NameKey = (key: Value | undefined) => string | undefined;

/**
 * Returns a function that names the keys of a source: a text by itself, any other key by its JSON. If a source has both
 * `1` and `"1"`, the text is quoted.
 * @param independent true if values are `[key value]`
 */
export function keyNames(events: readonly ForeignEvent[], independent: boolean): NameKey {
  const [texts, others] = [new Set<string>(), new Set<Value>()];
  for (const { key, value } of events) {
    const own = independent && isKeyedValue(value) ? value[0] : key;
    if (typeof own === 'string') texts.add(own);
    else if (own !== undefined && own !== null) others.add(own);
  }
  const taken = texts.size > 0 ? new Set(Array.from(others, (key) => formatJson(key))) : others;
  return (key) => {
    if (key === undefined || key === null) return undefined;
    return typeof key === 'string' && !taken.has(key) ? key : formatJson(key);
  };
}
