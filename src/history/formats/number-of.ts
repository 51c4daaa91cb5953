/**
 * Maximum number of digits of a whole number; longer ones stay texts, so that `1e1000000000` cannot use up the memory.
 */
const MAX_DIGITS = 10_000;

/**
 * Returns the exact value of a number as written in JSON, in EDN or by a person, also with the `N` or `M` of Clojure's
 * exact numbers:
 *
 * - a whole number is a `bigint` if a double cannot count it exactly;
 * - a fraction that a double would round is a text of its digits.
 *
 * Equal numbers give equal values, however they are written. Returns undefined for other words.
 */
export function numberOf(word: string): number | bigint | string | undefined {
  if (word.length > MAX_DIGITS) return /^[-+]?\d/.test(word) ? word : undefined;
  const text = word.replace(/[NM]$/, '');
  const decimal = decimalOf(text);
  if (!decimal) return undefined;
  const { sign, digits, exponent } = decimal;
  if (digits === '') return 0;
  if (exponent >= 0 && digits.length + exponent <= MAX_DIGITS) {
    const whole = BigInt(sign + digits + '0'.repeat(exponent));
    const number = Number(whole);
    return Number.isSafeInteger(number) ? number : whole;
  }
  const number = Number(text);
  const held = decimalOf(String(number));
  if (held?.digits === digits && held.exponent === exponent) return number;
  return sign + plainText(digits, exponent);
}

/** A number as its digits, without zeros at either end, times a power of ten. */
interface Decimal {
  readonly sign: '-' | '';
  /** Digits without zeros at either end; empty for 0. */
  readonly digits: string;
  readonly exponent: number;
}

function decimalOf(text: string): Decimal | undefined {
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

function plainText(digits: string, exponent: number): string {
  if (exponent >= 0 || exponent < -MAX_DIGITS) return `${digits}e${exponent}`;
  const padded = digits.padStart(1 - exponent, '0');
  return `${padded.slice(0, exponent)}.${padded.slice(exponent)}`;
}
