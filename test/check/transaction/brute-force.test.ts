import fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkObjects } from '../../../src/check/transaction/checkers.js';
import type { Level, Order } from '../../../src/check/transaction/model/levels.js';
import { transactionsIn } from '../../../src/check/transaction/model/transactions.js';
import type { History } from '../../../src/history/operation.js';
import { hasSnapshots, isSerializable } from './brute-force.js';
import { histories, rowHistories } from './random-histories.js';

const runs = Number(process.env['RUNS'] ?? 300);

/** Returns whether a history satisfies a level, or the reason why that is unknown. */
function checked(history: History, level: Level, order: Order): boolean | string {
  const { readAnomalies, check } = checkObjects(transactionsIn(history));
  const { cycles, why } = check(level, order);
  return cycles.length + readAnomalies.length === 0 ? (why ?? true) : false;
}

test.each([
  ['lists', histories],
  ['rows', rowHistories],
])('%s: agrees with running transactions in all orders, and on all snapshots', (_, all) => {
  const seen: Record<string, number> = {};
  fc.assert(
    fc.property(all, (history) => {
      fc.pre(history.operations.every(({ type }) => type === 'ok'));
      const truths = [hasSnapshots(history), isSerializable(history), isSerializable(history, true)];
      const results = [
        checked(history, 'snapshot', 'none'),
        checked(history, 'serializable', 'none'),
        checked(history, 'serializable', 'time'),
      ];
      for (const [index, groundTruth] of truths.entries()) {
        const result = results[index] as boolean | string;
        expect({ index, result }).toEqual({ index, result: groundTruth });
        seen[String(groundTruth)] = (seen[String(groundTruth)] ?? 0) + 1;
      }
    }),
    { numRuns: runs },
  );
  expect(Object.keys(seen)).toHaveLength(2);
});
