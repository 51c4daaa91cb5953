import { expect, test } from 'vitest';
import { describeFacts } from '../../../reports/model/activity.js';

test('describeFacts describes the numbers of a checker, and leaves out missing ones', () => {
  const facts = {
    attempts: 12_000,
    neverRead: 0,
    stableLatencyMs: { p50: 0, p95: 1.5, p99: 20, max: 3000 },
    lostLatencyMs: null,
  };
  expect(describeFacts({ facts })).toEqual([
    ['attempts', '12,000'],
    ['never read', '0'],
    ['stable latency', 'p50 0 ns, p95 1.5 ms, p99 20 ms, max 3 s'],
  ]);
  expect(describeFacts({})).toEqual([]);
});

test('describeFacts ignores unknown numbers, as from another version', () => {
  const facts = { '<b>': '<script>', list: [1, 2], odd: { p50: 'x' } };
  expect(describeFacts({ facts })).toEqual([
    ['<b>', '"<script>"'],
    ['list', '[1, 2]'],
    ['odd', ''],
  ]);
});
