import { expect, test } from 'vitest';
import { asWritesOfTotals, totalsIdentifyWrites } from '../../../src/check/data-types/normalize.js';
import { isolationCheckers } from '../../../src/check/transaction/checkers.js';
import { fromLines } from './from-lines.js';

const outputsOf = (...lines: readonly string[]) =>
  asWritesOfTotals(fromLines(...lines)).operations.map(({ output }) => output);

test('each increment becomes a read of the old total and a write of the new one', () => {
  expect(
    outputsOf('0 txn [[:inc :x 2] [:inc :x 1] [:r :x nil]] → [[:inc :x 2] [:inc :x 1] [:r :x 7]]'),
  ).toEqual([
    [
      ['r', 'x', 4],
      ['w', 'x', 7],
      ['r', 'x', 7],
    ],
  ]);
  expect(outputsOf('0 txn [[:inc :x nil] [:r :x nil]] → [[:inc :x nil] [:r :x 1]]')).toEqual([
    [
      ['r', 'x', null],
      ['w', 'x', 1],
      ['r', 'x', 1],
    ],
  ]);
});

test('totals are exact at any size, and separate for each key', () => {
  const large = 9007199254740993n;
  expect(
    outputsOf(`0 txn [[:inc :x ${large}] [:r :x nil]] → [[:inc :x ${large}] [:r :x ${large + 1n}]]`),
  ).toEqual([
    [
      ['r', 'x', 1],
      ['w', 'x', large + 1n],
      ['r', 'x', large + 1n],
    ],
  ]);
  expect(outputsOf('0 txn [[:inc 1 1] [:r "1" nil] [:r 1 nil]] → [[:inc 1 1] [:r "1" 5] [:r 1 1]]')).toEqual([
    [
      ['r', '1', 5],
      ['r', 1, null],
      ['w', 1, 1],
      ['r', 1, 1],
    ],
  ]);
});

const increment = '0 txn [[:inc :x 1] [:r :x nil]] → [[:inc :x 1] [:r :x 1]]';

test.each([
  [true, [increment, '1 txn [[:r :x nil]] → [[:r :x 1]]']],
  [true, [increment, '1 txn [[:inc :x 1]] → info', '2 txn [[:r :x nil]] → [[:r :x 1]]']],
  // A client read a total that only the indeterminate transaction can have produced.
  [false, [increment, '1 txn [[:inc :x 1]] → info', '2 txn [[:r :x nil]] → [[:r :x 2]]']],
  [
    false,
    [increment, '1 txn [[:inc :x 1]] → info', '2 txn [[:inc :x 1] [:r :x nil]] → [[:inc :x 1] [:r :x 3]]'],
  ],
  // The incrementing transaction did not read the total back.
  [false, [increment, '1 txn [[:inc :x 1]]']],
  [false, ['1 txn [[:r :x nil] [:inc :x 1]] → [[:r :x 0] [:inc :x 1]]']],
  // The indeterminate transaction may have restored the total that was read.
  [false, [increment, '1 txn [[:inc :x -1]] → info', '2 txn [[:r :x nil]] → [[:r :x 1]]']],
  [false, [increment, '1 txn [[:inc :x 0]] → info', '2 txn [[:r :x nil]] → [[:r :x 1]]']],
  // Fractions are rounded when they are added.
  [false, ['1 txn [[:inc :x 0.5] [:r :x nil]] → [[:inc :x 0.5] [:r :x 0.5]]']],
  [false, ['1 txn [[:inc :x "a"] [:r :x nil]] → [[:inc :x "a"] [:r :x "a"]]']],
  // Zero may be the initial total or this one.
  [false, [increment, '1 txn [[:inc :x -1] [:r :x nil]] → [[:inc :x -1] [:r :x 0]]']],
])('totals identify their writes: %s', (expected, lines) => {
  expect(totalsIdentifyWrites(fromLines(...lines))).toBe(expected);
});

test('a lost update is detected, and levels that allow it hold', () => {
  const history = asWritesOfTotals(
    fromLines(increment, increment.replace('0', '1'), '2 txn [[:r :x nil]] → [[:r :x 1]]'),
  );
  const broken = isolationCheckers
    .filter((checker) => checker.check(history, { minEvidence: 0, maxAnomalies: 5 }).holds === false)
    .map(({ guarantee }) => guarantee);
  expect(broken).toContain('cursor-stability');
  expect(broken).not.toContain('read-committed');
});
