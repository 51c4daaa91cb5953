import { expect, test } from 'vitest';
import { recordTotal } from '../../../src/check/collection/record-total.js';
import type { Value } from '../../../src/history/event.js';
import { type Draft, makeHistory } from '../make-history.js';

const change = (place: number, f: 'write' | 'delete', value: Value, more: Partial<Draft> = {}): Draft => ({
  ...{ process: place, f, key: 'x', value, input: value },
  ...{ invoked: 10 * place, ended: 10 * place + 5, ...more },
});
const read = (value: Value, place = 50): Draft => ({
  ...{ process: place, f: 'read', key: 'x', value, final: true },
  ...{ invoked: 10 * place, ended: 10 * place + 5 },
});
const kinds = (...drafts: readonly Draft[]) =>
  recordTotal
    .check(makeHistory(...drafts), { minEvidence: 1, maxAnomalies: 10 })
    .anomalies.map(({ kind }) => kind);

test('accepts records that are there after a write and gone after a deletion', () => {
  expect(kinds(change(1, 'write', 7), change(2, 'delete', null), read(null))).toEqual([]);
  expect(kinds(change(1, 'write', 7), change(2, 'delete', null), change(3, 'write', 8), read(8))).toEqual([]);
});

test('rejects deleted records that are back, at any node, and written ones that are missing', () => {
  expect(kinds(change(1, 'write', 7), change(2, 'delete', null), read(null), read(7, 51))).toEqual([
    'returned-record',
  ]);
  expect(kinds(change(1, 'delete', null), change(2, 'write', 7), read(null))).toEqual(['missing-record']);
});

test('a written null, or a look at replicas, is no deletion', () => {
  expect(kinds(change(1, 'write', null), read(null))).toEqual([]);
  const look: Draft = { ...read({ x: 7 }, 51), f: 'inspect' };
  expect(kinds(change(1, 'write', 7), change(2, 'delete', null), read(7), look)).toEqual(['returned-record']);
});

test('accuses nobody where the last change is uncertain, or ended after the read had begun', () => {
  const late = { ended: 900 };
  expect(kinds(change(1, 'write', 7), change(2, 'delete', null, { type: 'info' }), read(7))).toEqual([]);
  expect(kinds(change(1, 'write', 7, { type: 'info' }), change(2, 'delete', null), read(7))).toEqual([]);
  expect(kinds(change(1, 'write', 7), change(2, 'delete', null, late), read(7))).toEqual([]);
  expect(kinds(change(1, 'write', 7, { ended: 25 }), change(2, 'delete', null), read(7))).toEqual([]);
});
