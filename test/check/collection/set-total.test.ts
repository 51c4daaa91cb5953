import { expect, test } from 'vitest';
import { setTotal } from '../../../src/check/collection/set.js';
import type { Value } from '../../../src/history/event.js';
import { type Draft, makeHistory } from '../make-history.js';

const change = (f: string, place: number, element: Value, type: Draft['type'] = 'ok'): Draft => ({
  ...{ process: place, f, value: element, input: element, type },
  ...{ invoked: 10 * place, ended: 10 * place + 5 },
});
const read = (place: number, elements: readonly Value[], isFinal = true): Draft => ({
  ...{ process: place, f: 'read', value: elements, ...(isFinal && { final: true }) },
  ...{ invoked: 10 * place, ended: 10 * place + 5 },
});
const kinds = (...drafts: readonly Draft[]) =>
  setTotal
    .check(makeHistory(...drafts), { minEvidence: 1, maxAnomalies: 10 })
    .anomalies.map(({ kind }) => kind);

test('judges only what is there in the end', () => {
  const gone = [change('add', 1, 7), change('remove', 2, 7), change('add', 3, 8)];
  expect(kinds(...gone, read(4, [7], false), read(5, [], false), read(6, [7], false), read(7, [8]))).toEqual(
    [],
  );
  expect(kinds(...gone, read(4, [7, 8]))).toEqual(['resurrected-element']);
  expect(kinds(...gone, read(4, []))).toEqual(['lost-element']);
});

test('accuses nobody of an element that was added again, or that somebody may have removed', () => {
  expect(kinds(change('add', 1, 7), change('remove', 2, 7), change('add', 3, 7), read(4, [7]))).toEqual([]);
  expect(kinds(change('add', 1, 7), change('remove', 2, 7, 'info'), read(4, []))).toEqual([]);
});

test('what ended after the final read had begun proves nothing', () => {
  const late = { invoked: 40, ended: 90 };
  expect(kinds({ ...change('add', 1, 7), ...late }, read(5, []))).toEqual([]);
  expect(kinds(change('add', 1, 7), { ...change('remove', 2, 7), ...late }, read(5, [7]))).toEqual([]);
});
