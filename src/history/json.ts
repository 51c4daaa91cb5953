// JSON output that preserves large numbers, and the limit on the nesting of values.

/** A number that `formatJson` writes verbatim, because JavaScript cannot represent it. */
export class Digits {
  readonly digits: string;

  constructor(digits: string) {
    this.digits = digits;
  }
}

/**
 * Like `JSON.stringify`, but also supports `bigint`. Use it for anything that may contain a value from a history.
 * @param indent number of spaces per level, or 0 for a single line
 */
export function formatJson(value: unknown, indent = 0): string {
  if (!hasBigint(value)) return JSON.stringify(value, undefined, indent);
  return stringify(value, indent, '\n') ?? 'null';
}

function hasBigint(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint';
  if (Array.isArray(value)) return value.some(hasBigint);
  if (value instanceof Digits) return true;
  for (const name in value) if (hasBigint((value as Fields)[name])) return true;
  return false;
}

type Fields = Readonly<Record<string, unknown>>;

/** @param lineBreak a newline followed by the indentation of the value's first line */
function stringify(value: unknown, indent: number, lineBreak: string): string | undefined {
  if (typeof value === 'bigint') return String(value);
  if (value instanceof Digits) return value.digits;
  if (typeof value !== 'object' || value === null || 'toJSON' in value) return JSON.stringify(value);
  const isList = Array.isArray(value);
  const inner = lineBreak + ' '.repeat(indent);
  const parts = isList
    ? value.map((item) => stringify(item, indent, inner) ?? 'null')
    : Object.entries(value).flatMap(([name, item]) => {
        const text = stringify(item, indent, inner);
        return text === undefined ? [] : [`${JSON.stringify(name)}:${indent > 0 ? ' ' : ''}${text}`];
      });
  const [open, close] = isList ? '[]' : '{}';
  if (parts.length === 0 || indent === 0) return `${open}${parts.join()}${close}`;
  return `${open}${inner}${parts.join(`,${inner}`)}${lineBreak}${close}`;
}

/** Formats a value for an error message, truncated to 60 characters. */
export function excerpt(value: unknown): string {
  if (value === undefined) return 'missing';
  if (isTooDeep(value))
    return `${Array.isArray(value) ? 'a list' : 'an object'} nested more than ${MAX_LEVELS} levels deep`;
  const text = formatJson(typeof value === 'string' ? value.slice(0, 60) : value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}

/** Maximum nesting depth of lists and maps. Functions on values are recursive, so this bounds their stack usage. */
export const MAX_LEVELS = 200;

/** Error message for a value that exceeds `MAX_LEVELS`. */
export const TOO_DEEP = `a value is nested more than ${MAX_LEVELS} levels deep`;

/** Returns whether a value is nested more than `levels` deep. */
export function isTooDeep(value: unknown, levels = MAX_LEVELS): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (levels === 0) return true;
  if (Array.isArray(value)) {
    for (const item of value) if (isTooDeep(item, levels - 1)) return true;
    return false;
  }
  for (const name in value) if (isTooDeep((value as Fields)[name], levels - 1)) return true;
  return false;
}
