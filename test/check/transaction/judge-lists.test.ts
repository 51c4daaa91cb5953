import fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkLists } from '../../../src/check/transaction/judge-lists.js';
import { levels } from '../../../src/check/transaction/judgement.js';
import { analyseLists } from '../../../src/check/transaction/lists.js';
import { orders } from '../../../src/check/transaction/order-of-transactions.js';
import { transactionsIn } from '../../../src/check/transaction/transactions.js';
import { holdsByDefinition } from './by-definition.js';
import { histories } from './random-histories.js';

test('lists are judged by each level as its definition says', () => {
  const seen = new Set<string>();
  fc.assert(
    fc.property(histories, (history) => {
      const transactions = transactionsIn(history);
      const { oddReads } = analyseLists(transactions);
      fc.pre(oddReads.every(({ kind }) => kind === 'non-repeatable-read' || kind === 'intermediate-read'));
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
  // Some levels are rarely kept while others are violated.
  expect(seen.size).toBeGreaterThan(1.5 * levels.length * orders.length);
});
