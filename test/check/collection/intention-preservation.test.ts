import { expect, test } from 'vitest';
import { intentionPreservation } from '../../../src/check/collection/intention-preservation.js';
import { type Draft, makeHistory } from '../make-history.js';

const slot = (position: number): Pick<Draft, 'process' | 'key' | 'invoked' | 'ended'> => ({
  ...{ process: position, key: 'memo', invoked: 10 * position, ended: 10 * position + 5 },
});
const type = (position: number, text: string): Draft => ({
  ...slot(position),
  ...{ f: 'type', value: text, input: { text, at: 1 } },
});
const erase = (position: number, word: string, outcome: 'ok' | 'info' = 'ok'): Draft => ({
  ...slot(position),
  ...{ f: 'erase', value: word, input: { at: 0 }, type: outcome },
});
const read = (text: string): Draft => ({ ...slot(50), f: 'read', value: text, final: true });
const kinds = (...drafts: readonly Draft[]) =>
  intentionPreservation
    .check(makeHistory(...drafts), { minEvidence: 1, maxAnomalies: 10 })
    .anomalies.map(({ kind }) => kind);

test('accepts intact words in any position, and erased words that are absent', () => {
  expect(kinds(type(1, 'milk '), type(2, 'eggs '), erase(3, 'milk '), read('eggs '))).toEqual([]);
  expect(kinds(type(1, 'milk '), type(2, 'eggs '), read('eggs milk '))).toEqual([]);
});

test('rejects interleaved, missing and resurrected words', () => {
  expect(kinds(type(1, 'milk '), type(2, 'eggs '), read('meiglgks  '))).toEqual([
    'broken-word',
    'broken-word',
  ]);
  expect(kinds(type(1, 'milk '), read(''))).toEqual(['broken-word']);
  expect(kinds(type(1, 'milk '), erase(2, 'milk '), read('milk '))).toEqual(['returned-word']);
});

test('allows a word to be missing if an indeterminate erasure may have removed it', () => {
  expect(kinds(type(1, 'milk '), erase(2, '', 'info'), read(''))).toEqual([]);
});

test('ignores words that were typed twice or completed late, and treats newlines as separators', () => {
  expect(kinds(type(1, 'milk '), type(2, 'milk '), erase(3, 'milk '), read('milk '))).toEqual([]);
  expect(kinds({ ...type(1, 'milk '), ended: 503 }, read(''))).toEqual([]);
  expect(kinds(type(1, 'milk\n'), type(2, 'eggs\n'), read('milk\neggs\n'))).toEqual([]);
});

test('checks every final read', () => {
  const later: Draft = { ...read('milk '), ...slot(51), process: 51 };
  expect(kinds(type(1, 'milk '), read('mi lk'), later)).toEqual(['broken-word']);
});
