// A recursive descent parser for EDN and JSON that tracks line numbers and preserves exact values.

import {
  type EdnEntry,
  EdnMap,
  EdnScalar,
  keyToString,
  markedList,
  parseCharacter,
  parseEdnToken,
  tagged,
} from './edn.js';
import { HistoryError, isList, TruncatedInputError, type Value } from './event.js';
import { excerpt, formatJson, isTooDeep, MAX_LEVELS, TOO_DEEP } from './json.js';
import { escapeNumeric, parseNumber } from './numbers.js';

/** The syntax of a file: EDN, which Jepsen writes, or JSON. */
export type Notation = 'edn' | 'json';

/** Maximum nesting depth, so that a malicious file cannot overflow the stack. */
const MAX_NESTED = 500;

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f' };

const CLOSERS: Readonly<Record<string, string>> = { '[': ']', '(': ')', '{': '}' };

const TAB = 9;
const LINE_BREAK = 10;
const SPACE = 32;
const QUOTE = 34;
const HASH = 35;
const COMMA = 44;
const ZERO = 48;
const NINE = 57;
const COLON = 58;
const SEMICOLON = 59;
const BACKSLASH = 92;

/** Lookup table of the character codes that end a token. */
const ENDS_TOKEN = new Uint8Array(128);
for (const character of '\t\n\v\f\r ,()[]{}";') ENDS_TOKEN[character.charCodeAt(0)] = 1;

/**
 * Reads a sequence of EDN or JSON forms. One parser handles both, because they differ in little more than JSON's
 * colon after each key.
 *
 * Data that JSON cannot represent is returned as `EdnScalar`, `EdnMap` or `MarkedList`, which `toPlainJson` and
 * `normalizeValues` convert to JSON. Comments and `#_` forms are skipped.
 */
export class NotationReader {
  readonly #text: string;
  readonly #isJson: boolean;
  /** Cache of keywords, since a file repeats a few of them many times. */
  readonly #keywords = new Map<string, Value>();
  #offset = 0;
  #line: number;
  #depth = 0;
  /** Tag of the next form, such as `uuid`, or empty. */
  #tag = '';

  /** @param line number of the text's first line */
  constructor(text: string, notation: Notation, line = 1) {
    this.#text = text;
    this.#isJson = notation === 'json';
    this.#line = line;
  }

  /** One-based number of the current line. */
  get line(): number {
    return this.#line;
  }

