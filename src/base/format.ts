// Formatting of numbers, durations and timestamps for display.

import { showText } from './escape.js';

/** Formats a number with thousands separators: `1204` → `1,204`. */
export function formatCount(count: number): string {
  // `toLocaleString` takes 15 ms to load its tables.
  return Number.isSafeInteger(count)
    ? String(count).replace(/\B(?=(\d{3})+$)/g, ',')
    : count.toLocaleString('en');
}

/** Formats a count with its noun: `pluralize(1, 'anomaly', 'anomalies')` → `1 anomaly`. */
export function pluralize(count: number, singular: string, plural = `${singular}s`): string {
  return `${formatCount(count)} ${count === 1 ? singular : plural}`;
}

const units = [
  { unit: 'h', ns: 3600e9 },
  { unit: 'min', ns: 60e9 },
  { unit: 's', ns: 1e9 },
  { unit: 'ms', ns: 1e6 },
  { unit: 'µs', ns: 1e3 },
] as const;

/** Formats a duration with two or three significant digits: `150 ms`, `1.25 s`. */
export function formatDuration(ns: number): string {
  if (!Number.isFinite(ns)) return 'forever';
  for (const { unit, ns: size } of units) {
    if (Math.abs(ns) >= (unit === 'min' ? 2 : 1) * size) {
      const digits = Math.abs(ns) >= 100 * size ? 0 : Math.abs(ns) >= 10 * size ? 1 : 2;
      return `${Number((ns / size).toFixed(digits))} ${unit}`;
    }
  }
  return `${Math.round(ns)} ns`;
}

/** Formats the timestamps of a run, all in the same unit. */
export interface TimeFormat {
  readonly unit: 's' | 'ms' | 'ns';
  /** Returns the number without its unit: `1.204`. */
  readonly digits: (ns: number) => string;
  /** Returns the number with its unit: `1.204 s`. */
  readonly instant: (ns: number) => string;
  /** Returns a range: `1.200–1.204 s`. An infinite end is shown as a question mark. */
  readonly range: (fromNs: number, toNs: number) => string;
}

/**
 * Returns a format with enough digits to distinguish the given timestamps.
 * @param times nanoseconds since the start of the run
 */
export function timeFormat(times: readonly number[]): TimeFormat {
  const finite = [...new Set(times.filter((ns) => Number.isFinite(ns)))];
  const last = finite.reduce((a, b) => Math.max(a, b), 0);
  const unit = last >= 1e8 ? 's' : last >= 1e5 ? 'ms' : 'ns';
  const size = { s: 1e9, ms: 1e6, ns: 1 }[unit];
  const withDecimals = (decimals: number) => (ns: number) => (ns / size).toFixed(decimals);
  const choices = unit === 'ns' ? [0, 3] : [3, 4, 5, 6, 9];
  const decimals =
    choices.find((count) => new Set(finite.map(withDecimals(count))).size === finite.length) ?? 9;
  const digits = withDecimals(decimals);
  return {
    unit,
    digits,
    instant: (ns) => `${digits(ns)} ${unit}`,
    range: (from, to) => `${digits(from)}–${Number.isFinite(to) ? digits(to) : '?'} ${unit}`,
  };
}

/** Formats a number of occurrences: `once`, `twice`, `3 times`. */
export const formatTimes = (count: number): string =>
  count === 1 ? 'once' : count === 2 ? 'twice' : `${count} times`;

/**
 * Formats a fraction as a percentage, rounded down so that a value below a threshold never prints as the threshold:
 * `0.8999` → `89.99%`.
 */
export const formatPercent = (fraction: number): string => `${Math.floor(fraction * 1e4 + 1e-6) / 100}%`;

/** Converts a kebab-case name to sentence case: `seat-sold-twice` → `Seat sold twice`. */
export function humanize(name: string): string {
  const words = showText(name, 60).replace(/-/g, ' ');
  return words.charAt(0).toUpperCase() + words.slice(1);
}
