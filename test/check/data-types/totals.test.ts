import { expect, test } from 'vitest';
import { asWritesOfTotals, totalsIdentifyWrites } from '../../../src/check/data-types/normalize.js';
import { isolationCheckers } from '../../../src/check/transaction/checkers.js';
import { fromLines } from './from-lines.js';

const outputsOf = (...lines: readonly string[]) =>
  asWritesOfTotals(fromLines(...lines)).operations.map(({ output }) => output);

test('each change becomes a read of the total before and a write of the one that it made', () => {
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

test('totals are exact at any size, and each key has its own', () => {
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

const one = '0 txn [[:inc :x 1] [:r :x nil]] → [[:inc :x 1] [:r :x 1]]';

test.each([
  [true, [one, '1 txn [[:r :x nil]] → [[:r :x 1]]']],
  [true, [one, '1 txn [[:inc :x 1]] → info', '2 txn [[:r :x nil]] → [[:r :x 1]]']],
  // Somebody read a total that only the transaction of unknown outcome can have made.
  [false, [one, '1 txn [[:inc :x 1]] → info', '2 txn [[:r :x nil]] → [[:r :x 2]]']],
  [false, [one, '1 txn [[:inc :x 1]] → info', '2 txn [[:inc :x 1] [:r :x nil]] → [[:inc :x 1] [:r :x 3]]']],
  // Who changed it did not read it afterwards.
  [false, [one, '1 txn [[:inc :x 1]]']],
  [false, ['1 txn [[:r :x nil] [:inc :x 1]] → [[:r :x 0] [:inc :x 1]]']],
  // The one of unknown outcome may have brought back the total that was read.
  [false, [one, '1 txn [[:inc :x -1]] → info', '2 txn [[:r :x nil]] → [[:r :x 1]]']],
  [false, [one, '1 txn [[:inc :x 0]] → info', '2 txn [[:r :x nil]] → [[:r :x 1]]']],
  // Fractions are rounded when they are added.
  [false, ['1 txn [[:inc :x 0.5] [:r :x nil]] → [[:inc :x 0.5] [:r :x 0.5]]']],
  [false, ['1 txn [[:inc :x "a"] [:r :x nil]] → [[:inc :x "a"] [:r :x "a"]]']],
  // Zero may be the first total, or this one.
  [false, [one, '1 txn [[:inc :x -1] [:r :x nil]] → [[:inc :x -1] [:r :x 0]]']],
])('totals show who made them: %s', (expected, lines) => {
  expect(totalsIdentifyWrites(fromLines(...lines))).toBe(expected);
});

test('a lost update is one, and levels that allow it hold', () => {
  const history = asWritesOfTotals(
    fromLines(one, one.replace('0', '1'), '2 txn [[:r :x nil]] → [[:r :x 1]]'),
  );
  const broken = isolationCheckers
    .filter((checker) => checker.check(history, { minEvidence: 0, maxAnomalies: 5 }).holds === false)
    .map(({ guarantee }) => guarantee);
  expect(broken).toContain('cursor-stability');
  expect(broken).not.toContain('read-committed');
});
