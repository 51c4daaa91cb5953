import { expect, test } from 'vitest';
import { inferInitialValues } from '../../../src/check/data-types/initial-values.js';
import { makeHistory } from '../make-history.js';
import { type Step, txn } from '../transaction/random-histories.js';

test('an internal read is not an initial value, even in a long transaction', () => {
  const own = Array.from({ length: 30_000 }, (_, index): readonly Step[] => [
    ['w', 'x', index],
    ['r', 'x', index],
  ]).flat();
  const history = makeHistory(txn(0, 0, 1, ['r', 'x', 7], ['r', 'y', 8], ...own, ['r', 'z', 9]));
  expect([...inferInitialValues(history, 'invoked')]).toEqual([
    ['x', 7],
    ['y', 8],
    ['z', 9],
  ]);
});
