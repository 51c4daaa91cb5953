import { expect, test } from 'vitest';
import type { Markup } from '../../../reports/html/markup.js';
import { takenBackAmong, takenBackByNode, takenBackIn } from '../../../reports/logs/taken-back.js';
import { logsSection } from '../../../reports/run/page/logs-section.js';
import { makeHistory, r, w } from '../../check/make-history.js';

const line = (ms: number, key: string, value: number, at: number): string =>
  `${ms} takes back "${key}" = ${value}, place ${at} of term 1`;
const logs = [
  {
    node: 'n1',
    text: [
      '3010.5 takes back 2 entries from 5 of term 1 on',
      line(3010.5, 'x', 2, 5),
      line(3010.5, 'y', 3, 6),
    ].join('\n'),
  },
  { node: 'n2', text: '12 leads in term 2' },
];
const moment = (ns: number): string => `${ns / 1e9} s`;

test('takenBackAmong names only writes of the anomaly that a node took back', () => {
  const { operations } = makeHistory(w(1, 'x', 2, 0, 5), w(1, 'y', 2, 10, 15), r(2, 'x', null, 20, 25));
  expect(takenBackAmong(operations, takenBackIn(logs), moment)).toBe(
    'n1 took x=2 back at 3.0105 s: place 5 of term 1 of its log now has something else.',
  );
  expect(takenBackAmong(operations.slice(1), takenBackIn(logs), moment)).toBeUndefined();
});

test('a write that a node took back repeatedly is named once', () => {
  const { operations } = makeHistory(w(1, 'x', 2, 0, 5));
  const text = Array.from({ length: 1200 }, (_, index) => line(3010 + index, 'x', 2, 5)).join('\n');
  expect(takenBackAmong(operations, takenBackIn([{ node: 'n1', text }]), moment)).toBe(
    'n1 took x=2 back 1,200 times, first at 3.01 s: place 5 of term 1 of its log then had something else.',
  );
});

test('takenBackByNode lists the writes that each node took back', () => {
  expect(takenBackByNode(takenBackIn(logs))).toEqual([
    'n1 took back 2 writes: x=2 (place 5 of term 1), y=3 (place 6 of term 1).',
  ]);
  expect((logsSection(logs) as Markup).text).toContain('n1 took back 2 writes: x=2');
});

test('only the first ten of many writes are named', () => {
  const text = Array.from({ length: 12 }, (_, index) => line(index, 'x', index, index + 1)).join('\n');
  expect(takenBackByNode(takenBackIn([{ node: 'n1', text }]))[0]).toMatch(
    /x=9 \(place 10 of term 1\) and 2 more\.$/,
  );
});
