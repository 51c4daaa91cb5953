import type { History } from '../history/operation.js';

/** Formats a number with thousands separators: `1204` → `1,204`. */
export function formatCount(count: number): string {
  // `toLocaleString` takes 15 ms to load its tables.
  return Number.isSafeInteger(count)
    ? String(count).replace(/\B(?=(\d{3})+$)/g, ',')
    : count.toLocaleString('en');
}

/** Formats a number with its noun: `counted(1, 'anomaly', 'anomalies')` → `1 anomaly`. */
export function counted(count: number, one: string, many = `${one}s`): string {
  return `${formatCount(count)} ${count === 1 ? one : many}`;
}

/** Returns whether events have times. Where a file had none, its events were counted instead, one nanosecond each. */
export const hasTimes = ({ endedAt, events }: Pick<History, 'endedAt' | 'events'>): boolean =>
  endedAt >= events;

/** Says how long a history lasted: `1.25 s`. */
export const lengthOf = (history: Pick<History, 'endedAt' | 'events'>): string =>
  hasTimes(history) ? formatDuration(history.endedAt) : 'no times, so each event counts as 1 ns';

const units = [
  { unit: 'h', ns: 3600e9 },
  { unit: 'min', ns: 60e9 },
  { unit: 's', ns: 1e9 },
  { unit: 'ms', ns: 1e6 },
  { unit: 'µs', ns: 1e3 },
] as const;

/** Formats a duration with two or three significant digits: `150 ms`, `1.25 s`. */
export function formatDuration(ns: number): string {
  if (!Number.isFinite(ns)) return 'for ever';
  for (const { unit, ns: size } of units) {
    if (Math.abs(ns) >= (unit === 'min' ? 2 : 1) * size) {
      const digits = Math.abs(ns) >= 100 * size ? 0 : Math.abs(ns) >= 10 * size ? 1 : 2;
      return `${Number((ns / size).toFixed(digits))} ${unit}`;
    }
  }
  return `${Math.round(ns)} ns`;
}

/** Formats times of a run, all in the same unit. */
export interface TimeFormat {
  readonly unit: 's' | 'ms' | 'ns';
  /** Returns the number without its unit: `1.204`. */
  readonly digits: (ns: number) => string;
  /** Returns the number with its unit: `1.204 s`. */
  readonly moment: (ns: number) => string;
  /** Returns a range: `1.200–1.204 s`; a question mark stands for an end that never came. */
  readonly stretch: (fromNs: number, toNs: number) => string;
}

/**
 * Returns a format with enough digits to tell these times apart.
 * @param moments nanoseconds since the start of the run
 */
export function timeFormat(moments: readonly number[]): TimeFormat {
  const finite = [...new Set(moments.filter((ns) => Number.isFinite(ns)))];
  const last = finite.reduce((a, b) => Math.max(a, b), 0);
  const unit = last >= 1e8 ? 's' : last >= 1e5 ? 'ms' : 'ns';
  const size = { s: 1e9, ms: 1e6, ns: 1 }[unit];
  const write = (decimals: number) => (ns: number) => (ns / size).toFixed(decimals);
  const choices = unit === 'ns' ? [0, 3] : [3, 4, 5, 6, 9];
  const decimals = choices.find((count) => new Set(finite.map(write(count))).size === finite.length) ?? 9;
  const digits = write(decimals);
  return {
    unit,
    digits,
    moment: (ns) => `${digits(ns)} ${unit}`,
    stretch: (from, to) => `${digits(from)}–${Number.isFinite(to) ? digits(to) : '?'} ${unit}`,
  };
}

export const times = (count: number): string =>
  count === 1 ? 'once' : count === 2 ? 'twice' : `${count} times`;

/** Formats a share as a percentage, rounded down so that a shortfall never reads like its threshold: `0.8999` → `89.99%`. */
export const formatShare = (share: number): string => `${Math.floor(share * 1e4 + 1e-6) / 100}%`;
