import { expect, test } from 'vitest';
import { intentionPreservation } from '../../../src/check/collection/intention-preservation.js';
import { type Draft, makeHistory } from '../make-history.js';

const at = (place: number): Pick<Draft, 'process' | 'key' | 'invoked' | 'ended'> => ({
  ...{ process: place, key: 'memo', invoked: 10 * place, ended: 10 * place + 5 },
});
const type = (place: number, text: string): Draft => ({
  ...at(place),
  ...{ f: 'type', value: text, input: { text, at: 1 } },
});
const erase = (place: number, word: string, outcome: 'ok' | 'info' = 'ok'): Draft => ({
  ...at(place),
  ...{ f: 'erase', value: word, input: { at: 0 }, type: outcome },
});
const read = (text: string): Draft => ({ ...at(50), f: 'read', value: text, final: true });
const kinds = (...drafts: readonly Draft[]) =>
  intentionPreservation
    .check(makeHistory(...drafts), { minEvidence: 1, maxAnomalies: 10 })
    .anomalies.map(({ kind }) => kind);

test('accepts words that are whole wherever they stand, and erased ones that are gone', () => {
  expect(kinds(type(1, 'milk '), type(2, 'eggs '), erase(3, 'milk '), read('eggs '))).toEqual([]);
  expect(kinds(type(1, 'milk '), type(2, 'eggs '), read('eggs milk '))).toEqual([]);
});

test('rejects words that are mixed, missing or back', () => {
  expect(kinds(type(1, 'milk '), type(2, 'eggs '), read('meiglgks  '))).toEqual([
    'broken-word',
    'broken-word',
  ]);
  expect(kinds(type(1, 'milk '), read(''))).toEqual(['broken-word']);
  expect(kinds(type(1, 'milk '), erase(2, 'milk '), read('milk '))).toEqual(['returned-word']);
});

test('does not miss words that an erasure of unknown outcome may have taken', () => {
  expect(kinds(type(1, 'milk '), erase(2, '', 'info'), read(''))).toEqual([]);
});

test('accuses nobody of what was typed twice, ended late or stands on another line', () => {
  expect(kinds(type(1, 'milk '), type(2, 'milk '), erase(3, 'milk '), read('milk '))).toEqual([]);
  expect(kinds({ ...type(1, 'milk '), ended: 503 }, read(''))).toEqual([]);
  expect(kinds(type(1, 'milk\n'), type(2, 'eggs\n'), read('milk\neggs\n'))).toEqual([]);
});

test('looks at every final read', () => {
  const later: Draft = { ...read('milk '), ...at(51), process: 51 };
  expect(kinds(type(1, 'milk '), read('mi lk'), later)).toEqual(['broken-word']);
});
