import { expect, test } from 'vitest';
import { informedOverwrites } from '../../../src/check/register/informed-overwrites.js';
import type { Value } from '../../../src/history/event.js';
import { type Draft, makeHistory } from '../make-history.js';

let now = 0;
const draft = (process: number, f: string, value: Value, more: Partial<Draft> = {}): Draft => {
  now += 10;
  return {
    ...{ process, f, key: 'home', value, ...(f === 'save' && { input: value }) },
    ...{ invoked: now, ended: now + 5, ...more },
  };
};
const open = (process: number, ...versions: readonly Value[]): Draft => draft(process, 'open', versions);
const save = (process: number, value: Value, type: Draft['type'] = 'ok'): Draft =>
  draft(process, 'save', value, { type });
const last = (...versions: readonly Value[]): Draft => ({ ...open(9, ...versions), final: true });
const holds = (...drafts: readonly Draft[]) =>
  informedOverwrites.check(makeHistory(...drafts), { minEvidence: 1, maxAnomalies: 10 }).holds;

test('accepts saves that replace a seen version, and sibling versions', () => {
  expect(holds(open(1), save(1, 'a'), open(2, 'a'), save(2, 'b'), last('b'))).toBe(true);
  expect(holds(open(1), save(1, 'a'), save(1, 'b'), last('b'))).toBe(true);
  expect(holds(save(1, 'a'), save(2, 'b'), open(3, 'a', 'b'), save(3, 'ab'), last('ab'))).toBe(true);
});

test('rejects a save that disappeared although no client that had seen it saved again', () => {
  expect(holds(open(1), open(2), save(1, 'a'), save(2, 'b'), last('b'))).toBe(false);
  expect(holds(save(1, 'a'), last())).toBe(false);
});

test('reports nothing if a client that had seen it may have saved, or if there is no final read', () => {
  expect(holds(save(1, 'a'), open(2, 'a'), save(2, 'b', 'info'), last('c'), save(3, 'c'))).toBe(true);
  expect(holds(save(1, 'a'), save(2, 'b'))).toBe('unknown');
});

test('ignores a save that completed after the final read, or that a successor process may have seen', () => {
  const during = { ...save(1, 'a'), ended: now + 100 };
  expect(holds(during, save(2, 'b'), last('b'))).not.toBe(false);
  const seen = [save(1, 'a'), open(2, 'a'), draft(2, 'open', null, { type: 'info' })];
  expect(holds(...seen, save(3, 'c'), last('c'))).not.toBe(false);
});
