// The EDN data that JSON cannot represent: sets, tags, keywords, symbols, characters, ratios and maps with arbitrary
// keys. Two values are equal exactly if Clojure's `=` says so. See https://github.com/edn-format/edn.

import { isList, type Value } from './event.js';
import { formatJson } from './json.js';
import { longFraction, parseNumber, unescapeNumeric } from './numbers.js';

/**
 * An EDN set, or a tagged list or set. Checkers treat it as a list, but it never equals a list with a different mark.
 * The elements of a set are sorted.
 */
export class MarkedList extends Array<Value> {
  /** Prefix of the elements: `#` for a set, `#name ` for a tagged list. */
  declare readonly mark: string;

  /** `map`, `slice` and similar methods return plain arrays. */
  static override get [Symbol.species](): ArrayConstructor {
    return Array;
  }
}

/** Creates a marked list. */
export function markedList(mark: string, elements: Iterable<Value>): MarkedList {
  // The constructor would treat a single number as a length.
  const list = new MarkedList();
  for (const element of elements) list.push(element);
  // The mark is not an element, so it must not be enumerable.
  return Object.defineProperty(list, 'mark', { value: mark });
}

/** The JSON scalar closest to an `EdnScalar`. */
export type Plain = string | number | bigint;

/** A keyword, symbol, character, ratio, decimal or integral float, which JSON cannot tell from a string or an integer. */
export class EdnScalar {
  readonly [field: string]: Value;
  /** Canonical EDN. Symbols are prefixed with a quote to keep them distinct from other notations. */
  readonly notation: string;
  /** The closest JSON value, such as `a` for `:a` and 1 for `1.0`. */
  readonly plain: Plain;

  constructor(notation: string, plain: Plain) {
    this.notation = notation;
    this.plain = plain;
  }
}

/** An entry of an EDN map, whose key may be any value. */
export type EdnEntry = readonly [key: Value, value: Value];

/** An EDN map with its original keys and its tag. */
export class EdnMap {
  readonly [field: string]: Value;
  readonly pairs: readonly EdnEntry[];
  /** Tag of a record or other tagged map without the `#`, or empty. */
  readonly tag: string;

  constructor(pairs: readonly EdnEntry[], tag = '') {
    this.pairs = pairs;
    this.tag = tag;
  }
}

/** Tags of Jepsen's and Knossos's records, which are read as plain maps and vectors. */
const PLAIN_RECORD = /^(?:jepsen|knossos)\./;

/** Applies a tag to a value, as in `#uuid "…"`. */
export function tagged(tag: string, value: Value): Value {
  if (PLAIN_RECORD.test(tag)) return value;
  if (value instanceof EdnMap) return new EdnMap(value.pairs, tag);
  if (value instanceof MarkedList) return markedList(`#${tag} ${value.mark}`, value);
  if (isList(value)) return markedList(`#${tag} `, value);
  const canonical = typeof value === 'string' ? canonicalize(tag, value) : value;
  const plain = canonical instanceof EdnScalar ? canonical.plain : canonical;
  const isPlain = typeof plain === 'string' || typeof plain === 'number' || typeof plain === 'bigint';
  return new EdnScalar(`#${tag} ${formatEdn(canonical)}`, isPlain ? plain : formatEdn(plain));
}

/** Canonicalizes UUIDs and timestamps, so that equal ones have the same text. */
function canonicalize(tag: string, text: string): string {
  if (tag === 'uuid') return text.toLowerCase();
  const time = tag === 'inst' ? Date.parse(text) : NaN;
  return Number.isNaN(time) ? text : new Date(time).toISOString();
}

const NAMED_CHARACTERS: Readonly<Record<string, string>> = {
  newline: '\n',
  space: ' ',
  tab: '\t',
  return: '\r',
  backspace: '\b',
  formfeed: '\f',
};

