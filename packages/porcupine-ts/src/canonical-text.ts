/**
 * Formats a value so that equal values have equal texts, whatever the order of an object's fields or of the entries of
 * a map or set.
 * @throws TypeError for a function or a symbol, which cannot be compared by content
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
        `Inputs, outputs and states are told apart by their contents, which a ${typeof value} has not; use plain values, or give the model a \`hash\`.`,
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

/** Formats a string as JSON. Short strings mostly need no escapes, and are written faster without a complete check. */
const quoted = (text: string): string =>
  text.length < 24 && /^[\w -]*$/.test(text) ? `"${text}"` : JSON.stringify(text);
