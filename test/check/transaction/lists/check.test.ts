import fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkLists } from '../../../../src/check/transaction/lists/check.js';
import { analyzeLists } from '../../../../src/check/transaction/lists/version-order.js';
import { levels, orders } from '../../../../src/check/transaction/model/levels.js';
import { transactionsIn } from '../../../../src/check/transaction/model/transactions.js';
import { holdsByDefinition } from '../by-definition.js';
import { histories } from '../random-histories.js';

test('list histories agree with the definition of each level', () => {
  const seen = new Set<string>();
  fc.assert(
    fc.property(histories, (history) => {
      const transactions = transactionsIn(history);
      const { readAnomalies } = analyzeLists(transactions);
      fc.pre(
        readAnomalies.every(({ kind }) => kind === 'non-repeatable-read' || kind === 'intermediate-read'),
      );
      for (const level of levels) {
        for (const order of orders) {
          const { cycles, why } = checkLists(transactions, level, order);
          const holds = cycles.length > 0 ? false : why === undefined || why;
          expect({ level, order, holds }).toEqual({
            level,
            order,
            holds: holdsByDefinition(transactions, level, order),
          });
          seen.add(`${level} ${order} ${String(holds)}`);
        }
      }
    }),
    { numRuns: Number(process.env['RUNS'] ?? 300) },
  );
  // Some levels rarely hold while others are violated.
  expect(seen.size).toBeGreaterThan(1.5 * levels.length * orders.length);
});
