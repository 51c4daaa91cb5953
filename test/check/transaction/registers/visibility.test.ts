import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Graph, topologicalSort } from '../../../../src/base/graph.js';
import { transactionsIn } from '../../../../src/check/transaction/model/transactions.js';
import { timelineOf, versionsIn } from '../../../../src/check/transaction/registers/reads-from.js';
import { findCausalMisses } from '../../../../src/check/transaction/registers/visibility.js';
import { registerHistories } from './random-histories.js';

test('the batch size of the vector clocks does not affect the result', () => {
  let count = 0;
  fc.assert(
    fc.property(registerHistories, (history) => {
      const transactions = transactionsIn(history);
      const versions = versionsIn(transactions);
      const causes = new Graph(transactions.operations.length);
      for (const [txn, before] of timelineOf(transactions).previous.entries()) {
        if (before >= 0) causes.addEdge(before, txn);
      }
      for (const [step, version] of versions.read.entries()) {
        const writer = transactions.txnOf[version];
        if (writer !== undefined) causes.addEdge(writer, transactions.txnOf[step] as number);
      }
      const sorted = topologicalSort(causes);
      fc.pre(sorted.length === causes.size);
      const unseen = (largestTable?: number): readonly string[] => {
        const found: string[] = [];
        const note = (writer: number, read: number): number => found.push(`${writer} ${read}`);
        findCausalMisses(transactions, versions, causes, sorted, note, largestTable);
        return found.sort();
      };
      expect(unseen(1)).toEqual(unseen());
      count += unseen().length;
    }),
    { numRuns: Number(process.env['RUNS'] ?? 300) },
  );
  expect(count).toBeGreaterThan(0);
});
