import { EdnMap, ednMap, inOwnNotation, MarkedList, markedList, OwnNotation } from '../edn-data.js';
import type { Value } from '../event.js';
import { formatEdn } from '../format-edn.js';
import { numberOf } from './number-of.js';

/** Tags of the records in which Jepsen and Knossos hold what others hold in plain maps and vectors. */
const PLAIN_RECORD = /^(?:jepsen|knossos)\./;

/** Returns a value with a tag, such as `#uuid "…"`. */
export function tagged(tag: string, value: Value): Value {
  if (PLAIN_RECORD.test(tag)) return value;
  if (value instanceof EdnMap) return ednMap(value.pairs, tag);
  if (value instanceof MarkedList) return markedList(`#${tag} ${value.mark}`, value);
  if (Array.isArray(value)) return markedList(`#${tag} `, value as readonly Value[]);
  const same = typeof value === 'string' ? comparable(tag, value) : value;
  const plain = same instanceof OwnNotation ? same.plain : same;
  const isPlain = typeof plain === 'string' || typeof plain === 'number' || typeof plain === 'bigint';
  return inOwnNotation(`#${tag} ${formatEdn(same)}`, isPlain ? plain : formatEdn(plain));
}

/** Returns the text after a tag in a form that only equal ids and moments share. */
function comparable(tag: string, text: string): string {
  if (tag === 'uuid') return text.toLowerCase();
  const moment = tag === 'inst' ? Date.parse(text) : NaN;
  return Number.isNaN(moment) ? text : new Date(moment).toISOString();
}

const NAMED_CHARACTERS: Readonly<Record<string, string>> = {
  newline: '\n',
  space: ' ',
  tab: '\t',
  return: '\r',
  backspace: '\b',
  formfeed: '\f',
};

/** Returns the character that stands in EDN as a backslash and a name: `a`, `newline` or `u0041`. */
export function characterNamed(name: string): Value {
  const character = /^u[0-9a-fA-F]{4}$/.test(name)
    ? String.fromCharCode(parseInt(name.slice(1), 16))
    : (NAMED_CHARACTERS[name] ?? name);
  const own = Object.keys(NAMED_CHARACTERS).find((one) => NAMED_CHARACTERS[one] === character);
  const shown = /^[\p{C}\p{Z}]$/u.test(character)
    ? `u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
    : character;
  return inOwnNotation(`\\${own ?? shown}`, character);
}

/** Returns a ratio in lowest terms, or undefined for another word. */
function ratio(word: string): Value | undefined {
  const [, above, below] = /^([-+]?\d{1,1000})\/(\d{1,1000})$/.exec(word) ?? [];
  if (above === undefined || below === undefined || BigInt(below) === 0n) return undefined;
  let [divisor, rest] = [BigInt(above), BigInt(below)];
  while (rest !== 0n) [divisor, rest] = [rest, divisor % rest];
  if (divisor < 0n) divisor = -divisor;
  const [numerator, denominator] = [BigInt(above) / divisor, BigInt(below) / divisor];
  if (denominator === 1n) return numberOf(String(numerator));
  const text = `${numerator}/${denominator}`;
  return inOwnNotation(text, text);
}

/**
 * Returns the value of an EDN word. A ratio, symbol or number keeps its own notation, unless it is a whole number or a
 * fraction that is a float.
 */
export function ednWord(word: string): Value {
  const plain = numberOf(word);
  if (plain === undefined) return ratio(word) ?? inOwnNotation(`'${word}`, word);
  if (word.endsWith('M')) return inOwnNotation(`${plain}M`, plain);
  const float = /[.eE]/.test(word) ? Number(word) : NaN;
  if (!Number.isFinite(float)) return plain;
  if (!Number.isInteger(float)) return float;
  const digits = String(float + 0);
  return inOwnNotation(
    digits.includes('e') ? digits : `${digits}.0`,
    Number.isSafeInteger(float) ? float + 0 : BigInt(float),
  );
}
