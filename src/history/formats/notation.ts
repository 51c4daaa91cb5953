import {
  type EdnEntry,
  EdnMap,
  ednMap,
  inOwnNotation,
  MarkedList,
  markedList,
  OwnNotation,
} from '../edn-data.js';
import type { Value } from '../event.js';
import { formatJson } from '../format-json.js';
import { textValue } from '../long-fraction.js';
import { HistoryError } from '../pair.js';
import { characterNamed, ednWord, tagged } from './edn-words.js';
import { show } from './foreign-event.js';
import { numberOf } from './number-of.js';
import { nameOf } from './plain-value.js';
import { readQuoted } from './quoted-text.js';

/** The notation of a file's data: EDN, which Clojure and therefore Jepsen write, or JSON. */
export type Notation = 'edn' | 'json';

/** Maximum depth of nested data, so that a hostile file cannot exhaust the stack. */
export const MAX_NESTED = 500;

const CLOSERS: Readonly<Record<string, string>> = { '[': ']', '(': ')', '{': '}' };

const TAB = 9;
const LINE_BREAK = 10;
const SPACE = 32;
const HASH = 35;
const COMMA = 44;
const ZERO = 48;
const NINE = 57;
const COLON = 58;
const SEMICOLON = 59;

/** Characters that end a word, by code. */
const ENDS_WORD = new Uint8Array(128);
for (const character of '\t\n\v\f\r ,()[]{}";') ENDS_WORD[character.charCodeAt(0)] = 1;

/**
 * Reads EDN (github.com/edn-format/edn) or JSON, one form after the other, and knows the line of each. One reader does
 * for both because they differ in little: JSON has a colon after each name.
 *
 * Data that JSON cannot express keep their EDN as `OwnNotation`, `EdnMap` or `MarkedList`, until `plainOf` or
 * `withFamiliarValues` makes them the nearest JSON. Numbers keep their exact value, as in `numberOf`. Comments and `#_`
 * are skipped.
 */
export class NotationReader {
  readonly #text: string;
  readonly #isJson: boolean;
  /** Keywords that were read: a file repeats few of them many times. */
  readonly #keywords = new Map<string, Value>();
  #at = 0;
  #line: number;
  #depth = 0;
  /** Tag before the next form, such as `uuid`; empty if there is none. */
  #tag = '';

  /** @param line number of the text's first line */
  constructor(text: string, notation: Notation, line = 1) {
    this.#text = text;
    this.#isJson = notation === 'json';
    this.#line = line;
  }

  /** Number of the line that is being read, from 1. */
  get line(): number {
    return this.#line;
  }

