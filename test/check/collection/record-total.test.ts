import { expect, test } from 'vitest';
import { recordTotal } from '../../../src/check/collection/record-total.js';
import type { Value } from '../../../src/history/event.js';
import { type Draft, makeHistory } from '../make-history.js';

const change = (position: number, f: 'write' | 'delete', value: Value, more: Partial<Draft> = {}): Draft => ({
  ...{ process: position, f, key: 'x', value, input: value },
  ...{ invoked: 10 * position, ended: 10 * position + 5, ...more },
});
const read = (value: Value, position = 50): Draft => ({
  ...{ process: position, f: 'read', key: 'x', value, final: true },
  ...{ invoked: 10 * position, ended: 10 * position + 5 },
});
const kinds = (...drafts: readonly Draft[]) =>
  recordTotal
    .check(makeHistory(...drafts), { minEvidence: 1, maxAnomalies: 10 })
    .anomalies.map(({ kind }) => kind);

test('accepts records that exist after a write and are absent after a delete', () => {
  expect(kinds(change(1, 'write', 7), change(2, 'delete', null), read(null))).toEqual([]);
  expect(kinds(change(1, 'write', 7), change(2, 'delete', null), change(3, 'write', 8), read(8))).toEqual([]);
});

test('rejects resurrected records on any node, and missing records', () => {
  expect(kinds(change(1, 'write', 7), change(2, 'delete', null), read(null), read(7, 51))).toEqual([
    'returned-record',
  ]);
  expect(kinds(change(1, 'delete', null), change(2, 'write', 7), read(null))).toEqual(['missing-record']);
});

test('neither a write of null nor an inspection counts as a delete', () => {
  expect(kinds(change(1, 'write', null), read(null))).toEqual([]);
  const look: Draft = { ...read({ x: 7 }, 51), f: 'inspect' };
  expect(kinds(change(1, 'write', 7), change(2, 'delete', null), read(7), look)).toEqual(['returned-record']);
});

test('ignores a record whose last update is uncertain or concurrent with the read', () => {
  const late = { ended: 900 };
  expect(kinds(change(1, 'write', 7), change(2, 'delete', null, { type: 'info' }), read(7))).toEqual([]);
  expect(kinds(change(1, 'write', 7, { type: 'info' }), change(2, 'delete', null), read(7))).toEqual([]);
  expect(kinds(change(1, 'write', 7), change(2, 'delete', null, late), read(7))).toEqual([]);
  expect(kinds(change(1, 'write', 7, { ended: 25 }), change(2, 'delete', null), read(7))).toEqual([]);
});
