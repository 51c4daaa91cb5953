import { MarkedList } from './edn-data.js';
import type { Value } from './event.js';
import { digitsOf, textOfValue } from './long-fraction.js';
import type { Notations } from './operation.js';

/** Approximate number of characters shown of a value by default. */
const DEFAULT_LENGTH = 48;
const MAX_DEPTH = 6;

/**
 * Characters that are invisible or change their neighbours: controls, bidirectional marks, invisible and unassigned
 * characters, lone surrogates, unusual spaces, and combining marks piled upon each other.
 */
const unseen = /[\p{C}\p{Zl}\p{Zp}\p{DI}\u2800]|(?! )\p{Zs}/u;
const mark = /\p{M}/u;
const PILED_MARKS = 2;

const named: { readonly [character: string]: string } = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

function escapeCodePoint(character: string): string {
  const code = character.codePointAt(0) as number;
  return (
    named[character] ??
    (code > 0xffff ? `\\u{${code.toString(16)}}` : `\\u${code.toString(16).padStart(4, '0')}`)
  );
}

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

/** Copies a text with invisible characters made visible, until about `length` characters are used up. */
function visible(text: string, length: number, quoted: boolean): { shown: string; whole: boolean } {
  let shown = '';
  let marks = PILED_MARKS;
  // Only the beginning is read, however long the text is.
  for (const character of text.slice(0, length * 2 + 2)) {
    marks = mark.test(character) ? marks + 1 : 0;
    const piece =
      unseen.test(character) || marks > PILED_MARKS
        ? escapeCodePoint(character)
        : quoted && (character === '"' || character === '\\')
          ? `\\${character}`
          : character;
    if (shown.length + piece.length > length) return { shown, whole: false };
    shown += piece;
  }
  return { shown, whole: text.length <= length * 2 + 2 };
}

/**
 * Formats text of the system under test, such as an error, for people: on one line, shortened, and with invisible
 * characters made visible.
 * @param length approximate number of characters to keep
 */
export function showText(text: string, length = 160): string {
  const { shown, whole } = visible(text, length, false);
  return whole ? shown : `${shown}…${lengthOf(text)}`;
}

/** Returns the first characters of a text without splitting one. */
export function cutText(text: string, length: number): string {
  return text.length <= length ? text : [...text.slice(0, length * 2)].slice(0, length).join('');
}

/** Returns the length of a shortened text, if much of it is missing. */
function lengthOf(text: string): string {
  return text.length < 200 ? '' : ` (${text.length.toLocaleString('en')} characters)`;
}

function showString(text: string, length: number): string {
  const { shown, whole } = visible(text, length, true);
  return whole ? `"${shown}"` : `"${shown}…"${lengthOf(text)}`;
}

/** Formats the name of a key, a node or a field, in quotes unless it is a plain word. */
export function showName(name: string, length = 32): string {
  const plain = name.length <= length && /^[\p{L}\p{N}_][\p{L}\p{N}_.:@/+-]*$/u.test(name);
  return plain ? name : showString(name, length);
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