  /** The position in the text, for `returnTo`. */
  get place(): { readonly at: number; readonly line: number } {
    return { at: this.#at, line: this.#line };
  }

  returnTo({ at, line }: { readonly at: number; readonly line: number }): void {
    this.#at = at;
    this.#line = line;
  }

  /** Returns the first character of the next form; empty at the end. Tags before a form are skipped. */
  peek(): string {
    this.#skipSpace();
    while (this.#text.charCodeAt(this.#at) === HASH && this.#isTag()) {
      this.#tag = this.#word().slice(1);
      this.#skipSpace();
    }
    return this.#text.charAt(this.#at);
  }

  /** Enters the collection whose first character `peek` returned. */
  enter(): void {
    this.#tag = '';
    this.#at++;
  }

  /**
   * Leaves the collection if it ends here; returns whether it did.
   * @param opener the collection's first character; it and `line` are for the error when the collection never ends
   */
  leaves(opener: string, line: number): boolean {
    this.#skipSpace();
    const character = this.#text.charAt(this.#at);
    if (character === CLOSERS[opener]) {
      this.#at++;
      return true;
    }
    if (character === '') {
      throw new HistoryError(
        this.#line,
        `the file ends inside the "${opener}" of line ${line}: is it all there? Expected "${CLOSERS[opener]}".`,
      );
    }
    if (character === ']' || character === ')' || character === '}') {
      throw new HistoryError(
        this.#line,
        `"${character}" cannot end the "${opener}" of line ${line}; expected "${CLOSERS[opener]}".`,
      );
    }
    return false;
  }

  /**
   * Reads one form.
   * @throws HistoryError when there is none, or it is malformed
   */
  read(): Value {
    if (++this.#depth > MAX_NESTED) {
      throw new HistoryError(this.#line, `data is nested more than ${MAX_NESTED} deep.`);
    }
    const character = this.peek();
    const tag = this.#tag;
    this.#tag = '';
    const value = this.#readFrom(character);
    this.#depth--;
    return tag === '' ? value : tagged(tag, value);
  }

  /**
   * Reads a map whose names are the fields of an event, whatever their notation. Its tag is skipped.
   * @throws HistoryError when it is malformed
   */
  readFields(): Readonly<Record<string, Value>> {
    this.peek();
    this.#tag = '';
    const fields: Record<string, Value> = {};
    this.#readEntries((name, value) => setField(fields, nameOf(name), value));
    return fields;
  }

  /** Reads the name of a map's entry, and the colon that follows it in JSON. */
  readName(): Value {
    const name = this.read();
    if (this.#isJson) {
      this.#skipSpace();
      if (this.#text.charCodeAt(this.#at) !== COLON) {
        throw new HistoryError(this.#line, `expected ":" after ${show(name)}, but found ${this.#here()}.`);
      }
      this.#at++;
    }
    return name;
  }

  #readFrom(character: string): Value {
    switch (character) {
      case '"':
        return this.#readText();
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
        throw new HistoryError(this.#line, 'the file ends where data was expected: is it all there?');
      case ']':
      case ')':
      case '}':
        throw new HistoryError(this.#line, `"${character}" ends nothing here.`);
      default:
        return this.#readWord();
    }
  }

  #readItems(opener: string): Value[] {
    const line = this.#line;
    const items: Value[] = [];
    this.#at++;
    while (!this.leaves(opener, line)) items.push(this.read());
    return items;
  }

  #readMap(): Value {
    if (this.#isJson) return this.readFields();
    const entries: EdnEntry[] = [];
    this.#readEntries((name, value) => entries.push([name, value]));
    return ednMap(entries);
  }

  /** Reads a map, and hands on each entry. */
  #readEntries(take: (name: Value, value: Value) => void): void {
    const line = this.#line;
    this.#at++;
    while (!this.leaves('{', line)) {
      const name = this.readName();
      if (this.leaves('{', line)) {
        throw new HistoryError(this.#line, `the map has no value for ${show(nameOf(name))}.`);
      }
      take(name, this.read());
    }
  }

  /**
   * Reads a form that begins with `#` but has no tag: a set, `##Inf`, a regular expression, or an object that Clojure
   * could not print.
   */
  #readHash(): Value {
    const next = this.#text.charAt(this.#at + 1);
    const from = this.#at;
    if (next === '{') {
      this.#at++;
      return inOneOrder(this.#readItems('{'));
    }
    if (next === '"') {
      this.#at++;
      const text = this.#readText();
      return inOwnNotation(this.#text.slice(from, this.#at), text);
    }
    if (next === '#') {
      this.#at += 2;
      const word = this.#word();
      return inOwnNotation(`##${word}`, word);
    }
    let depth = 0;
    do {
      const character = this.#text.charAt(++this.#at);
      if (character === '<') depth++;
      else if (character === '>') depth--;
      else if (character === '' || character === '\n') {
        throw new HistoryError(this.#line, 'the line ends inside an object that begins with "#<".');
      }
    } while (depth > 0);
    this.#at++;
    return this.#text.slice(from, this.#at);
  }

  /** Returns whether a tag follows, as in `#name …` or `#[…]`, before the data itself. */
  #isTag(): boolean {
    const next = this.#text.charAt(this.#at + 1);
    return next !== '{' && next !== '"' && next !== '#' && next !== '<';
  }

  #readCharacter(): Value {
    const from = ++this.#at;
    this.#at++;
    this.#skipWord();
    return characterNamed(this.#text.slice(from, this.#at));
  }

  #readText(): string {
    const { text, end, line } = readQuoted(this.#text, this.#at, this.#line);
    this.#at = end;
    this.#line = line;
    return textValue(text);
  }

  #readWord(): Value {
    const code = this.#text.charCodeAt(this.#at);
    if (code >= ZERO && code <= NINE) {
      const digits = this.#readDigits();
      if (digits !== undefined) return digits;
    }
    const word = this.#word();
    if (word === '') throw new HistoryError(this.#line, `expected data, but found ${this.#here()}.`);
    if (code === COLON && !this.#isJson) {
      let keyword = this.#keywords.get(word);
      if (keyword === undefined) this.#keywords.set(word, (keyword = inOwnNotation(word, word.slice(1))));
      return keyword;
    }
    switch (word) {
      case 'nil':
      case 'null':
        return null;
      case 'true':
        return true;
      case 'false':
        return false;
    }
    if (!this.#isJson) return ednWord(word);
    const number = numberOf(word);
    if (number !== undefined) return number;
    throw new HistoryError(this.#line, `expected JSON, but found ${show(word)}.`);
  }

  /** Reads a short whole number, which most words are. For any other number it returns undefined and reads nothing. */
  #readDigits(): number | undefined {
    let number = 0;
    let at = this.#at;
    for (; at - this.#at < 15; at++) {
      const code = this.#text.charCodeAt(at);
      if (code >= ZERO && code <= NINE) {
        number = number * 10 + code - ZERO;
      } else if (Number.isNaN(code) || ENDS_WORD[code] === 1) {
        this.#at = at;
        return number;
      } else {
        return undefined;
      }
    }
    return undefined;
  }

  #word(): string {
    const from = this.#at;
    this.#skipWord();
    return this.#text.slice(from, this.#at);
  }

  #skipWord(): void {
    for (let code = this.#text.charCodeAt(this.#at); code >= 0; code = this.#text.charCodeAt(++this.#at)) {
      if (ENDS_WORD[code] === 1 || (this.#isJson && code === COLON)) return;
    }
  }

  #skipSpace(): void {
    for (;;) {
      const code = this.#text.charCodeAt(this.#at);
      if (code === LINE_BREAK) this.#line++;
      else if (code === SEMICOLON && !this.#isJson) {
        const end = this.#text.indexOf('\n', this.#at);
        this.#at = end < 0 ? this.#text.length : end;
        continue;
      } else if (code === HASH && this.#text.charAt(this.#at + 1) === '_' && !this.#isJson) {
        this.#at += 2;
        this.read();
        continue;
      } else if (code !== SPACE && code !== COMMA && !(code >= TAB && code <= 13) && code !== 0xfeff) {
        return;
      }
      this.#at++;
    }
  }

  #here(): string {
    const here = this.#text.slice(this.#at, this.#at + 20);
    return here === '' ? 'the end of the file' : show(here);
  }
}

/** Sets a field, also one named `__proto__`, which a plain assignment would take for the prototype. */
function setField(fields: Record<string, Value>, name: string, value: Value): void {
  if (name === '__proto__') Object.defineProperty(fields, name, { value, enumerable: true });
  else fields[name] = value;
}

/** Sorts the items of a set, so that equal sets become equal lists. */
function inOneOrder(items: readonly Value[]): MarkedList {
  if (items.every((item) => typeof item === 'number')) {
    return markedList(
      '#',
      [...items].sort((a, b) => a - b),
    );
  }
  const named = items.map((item) => [identityOf(item), item] as const);
  return markedList(
    '#',
    named.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, item]) => item),
  );
}

/** Returns a text that only equal values share, whatever the order of the entries in their maps. */
function identityOf(value: Value): string {
  if (value instanceof EdnMap) {
    return `${value.tag}{${value.pairs
      .map(([name, item]) => `${identityOf(name)} ${identityOf(item)}`)
      .sort()
      .join()}}`;
  }
  if (value instanceof OwnNotation) return value.notation;
  return Array.isArray(value)
    ? `[${Array.from(value as readonly Value[], identityOf).join()}]`
    : formatJson(value);
}
