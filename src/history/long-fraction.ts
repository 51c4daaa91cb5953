import { numberOf } from './formats/number-of.js';

const LOOKS_LIKE_DIGITS = /^-?\d[\d.e-]{4,}$/;

/**
 * Returns the digits of a number that no double holds, such as 0.1000000000000000055, which a `Value` has as a text;
 * undefined for any other text.
 */
export const digitsOf = (text: string): string | undefined =>
  LOOKS_LIKE_DIGITS.test(text) && numberOf(text) === text ? text : undefined;

/** Returns a text of a file as a `Value` has it: if it looks like such digits, with a `'` before it. */
export const textValue = (text: string): string =>
  digitsOf(text.replace(/^'+/, '')) === undefined ? text : `'${text}`;

/** Returns the text that `textValue` was given. */
export const textOfValue = (value: string): string =>
  value.startsWith("'") && digitsOf(value.replace(/^'+/, '')) !== undefined ? value.slice(1) : value;
