import { expect, test } from 'vitest';
import { isolationCheckers } from '../../../src/check/transaction/checkers.js';
import { pair } from '../../../src/history/pair.js';
import { eventsOf, makeHistory } from '../make-history.js';
import { txn } from './random-histories.js';

const settings = { minEvidence: 1, maxAnomalies: 5 };

test('no level passes without any reads', () => {
  const history = makeHistory(txn(0, 0, 9, ['append', 'x', 1]), txn(1, 0, 9, ['append', 'x', 2]));
  for (const checker of isolationCheckers)
    expect(checker.check(history, settings).holds, checker.guarantee).toBe('unknown');
});

test('each read of a written key counts as evidence', () => {
  const history = makeHistory(
    txn(0, 0, 9, ['append', 'x', 1], ['r', 'y', []]),
    txn(1, 0, 9, ['append', 'y', 2], ['r', 'x', []]),
  );
  for (const checker of isolationCheckers)
    expect(checker.check(history, settings).evidence.checked, checker.guarantee).toBe(2);
});

test('session order applies in untimed histories', () => {
  const events = eventsOf([txn(0, 0, 1, ['append', 'x', 1]), txn(0, 2, 3, ['r', 'x', []])]);
  const history = pair(events.map((event) => ({ ...event, untimed: true })));
  const broken = isolationCheckers
    .filter((checker) => checker.check(history, settings).holds === false)
    .map(({ guarantee }) => guarantee);
  expect(broken).toContain('strong-session-serializability');
  expect(broken).not.toContain('serializability');
});