  /** Returns a function that moves the reader back to its current position. */
  bookmark(): () => void {
    const [offset, line] = [this.#offset, this.#line];
    return () => {
      this.#offset = offset;
      this.#line = line;
    };
  }

  /** Skips whitespace and tags, and returns the first character of the next form, or an empty string at the end. */
  peek(): string {
    this.#skipSpace();
    while (this.#text.charCodeAt(this.#offset) === HASH && this.#isTag()) {
      this.#tag = this.#token().slice(1);
      this.#skipSpace();
    }
    return this.#text.charAt(this.#offset);
  }

  /** Enters the next form, which must be a collection, and yields the line of each item. The caller must read the item. */
  *items(): Generator<number> {
    const opener = this.peek();
    const line = this.#line;
    this.#tag = '';
    this.#offset++;
    while (!this.#closes(opener, line)) yield this.#line;
  }

  /** Consumes the closing delimiter of the collection that `opener` started on `line`, if it comes next. */
  #closes(opener: string, line: number): boolean {
    this.#skipSpace();
    const character = this.#text.charAt(this.#offset);
    if (character === CLOSERS[opener]) {
      this.#offset++;
      return true;
    }
    if (character === '')
      throw new TruncatedInputError(this.#line, `in the "${opener}" opened on line ${line}`);
    if (character === ']' || character === ')' || character === '}') {
      throw new HistoryError(
        this.#line,
        `expected "${CLOSERS[opener]}" to close the "${opener}" opened on line ${line}, but found "${character}".`,
      );
    }
    return false;
  }

  /**
   * Reads one form.
   * @throws HistoryError if there is none, or it is malformed
   */
  read(): Value {
    if (++this.#depth > MAX_NESTED) {
      throw new HistoryError(this.#line, `data is nested more than ${MAX_NESTED} levels deep.`);
    }
    const character = this.peek();
    const tag = this.#tag;
    this.#tag = '';
    const value = this.#readFrom(character);
    this.#depth--;
    return tag === '' ? value : tagged(tag, value);
  }

  /**
   * Reads a map as a record with string keys, ignoring its tag and the notation of its keys.
   * @throws HistoryError if it is malformed
   */
  readFields(): Readonly<Record<string, Value>> {
    this.peek();
    this.#tag = '';
    const fields: Record<string, Value> = {};
    this.#readEntries((name, value) => setField(fields, keyToString(name), value));
    return fields;
  }

  /** Reads the key of a map entry and, in JSON, the colon after it. */
  readName(): Value {
    const name = this.read();
    if (this.#isJson) {
      this.#skipSpace();
      if (this.#text.charCodeAt(this.#offset) !== COLON) {
        throw new HistoryError(
          this.#line,
          `expected ":" after ${excerpt(name)}, but found ${this.#upcoming()}.`,
        );
      }
      this.#offset++;
    }
    return name;
  }

  #readFrom(character: string): Value {
    switch (character) {
      case '"':
        return this.#readString();
      case '{':
        return this.#readMap();
      case '[':
      case '(':
        return this.#readItems(character);
      case '#':
        return this.#readHash();
      case '\\':
        return this.#readCharacter();
      case '':
        throw new TruncatedInputError(this.#line, 'where a value was expected');
      case ']':
      case ')':
      case '}':
        throw new HistoryError(this.#line, `unmatched "${character}".`);
      default:
        return this.#readToken();
    }
  }

  #readItems(opener: string): Value[] {
    const line = this.#line;
    const items: Value[] = [];
    this.#offset++;
    while (!this.#closes(opener, line)) items.push(this.read());
    return items;
  }

  #readMap(): Value {
    if (this.#isJson) return this.readFields();
    const entries: EdnEntry[] = [];
    this.#readEntries((name, value) => entries.push([name, value]));
    return new EdnMap(entries);
  }

  #readEntries(onEntry: (name: Value, value: Value) => void): void {
    const line = this.#line;
    this.#offset++;
    while (!this.#closes('{', line)) {
      const name = this.readName();
      if (this.#closes('{', line)) {
        throw new HistoryError(this.#line, `the map has no value for ${excerpt(keyToString(name))}.`);
      }
      onEntry(name, this.read());
    }
  }

  /**
   * Reads an untagged form that starts with `#`: a set, `##Inf`, a regular expression, or an unreadable object
   * (`#<…>`).
   */
  #readHash(): Value {
    const next = this.#text.charAt(this.#offset + 1);
    const from = this.#offset;
    if (next === '{') {
      this.#offset++;
      return markedList('#', sortSet(this.#readItems('{')));
    }
    if (next === '"') {
      this.#offset++;
      const text = this.#readString();
      return new EdnScalar(this.#text.slice(from, this.#offset), text);
    }
    if (next === '#') {
      this.#offset += 2;
      const token = this.#token();
      return new EdnScalar(`##${token}`, token);
    }
    let depth = 0;
    do {
      const character = this.#text.charAt(++this.#offset);
      if (character === '<') depth++;
      else if (character === '>') depth--;
      else if (character === '' || character === '\n') {
        throw new HistoryError(this.#line, 'unexpected end of line in an object that starts with "#<".');
      }
    } while (depth > 0);
    this.#offset++;
    return this.#text.slice(from, this.#offset);
  }

  /** Returns whether the `#` at the current position starts a tag. */
  #isTag(): boolean {
    const next = this.#text.charAt(this.#offset + 1);
    return next !== '{' && next !== '"' && next !== '#' && next !== '<';
  }

  #readCharacter(): Value {
    const from = ++this.#offset;
    this.#offset++;
    this.#skipToken();
    return parseCharacter(this.#text.slice(from, this.#offset));
  }

  #readString(): string {
    const source = this.#text;
    const firstLine = this.#line;
    let text = '';
    let start = this.#offset + 1;
    for (let i = start; i < source.length; i++) {
      const code = source.charCodeAt(i);
      if (code === QUOTE) {
        this.#offset = i + 1;
        return escapeNumeric(text + source.slice(start, i));
      }
      if (code === LINE_BREAK) this.#line++;
      if (code !== BACKSLASH) continue;
      text += source.slice(start, i);
      const escape = source.charAt(++i);
      text += escape === 'u' ? this.#codeUnitAt(i + 1) : (ESCAPES[escape] ?? escape);
      if (escape === 'u') i += 4;
      start = i + 1;
    }
    throw new TruncatedInputError(this.#line, `in the string that starts on line ${firstLine}`);
  }

  #codeUnitAt(offset: number): string {
    const digits = this.#text.slice(offset, offset + 4);
    if (/^[0-9a-fA-F]{4}$/.test(digits)) return String.fromCharCode(parseInt(digits, 16));
    throw new HistoryError(
      this.#line,
      `expected four hexadecimal digits after "\\u", but found ${excerpt(digits)}.`,
    );
  }

  #readToken(): Value {
    const code = this.#text.charCodeAt(this.#offset);
    if (code >= ZERO && code <= NINE) {
      const digits = this.#readDigits();
      if (digits !== undefined) return digits;
    }
    const token = this.#token();
    if (token === '') throw new HistoryError(this.#line, `expected a value, but found ${this.#upcoming()}.`);
    if (code === COLON && !this.#isJson) {
      let keyword = this.#keywords.get(token);
      if (keyword === undefined) this.#keywords.set(token, (keyword = new EdnScalar(token, token.slice(1))));
      return keyword;
    }
    switch (token) {
      case 'nil':
      case 'null':
        return null;
      case 'true':
        return true;
      case 'false':
        return false;
    }
    if (!this.#isJson) return parseEdnToken(token);
    const number = parseNumber(token);
    if (number !== undefined) return number;
    throw new HistoryError(this.#line, `expected JSON, but found ${excerpt(token)}.`);
  }

  /**
   * Fast path for short integers, the most common tokens. Returns undefined and consumes nothing for any other
   * number.
   */
  #readDigits(): number | undefined {
    let number = 0;
    let offset = this.#offset;
    for (; offset - this.#offset < 15; offset++) {
      const code = this.#text.charCodeAt(offset);
      if (code >= ZERO && code <= NINE) {
        number = number * 10 + code - ZERO;
      } else if (Number.isNaN(code) || ENDS_TOKEN[code] === 1) {
        this.#offset = offset;
        return number;
      } else {
        return undefined;
      }
    }
    return undefined;
  }

  #token(): string {
    const from = this.#offset;
    this.#skipToken();
    return this.#text.slice(from, this.#offset);
  }

  #skipToken(): void {
    for (
      let code = this.#text.charCodeAt(this.#offset);
      code >= 0;
      code = this.#text.charCodeAt(++this.#offset)
    ) {
      if (ENDS_TOKEN[code] === 1 || (this.#isJson && code === COLON)) return;
    }
  }

  #skipSpace(): void {
    for (;;) {
      const code = this.#text.charCodeAt(this.#offset);
      if (code === LINE_BREAK) this.#line++;
      else if (code === SEMICOLON && !this.#isJson) {
        const end = this.#text.indexOf('\n', this.#offset);
        this.#offset = end < 0 ? this.#text.length : end;
        continue;
      } else if (code === HASH && this.#text.charAt(this.#offset + 1) === '_' && !this.#isJson) {
        this.#offset += 2;
        this.read();
        continue;
      } else if (code !== SPACE && code !== COMMA && !(code >= TAB && code <= 13) && code !== 0xfeff) {
        return;
      }
      this.#offset++;
    }
  }

  #upcoming(): string {
    const upcoming = this.#text.slice(this.#offset, this.#offset + 20);
    return upcoming === '' ? 'the end of the file' : excerpt(upcoming);
  }
}

/** Sets a field, even one named `__proto__`, for which an assignment would set the prototype. */
function setField(fields: Record<string, Value>, name: string, value: Value): void {
  if (name === '__proto__') Object.defineProperty(fields, name, { value, enumerable: true });
  else fields[name] = value;
}

/** Sorts the items of a set, so that equal sets become equal lists. */
function sortSet(items: readonly Value[]): readonly Value[] {
  if (items.every((item) => typeof item === 'number')) return items.toSorted((a, b) => a - b);
  const keyed = items.map((item) => [canonicalText(item), item] as const);
  return keyed.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, item]) => item);
}

/** Returns a canonical string for a value, independent of the order of map entries. */
function canonicalText(value: Value): string {
  if (value instanceof EdnMap) {
    const entries = value.pairs.map(([key, item]) => `${canonicalText(key)} ${canonicalText(item)}`);
    return `${value.tag}{${entries.sort().join()}}`;
  }
  if (value instanceof EdnScalar) return value.notation;
  return isList(value) ? `[${Array.from(value, canonicalText).join()}]` : formatJson(value);
}

/** Numbers with at least this many digits may lose precision as a double. */
const LONG = 16;
const POINT = 46;

/**
 * Like `JSON.parse`, but preserves the exact value of each number (see `parseNumber`).
 * @throws SyntaxError if the text is not JSON
 * @throws RangeError if a value is nested too deeply
 */
export function parseJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  // An event adds one level around its value.
  if (isTooDeep(value, MAX_LEVELS + 1)) throw new RangeError(TOO_DEEP);
  return hasLongFraction(text) || hasLargeNumber(value) ? new NotationReader(text, 'json').read() : value;
}

