import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Graph } from '../../../../src/base/graph.js';
import { sortNodes } from '../../../../src/check/transaction/registers/reachability.js';
import { timelineOf } from '../../../../src/check/transaction/registers/timeline.js';
import { forUnseenCauses } from '../../../../src/check/transaction/registers/unseen-causes.js';
import { versionsIn } from '../../../../src/check/transaction/registers/versions.js';
import { transactionsIn } from '../../../../src/check/transaction/transactions.js';
import { registerHistories } from './random-histories.js';

test('causes are the same whether all sessions are counted at once or one at a time', () => {
  let count = 0;
  fc.assert(
    fc.property(registerHistories, (history) => {
      const transactions = transactionsIn(history);
      const versions = versionsIn(transactions);
      const causes = new Graph(transactions.operations.length);
      for (const [one, before] of timelineOf(transactions).previous.entries()) {
        if (before >= 0) causes.addEdge(before, one);
      }
      for (const [step, version] of versions.read.entries()) {
        const writer = transactions.by[version];
        if (writer !== undefined) causes.addEdge(writer, transactions.by[step] as number);
      }
      const sorted = sortNodes(causes);
      fc.pre(sorted.length === causes.size);
      const unseen = (largestTable?: number): readonly string[] => {
        const found: string[] = [];
        const note = (writer: number, read: number): number => found.push(`${writer} ${read}`);
        forUnseenCauses(transactions, versions, causes, sorted, note, largestTable);
        return found.sort();
      };
      expect(unseen(1)).toEqual(unseen());
      count += unseen().length;
    }),
    { numRuns: Number(process.env['RUNS'] ?? 300) },
  );
  expect(count).toBeGreaterThan(0);
});
