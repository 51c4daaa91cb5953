import { expect, test } from 'vitest';
import { check, pair } from '../../src/checkers.js';
import type { HistoryEvent } from '../../src/history/event.js';

type Step = readonly [process: number, type: 'invoke' | 'ok', f: string, value?: unknown];

/** Returns whether the history of these events satisfies each guarantee. */
function held(...steps: readonly Step[]): Record<string, boolean | 'unknown'> {
  const events = steps.map(
    ([process, type, f, value = null], index) =>
      ({ index, time: index, process, type, f, value }) as unknown as HistoryEvent,
  );
  const { results } = check(pair(events));
  return Object.fromEntries(results.map(({ guarantee, holds }) => [guarantee, holds]));
}

/** Returns a bank of two accounts of 10 each, a transfer of 5 from 0 to 1, and a read of all balances after it. */
const bankThatShows = (balances: object) =>
  held(
    [0, 'invoke', 'read'],
    [0, 'ok', 'read', { 0: 10, 1: 10 }],
    [1, 'invoke', 'transfer', { from: 0, to: 1, amount: 5 }],
    [1, 'ok', 'transfer', { from: 0, to: 1, amount: 5 }],
    [0, 'invoke', 'read'],
    [0, 'ok', 'read', balances],
  );

// Each test corresponds to a difference from Jepsen that docs/histories.md lists.

test('a set element that an overlapping read still returned is stale, not lost', () => {
  const known: Step[] = [
    [0, 'invoke', 'add', 1],
    [0, 'ok', 'add', 1],
    [1, 'invoke', 'read'],
    [2, 'invoke', 'read'],
  ];
  const overlapping = held(...known, [2, 'ok', 'read', []], [1, 'ok', 'read', [1]]);
  expect(overlapping).toMatchObject({ 'set-full': true, 'set-recency': false });
  const earlier = held(
    ...known,
    [1, 'ok', 'read', [1]],
    [2, 'ok', 'read', []],
    [2, 'invoke', 'read'],
    [2, 'ok', 'read', []],
  );
  expect(earlier).toMatchObject({ 'set-full': false });
});

test('an item that is dequeued twice is an anomaly', () => {
  const once: Step[] = [
    [0, 'invoke', 'enqueue', 'a'],
    [0, 'ok', 'enqueue', 'a'],
    [1, 'invoke', 'dequeue'],
    [1, 'ok', 'dequeue', 'a'],
  ];
  expect(held(...once)).toMatchObject({ 'total-queue': true });
  expect(held(...once, [1, 'invoke', 'dequeue'], [1, 'ok', 'dequeue', 'a'])).toMatchObject({
    'total-queue': false,
  });
});

test.each([
  ['null', { 0: 20, 1: null }, true],
  ['missing', { 0: 20 }, true],
  ['null, and money is lost', { 0: 5, 1: null }, false],
  ['missing, and money is lost', { 0: 5 }, false],
  ['in a previously unknown account', { 0: 5, 1: 10, 2: 5 }, true],
  ['in such an account, and money is created', { 0: 5, 1: 15, 2: 5 }, false],
])('a balance that is %s: only the total counts', (_, balances, holds) => {
  expect(bankThatShows(balances)).toMatchObject({ 'bank-totals': holds });
});

test('a bank that returns a stale snapshot is not linearizable, although its total is correct', () => {
  expect(bankThatShows({ 0: 10, 1: 10 })).toMatchObject({ 'bank-totals': true, linearizability: false });
  expect(bankThatShows({ 0: 5, 1: 15 })).toMatchObject({ 'bank-totals': true, linearizability: true });
});
