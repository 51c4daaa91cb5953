import { expect, test } from 'vitest';
import { setTotal } from '../../../src/check/collection/set.js';
import type { Value } from '../../../src/history/event.js';
import { type Draft, makeHistory } from '../make-history.js';

const change = (f: string, position: number, element: Value, type: Draft['type'] = 'ok'): Draft => ({
  ...{ process: position, f, value: element, input: element, type },
  ...{ invoked: 10 * position, ended: 10 * position + 5 },
});
const read = (position: number, elements: readonly Value[], isFinal = true): Draft => ({
  ...{ process: position, f: 'read', value: elements, ...(isFinal && { final: true }) },
  ...{ invoked: 10 * position, ended: 10 * position + 5 },
});
const kinds = (...drafts: readonly Draft[]) =>
  setTotal
    .check(makeHistory(...drafts), { minEvidence: 1, maxAnomalies: 10 })
    .anomalies.map(({ kind }) => kind);

test('checks only the final state', () => {
  const gone = [change('add', 1, 7), change('remove', 2, 7), change('add', 3, 8)];
  expect(kinds(...gone, read(4, [7], false), read(5, [], false), read(6, [7], false), read(7, [8]))).toEqual(
    [],
  );
  expect(kinds(...gone, read(4, [7, 8]))).toEqual(['resurrected-element']);
  expect(kinds(...gone, read(4, []))).toEqual(['lost-element']);
});

test('ignores an element that was added again, or may have been removed', () => {
  expect(kinds(change('add', 1, 7), change('remove', 2, 7), change('add', 3, 7), read(4, [7]))).toEqual([]);
  expect(kinds(change('add', 1, 7), change('remove', 2, 7, 'info'), read(4, []))).toEqual([]);
});

test('ignores updates that are concurrent with the final read', () => {
  const late = { invoked: 40, ended: 90 };
  expect(kinds({ ...change('add', 1, 7), ...late }, read(5, []))).toEqual([]);
  expect(kinds(change('add', 1, 7), { ...change('remove', 2, 7), ...late }, read(5, [7]))).toEqual([]);
});
