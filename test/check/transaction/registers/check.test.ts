import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Dependency } from '../../../../src/check/transaction/model/dependencies.js';
import { levels, orders } from '../../../../src/check/transaction/model/levels.js';
import { type Transactions, transactionsIn } from '../../../../src/check/transaction/model/transactions.js';
import { checkRegisters } from '../../../../src/check/transaction/registers/check.js';
import type { Operation } from '../../../../src/history/operation.js';
import { makeHistory } from '../../make-history.js';
import { holdsByDefinition } from '../by-definition.js';
import { txn } from '../random-histories.js';
import { registerHistories } from './random-histories.js';

/** Returns the transactions of a cycle and of its justifications. */
function involved(cycle: readonly Dependency[]): ReadonlySet<number> {
  return new Set(cycle.flatMap(({ from, to, because }) => [from, to, ...(because ? involved(because) : [])]));
}

test('register histories agree with the definition of each level, and counterexamples are minimal', () => {
  fc.assert(
    fc.property(registerHistories, (history) => {
      const transactions = transactionsIn(history);
      const parts = new Map<string, Transactions>();
      /** Returns a sub-history. Memoized. */
      const part = (some: readonly number[]): Transactions => {
        const operations = some.map((txn) => transactions.operations[txn] as Operation);
        const found = parts.get(some.join()) ?? transactionsIn({ ...history, operations });
        parts.set(some.join(), found);
        return found;
      };
      // This reference has only final versions; adya.large.test.ts covers read uncommitted, which depends on intermediate ones.
      for (const level of levels.filter((name) => name !== 'read-uncommitted')) {
        for (const order of orders) {
          const { cycles, why } = checkRegisters(transactions, level, order);
          const holds = cycles.length > 0 ? false : why === undefined || why;
          expect({ level, order, holds }).toEqual({
            level,
            order,
            holds: holdsByDefinition(transactions, level, order),
          });
          const holdsFor = (some: readonly number[]): boolean => holdsByDefinition(part(some), level, order);
          for (const cycle of cycles) {
            for (const [index, { to }] of cycle.entries())
              expect(to).toBe(cycle[(index + 1) % cycle.length]?.from);
            const some = [...involved(cycle)].sort((a, b) => a - b);
            expect(holdsFor(some)).toBe(false);
            for (const txn of some) expect(holdsFor(some.filter((other) => other !== txn))).toBe(true);
          }
        }
      }
    }),
    { numRuns: Number(process.env['RUNS'] ?? 200) },
  );
});

test('a stale read after a long session of updates is quickly reduced to three transactions', () => {
  const last = 800;
  const drafts = Array.from({ length: last }, (_, index) => {
    const seen = index + 1 === last ? 5 : index;
    return txn(0, 2 * index, 2 * index + 1, ['r', 'x', seen === 0 ? null : seen], ['w', 'x', index + 1]);
  });
  const transactions = transactionsIn(makeHistory(...drafts));
  for (const order of orders) {
    const cycles = levels.flatMap((level) => checkRegisters(transactions, level, order).cycles);
    expect(cycles.length).toBeGreaterThan(0);
    for (const cycle of cycles) expect(involved(cycle).size).toBe(3);
  }
});