/** Parses the name after the backslash of a character literal: `a`, `newline` or `u0041`. */
export function parseCharacter(name: string): Value {
  const character = /^u[0-9a-fA-F]{4}$/.test(name)
    ? String.fromCharCode(parseInt(name.slice(1), 16))
    : (NAMED_CHARACTERS[name] ?? name);
  const standardName = Object.keys(NAMED_CHARACTERS).find((key) => NAMED_CHARACTERS[key] === character);
  const shown = /^[\p{C}\p{Z}]$/u.test(character)
    ? `u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
    : character;
  return new EdnScalar(`\\${standardName ?? shown}`, character);
}

/** Parses a ratio and reduces it to lowest terms. Returns undefined if the token is not a ratio. */
function parseRatio(token: string): Value | undefined {
  const [, top, bottom] = /^([-+]?\d{1,1000})\/(\d{1,1000})$/.exec(token) ?? [];
  if (top === undefined || bottom === undefined || BigInt(bottom) === 0n) return undefined;
  let [divisor, rest] = [BigInt(top), BigInt(bottom)];
  while (rest !== 0n) [divisor, rest] = [rest, divisor % rest];
  if (divisor < 0n) divisor = -divisor;
  const [numerator, denominator] = [BigInt(top) / divisor, BigInt(bottom) / divisor];
  if (denominator === 1n) return parseNumber(String(numerator));
  const text = `${numerator}/${denominator}`;
  return new EdnScalar(text, text);
}

/** Parses a number, ratio or symbol. Integers and nonintegral floats become plain numbers. */
export function parseEdnToken(token: string): Value {
  const plain = parseNumber(token);
  if (plain === undefined) return parseRatio(token) ?? new EdnScalar(`'${token}`, token);
  if (token.endsWith('M')) return new EdnScalar(`${plain}M`, plain);
  const float = /[.eE]/.test(token) ? Number(token) : NaN;
  if (!Number.isFinite(float)) return plain;
  if (!Number.isInteger(float)) return float;
  const digits = String(float + 0);
  return new EdnScalar(
    digits.includes('e') ? digits : `${digits}.0`,
    Number.isSafeInteger(float) ? float + 0 : BigInt(float),
  );
}

/** Formats a value as EDN. Map keys are written as strings, except those of an `EdnMap`. */
export function formatEdn(value: Value): string {
  if (value === null) return 'nil';
  if (typeof value === 'string') {
    const digits = longFraction(value);
    if (digits === undefined) return JSON.stringify(unescapeNumeric(value));
    return /[.e]/.test(digits) ? `${digits}M` : digits;
  }
  if (typeof value !== 'object') return formatJson(value);
  if (value instanceof EdnScalar) return value.notation.replace(/^'/, '');
  if (isList(value)) {
    const items = Array.from(value, formatEdn).join(' ');
    const mark = value instanceof MarkedList ? value.mark : '';
    return mark.endsWith('#') ? `${mark}{${items}}` : `${mark}[${items}]`;
  }
  if (value instanceof EdnMap) {
    const entries = value.pairs.map(([name, item]) => `${formatEdn(name)} ${formatEdn(item)}`);
    return `${value.tag === '' ? '' : `#${value.tag} `}{${entries.join(', ')}}`;
  }
  const entries = Object.entries(value).map(
    ([name, item]) => `${JSON.stringify(unescapeNumeric(name))} ${formatEdn(item)}`,
  );
  return `{${entries.join(', ')}}`;
}

/** Converts a value to the closest JSON: `:a` becomes `a`, and tags are dropped. */
export function toPlainJson(value: Value): Value {
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof EdnScalar) return value.plain;
  if (value instanceof EdnMap) {
    return Object.fromEntries(value.pairs.map(([name, item]) => [keyToString(name), toPlainJson(item)]));
  }
  if (isList(value)) return Array.from(value, toPlainJson);
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, toPlainJson(item)]));
}

/** Converts a map key to a string. Keys other than strings are formatted as JSON. */
export function keyToString(value: Value): string {
  const plain = toPlainJson(value);
  return typeof plain === 'string' ? plain : formatJson(plain);
}