/**
 * Returns whether a text may contain a fraction that `JSON.parse` would round. It samples every 16th character, which
 * takes about 1% of the time of parsing. Integers are left to `hasLargeNumber`.
 */
export function hasLongFraction(text: string): boolean {
  for (let offset = LONG - 1; offset < text.length; offset += LONG) {
    if (!isDigitOrPoint(text.charCodeAt(offset))) continue;
    let from = offset;
    while (from > 0 && isDigitOrPoint(text.charCodeAt(from - 1))) from--;
    while (isDigitOrPoint(text.charCodeAt(offset + 1))) offset++;
    if (offset - from >= LONG - 1 && isFraction(text, from, offset + 1)) return true;
  }
  return false;
}

const isDigitOrPoint = (code: number): boolean => (code >= ZERO && code <= NINE) || code === POINT;

/** Returns whether a run of digits contains a decimal point or is followed by an exponent. */
function isFraction(text: string, from: number, end: number): boolean {
  if (/[eE]/.test(text.charAt(end))) return true;
  for (let i = from; i < end; i++) if (text.charCodeAt(i) === POINT) return true;
  return false;
}

/** Returns whether parsed JSON contains a number outside the safe integer range, or is nested too deeply to tell. */
export function hasLargeNumber(value: unknown, levels = MAX_LEVELS): boolean {
  if (typeof value === 'number') return value > Number.MAX_SAFE_INTEGER || value < Number.MIN_SAFE_INTEGER;
  if (typeof value !== 'object' || value === null) return false;
  if (levels < 0) return true;
  if (Array.isArray(value)) {
    for (const item of value) if (hasLargeNumber(item, levels - 1)) return true;
    return false;
  }
  for (const name in value) {
    if (hasLargeNumber((value as Readonly<Record<string, unknown>>)[name], levels - 1)) return true;
  }
  return false;
}
