// Exact numbers. Checkers compare values for equality, so parsing must never round two different numbers to the same
// double.

/** Longer integers remain strings, so that `1e1000000000` cannot exhaust memory. */
const MAX_DIGITS = 10_000;

/**
 * Parses a JSON or EDN number without rounding, so that equal numbers yield equal values however they are written. An
 * unsafe integer becomes a `bigint`, and a fraction that a double would round becomes a string of its digits. Returns
 * undefined if the token is not a number.
 */
export function parseNumber(token: string): number | bigint | string | undefined {
  if (token.length > MAX_DIGITS) return /^[-+]?\d/.test(token) ? token : undefined;
  const text = token.replace(/[NM]$/, '');
  const decimal = parseDecimal(text);
  if (!decimal) return undefined;
  const { sign, digits, exponent } = decimal;
  if (digits === '') return 0;
  if (exponent >= 0 && digits.length + exponent <= MAX_DIGITS) {
    const whole = BigInt(sign + digits + '0'.repeat(exponent));
    const number = Number(whole);
    return Number.isSafeInteger(number) ? number : whole;
  }
  const number = Number(text);
  const rounded = parseDecimal(String(number));
  if (rounded?.digits === digits && rounded.exponent === exponent) return number;
  return sign + formatDecimal(digits, exponent);
}

/** A number in the form `digits` × 10^`exponent`. */
interface Decimal {
  readonly sign: '-' | '';
  /** Significant digits, without leading or trailing zeros. Empty for 0. */
  readonly digits: string;
  readonly exponent: number;
}

function parseDecimal(text: string): Decimal | undefined {
  const match = /^([-+]?)(\d+)(?:\.(\d*))?(?:[eE]([-+]?\d+))?$/.exec(text);
  if (!match) return undefined;
  const [, sign, whole = '', fraction = '', power = '0'] = match;
  const all = (whole + fraction).replace(/^0+/, '');
  const digits = all.replace(/0+$/, '');
  return {
    sign: sign === '-' ? '-' : '',
    digits,
    exponent: Number(power) - fraction.length + all.length - digits.length,
  };
}

function formatDecimal(digits: string, exponent: number): string {
  if (exponent >= 0 || exponent < -MAX_DIGITS) return `${digits}e${exponent}`;
  const padded = digits.padStart(1 - exponent, '0');
  return `${padded.slice(0, exponent)}.${padded.slice(exponent)}`;
}

const LOOKS_LIKE_DIGITS = /^-?\d[\d.e-]{4,}$/;

/**
 * Returns the string itself if it represents a fraction that a double would round, such as 0.1000000000000000055, and
 * undefined otherwise.
 */
export const longFraction = (text: string): string | undefined =>
  LOOKS_LIKE_DIGITS.test(text) && parseNumber(text) === text ? text : undefined;

/** Converts a string from a file to a `Value`. A string that looks like such a fraction is prefixed with `'`. */
export const escapeNumeric = (text: string): string =>
  longFraction(text.replace(/^'+/, '')) === undefined ? text : `'${text}`;

/** Inverse of `escapeNumeric`. */
export const unescapeNumeric = (value: string): string =>
  value.startsWith("'") && longFraction(value.replace(/^'+/, '')) !== undefined ? value.slice(1) : value;
