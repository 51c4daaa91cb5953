// Formatting of inputs, outputs and states.

import { UNKNOWN } from './model.js';

/**
 * Formats a value such that structurally equal values yield equal strings, regardless of the order of object fields
 * or of map and set entries.
 * @throws TypeError for a function or a symbol, which cannot be compared structurally
 */
export function canonicalText(value: unknown): string {
  switch (typeof value) {
    case 'string':
      return quoted(value);
    case 'bigint':
      return `${value}n`;
    case 'number':
    case 'boolean':
    case 'undefined':
      return String(value);
    case 'object':
      return value === null ? 'null' : objectText(value);
    default:
      throw new TypeError(
        `Inputs, outputs and states are compared structurally, which is impossible for a ${typeof value}. Use plain data, or define \`hash\` in the model.`,
      );
  }
}

function objectText(value: object): string {
  if (Array.isArray(value)) {
    let text = '[';
    for (const item of value) text += `${canonicalText(item)},`;
    return `${text}]`;
  }
  if (value instanceof Set) return `set{${Array.from(value, canonicalText).sort().join()}}`;
  if (value instanceof Map) {
    const entries = Array.from(value, ([key, item]) => `${canonicalText(key)}:${canonicalText(item)}`);
    return `map{${entries.sort().join()}}`;
  }
  const fields = value as Readonly<Record<string, unknown>>;
  const names = Object.keys(fields);
  if (names.some((name, index) => index > 0 && name < (names[index - 1] as string))) names.sort();
  let text = '{';
  for (const name of names) text += `${quoted(name)}:${canonicalText(fields[name])},`;
  return `${text}}`;
}

/** Quotes a string as JSON, with a fast path for short strings that need no escapes. */
const quoted = (text: string): string =>
  text.length < 24 && /^[\w -]*$/.test(text) ? `"${text}"` : JSON.stringify(text);

/** Like `JSON.stringify`, but also supports `bigint`. */
export function jsonText(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null';
  if (Array.isArray(value)) return `[${value.map(jsonText).join()}]`;
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${jsonText(field)}`).join()}}`;
}

/** Formats the output of an operation, or returns `?` if it is unknown. */
export const outputText = (output: unknown, format: (value: unknown) => string = String): string =>
  output === UNKNOWN ? '?' : format(output);
