import { describe, expect, it } from 'vitest';
import { formatCount, formatDuration, pluralize, timeFormat } from '../../src/base/format.js';

describe('formatDuration', () => {
  it.each([
    [0, '0 ns'],
    [340e3, '340 µs'],
    [1.25e6, '1.25 ms'],
    [150e6, '150 ms'],
    [1.2e9, '1.2 s'],
    [90e9, '90 s'],
    [150e9, '2.5 min'],
    [3600e9, '1 h'],
    [Infinity, 'forever'],
  ])('%d ns is %s', (ns, expected) => {
    expect(formatDuration(ns)).toBe(expected);
  });
});

describe('timeFormat', () => {
  it('formats seconds with milliseconds', () => {
    expect(timeFormat([1.2e9, 1.204e9]).range(1.2e9, 1.204e9)).toBe('1.200–1.204 s');
  });

  it('adds digits until different times look different', () => {
    const { instant } = timeFormat([1.2e9, 1.20001e9]);
    expect([instant(1.2e9), instant(1.20001e9)]).toEqual(['1.20000 s', '1.20001 s']);
  });

  it('shows an infinite end as a question mark', () => {
    expect(timeFormat([1e9]).range(1e9, Infinity)).toBe('1.000–? s');
  });

  it('formats small times in nanoseconds', () => {
    expect(timeFormat([0, 90]).range(0, 90)).toBe('0–90 ns');
  });
});

describe('pluralize', () => {
  it('uses the plural where needed', () => {
    expect([pluralize(1, 'anomaly', 'anomalies'), pluralize(1204, 'anomaly', 'anomalies')]).toEqual([
      '1 anomaly',
      '1,204 anomalies',
    ]);
    expect(formatCount(1234567)).toBe('1,234,567');
  });
});
