import { NotationReader } from './formats/notation.js';
import { isTooDeep, MAX_LEVELS, TOO_DEEP } from './nesting.js';

/** Minimum number of digits that a double may round. */
const LONG = 16;
const POINT = 46;
const ZERO = 48;
const NINE = 57;

/**
 * Parses JSON like `JSON.parse`, but keeps the exact value of each number, as in `numberOf`.
 * @throws SyntaxError when the text is not JSON; RangeError when a value in it is nested too deep
 */
export function parseJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  // The value of an event is one level down.
  if (isTooDeep(value, MAX_LEVELS + 1)) throw new RangeError(TOO_DEEP);
  return hasLongFraction(text) || hasLargeNumber(value) ? new NotationReader(text, 'json').read() : value;
}

/**
 * Returns whether a text may hold a fraction with so many digits that `JSON.parse` rounds it, perhaps to a whole
 * number. Only every 16th character is examined unless it is a digit, so the test takes a hundredth of the time of
 * parsing. Whole numbers, such as times in nanoseconds, are skipped: `hasLargeNumber` finds those that are rounded.
 */
export function hasLongFraction(text: string): boolean {
  for (let at = LONG - 1; at < text.length; at += LONG) {
    if (!isOfNumber(text.charCodeAt(at))) continue;
    let from = at;
    while (from > 0 && isOfNumber(text.charCodeAt(from - 1))) from--;
    while (isOfNumber(text.charCodeAt(at + 1))) at++;
    if (at - from >= LONG - 1 && isFraction(text, from, at + 1)) return true;
  }
  return false;
}

const isOfNumber = (code: number): boolean => (code >= ZERO && code <= NINE) || code === POINT;

/** Returns whether digits contain a point or are followed by an exponent. */
function isFraction(text: string, from: number, end: number): boolean {
  if (/[eE]/.test(text.charAt(end))) return true;
  for (let i = from; i < end; i++) if (text.charCodeAt(i) === POINT) return true;
  return false;
}

/**
 * Returns whether parsed JSON holds a number that a double may not count exactly (a few digits can write one, as in
 * 1e18), or is nested too deep to tell.
 */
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
