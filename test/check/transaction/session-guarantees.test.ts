import fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkObjects, sessionCheckers } from '../../../src/check/transaction/checkers.js';
import { type SessionGuarantee, sessionGuarantees } from '../../../src/check/transaction/model/levels.js';
import { transactionsIn } from '../../../src/check/transaction/model/transactions.js';
import { type Draft, makeHistory } from '../make-history.js';
import { keepsByDefinition } from './by-definition.js';
import { histories, type Step, txn } from './random-histories.js';
import { registerHistories } from './registers/random-histories.js';

const a = (key: string, value: number): Step => ['append', key, value];
const r = (key: string, ...value: readonly number[]): Step => ['r', key, value];

const brokenIn = (...drafts: readonly Draft[]): readonly string[] =>
  sessionCheckers
    .filter(
      (checker) => checker.check(makeHistory(...drafts), { minEvidence: 0, maxAnomalies: 5 }).holds === false,
    )
    .map(({ guarantee }) => guarantee);

test.each<[broken: string, drafts: readonly Draft[]]>([
  ['transactional-read-your-writes', [txn(0, 0, 1, a('x', 1)), txn(0, 2, 3, r('x'))]],
  ['transactional-monotonic-reads', [txn(0, 0, 1, a('x', 1)), txn(1, 2, 3, r('x', 1)), txn(1, 4, 5, r('x'))]],
  [
    'transactional-monotonic-writes',
    [txn(0, 0, 1, a('x', 1)), txn(0, 2, 3, a('y', 1)), txn(1, 4, 5, r('y', 1), r('x'))],
  ],
  [
    'transactional-writes-follow-reads',
    [txn(0, 0, 1, a('x', 1)), txn(1, 2, 3, r('x', 1), a('y', 1)), txn(2, 4, 5, r('y', 1), r('x'))],
  ],
  [
    'transactional-writes-follow-reads',
    [
      txn(0, 0, 1, a('x', 1)),
      txn(1, 2, 3, r('x', 1)),
      txn(1, 4, 5, a('y', 1)),
      txn(2, 6, 7, r('y', 1), r('x')),
    ],
  ],
])('only %s is violated', (violated, drafts) => {
  expect(brokenIn(...drafts)).toEqual([violated]);
});

const w = (key: string, value: number): Step => ['w', key, value];
const see = (key: string, value: number | null): Step => ['r', key, value];

test.each<[broken: string, drafts: readonly Draft[]]>([
  ['transactional-read-your-writes', [txn(0, 0, 1, w('x', 1)), txn(0, 2, 3, see('x', null))]],
  [
    'transactional-monotonic-reads',
    [txn(0, 0, 1, w('x', 1)), txn(1, 2, 3, see('x', 1)), txn(1, 4, 5, see('x', null))],
  ],
  [
    'transactional-monotonic-writes',
    [txn(0, 0, 1, w('x', 1)), txn(0, 2, 3, w('y', 1)), txn(1, 4, 5, see('y', 1), see('x', null))],
  ],
  [
    'transactional-monotonic-reads',
    // Two sessions have seen the writes in opposite orders.
    [
      ...[txn(0, 0, 1, w('x', 1)), txn(1, 0, 1, w('x', 2))],
      ...[txn(2, 2, 3, see('x', 1)), txn(2, 4, 5, see('x', 2))],
      ...[txn(3, 2, 3, see('x', 2)), txn(3, 4, 5, see('x', 1))],
    ],
  ],
])('only %s is violated on registers', (violated, drafts) => {
  expect(brokenIn(...drafts)).toEqual([violated]);
});

test('all hold if every transaction sees all earlier writes', () => {
  expect(brokenIn(txn(0, 0, 1, a('x', 1)), txn(0, 2, 3, r('x', 1)), txn(1, 4, 5, r('x', 1)))).toEqual([]);
});

const guarantees = Object.keys(sessionGuarantees) as SessionGuarantee[];

test.each([
  ['lists', histories],
  ['registers', registerHistories],
])('%s agree with the definitions', (_, all) => {
  const seen = new Set<string>();
  fc.assert(
    fc.property(all, (history) => {
      const transactions = transactionsIn(history);
      const { checkSessions, readAnomalies } = checkObjects(transactions);
      fc.pre(
        readAnomalies.every(({ kind }) => kind === 'non-repeatable-read' || kind === 'intermediate-read'),
      );
      for (const guarantee of guarantees) {
        const { cycles, why } = checkSessions(guarantee);
        const holds = cycles.length > 0 ? false : (why ?? true);
        expect({ guarantee, holds }).toEqual({
          guarantee,
          holds: keepsByDefinition(transactions, guarantee),
        });
        seen.add(`${guarantee} ${String(holds)}`);
      }
    }),
    { numRuns: Number(process.env['RUNS'] ?? 1_000) },
  );
  // Each guarantee holds in some histories, and a few histories violate some.
  expect(seen.size).toBeGreaterThan(guarantees.length);
});
