// Small building blocks for the text of reports.

import { showName, showText } from '../../src/base/escape.js';
import { formatCount, formatDuration } from '../../src/base/format.js';
import { enumerate, plainText } from '../../src/base/sentence.js';

/** Drops the items that a condition left out (`false`, `undefined`) and empty strings. */
export function present<T>(items: readonly (T | false | undefined)[]): T[] {
  return items.filter((item): item is T => item !== false && item !== undefined && item !== '');
}

/** Converts the first letter to uppercase. */
export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Joins items into an English list: `a, b and c`. */
export const listAll = (items: readonly (string | number)[]): string => plainText(enumerate(items));

/** Lists at most `limit` items and counts the rest: `a, b and 3 more`. */
export function listSome(items: readonly string[], limit: number, separator = ', '): string {
  const omitted = items.length - limit;
  return items.slice(0, limit).join(separator) + (omitted > 0 ? ` and ${formatCount(omitted)} more` : '');
}

/** Formats a part of a total: `3 of 1,200`. */
export const outOf = (part: number, total: number): string => `${formatCount(part)} of ${formatCount(total)}`;

/** Formats a name with its number of occurrences: `kill 12×`. */
export const withCount = (name: string, count: number): string =>
  `${showText(name, 40)} ${formatCount(count)}×`;

/** Formats a duration that is given in milliseconds. */
export const formatMs = (ms: number): string => formatDuration(ms * 1e6);

/** Formats a fraction as a percentage, without ever rounding it to 0% or 100%: `3.5%`, `< 0.1%`. */
export function percent(fraction: number): string {
  const hundredths = fraction * 100;
  if (hundredths > 0 && hundredths < 0.1) return '< 0.1%';
  if (hundredths < 100 && hundredths > 99.9) return '> 99.9%';
  return `${Number(hundredths.toFixed(hundredths < 10 || hundredths > 90 ? 1 : 0))}%`;
}

/** Returns the display name of a message's sender or receiver: `n2`, or `client 3` for `c3`. */
export const endpointName = (name: string): string =>
  /^c\d+$/.test(name) ? `client ${name.slice(1)}` : showName(name);
