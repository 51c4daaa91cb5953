import { showName, showString, showText } from '../base/escape.js';
import { MarkedList } from './edn-data.js';
import type { Value } from './event.js';
import { digitsOf, textOfValue } from './long-fraction.js';
import type { Notations } from './operation.js';

/** Approximate number of characters shown of a value by default. */
const DEFAULT_LENGTH = 48;
const MAX_DEPTH = 6;

/** How the file that is reported writes what JSON lacks. */
let notations: Notations | undefined;

/**
 * Shows keys and values from now on as the file of a history writes them, such as `:a`. A command reads one file, so all
 * that it prints or draws is about that.
 * @param own notations of the file; undefined if it has no others than JSON
 */
export function showAsWritten(own: Notations | undefined): void {
  notations = own;
}

/** Formats a key of a history as its file writes it, or like `showName`. */
export function showKey(key: string, length = 32): string {
  const written = notations?.values.get(key) ?? notations?.names.get(key) ?? QUOTED.exec(key)?.[0];
  return written === undefined ? showName(key, length) : showText(written, length);
}

/** A text that is a key beside a number with the same digits has quotes. */
const QUOTED = /^"[^"\\]*"$/;

/**
 * Formats a value for people: much like JSON, but shortened and with invisible characters made visible.
 * @param length approximate number of characters to keep
 */
export function showValue(value: Value, length = DEFAULT_LENGTH): string {
  return show(value, length, 0);
}

function show(value: Value, length: number, depth: number): string {
  if (typeof value === 'string') {
    const written = notations?.values.get(value) ?? digitsOf(value);
    return written === undefined
      ? showString(textOfValue(value), Math.max(8, length))
      : showText(written, Math.max(8, length));
  }
  if (typeof value !== 'object' || value === null) return String(value);
  if (depth === MAX_DEPTH) return '…';
  if (Array.isArray(value)) {
    const items = list(value as readonly Value[], length, (item, left) => show(item, left, depth + 1));
    const mark = value instanceof MarkedList ? value.mark : '';
    return mark.endsWith('#') ? `${showText(mark)}{${items}}` : `${showText(mark)}[${items}]`;
  }
  const fields = Object.entries(value);
  const showField = ([name, field]: readonly [string, Value], left: number): string => {
    const written = notations?.names.get(name);
    const shown = written === undefined ? `${showName(name)}:` : showText(written, 32);
    return `${shown} ${show(field, left, depth + 1)}`;
  };
  // A map with a tag is the only field of a map that is named like the tag.
  const isTagged = fields.length === 1 && notations?.names.get(fields[0]?.[0] ?? '')?.startsWith('#');
  return isTagged ? showField(fields[0] as [string, Value], length) : `{${list(fields, length, showField)}}`;
}

function list<T>(items: readonly T[], length: number, showItem: (item: T, left: number) => string): string {
  let text = '';
  for (const [index, item] of items.entries()) {
    const separator = index > 0 ? ', ' : '';
    if (text.length >= length) return `${text}${separator}… ${items.length - index} more`;
    text += separator + showItem(item, Math.max(0, length - text.length));
  }
  return text;
}
