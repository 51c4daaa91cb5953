import { expect, test } from 'vitest';
import { type Transactions, transactionsIn } from '../../../../src/check/transaction/model/transactions.js';
import { checkRegisters } from '../../../../src/check/transaction/registers/check.js';
import { registerReadAnomalies } from '../../../../src/check/transaction/registers/reads-from.js';
import type { Value } from '../../../../src/history/event.js';
import { makeHistory } from '../../make-history.js';

type Step = readonly [name: 'r' | 'w', key: string, value: Value];

/** Creates serial transactions. Those that start with `fail` are aborted. */
const transactions = (...all: readonly (readonly ('fail' | Step)[])[]): Transactions =>
  transactionsIn(
    makeHistory(
      ...all.map((steps, index) => {
        const value = steps.filter((step) => step !== 'fail');
        const type = value.length < steps.length ? ('fail' as const) : ('ok' as const);
        return {
          process: index,
          f: 'txn',
          value,
          input: value,
          invoked: 2 * index,
          ended: 2 * index + 1,
          type,
        };
      }),
    ),
  );

test.each<[kind: string, history: Transactions, found: readonly object[]]>([
  [
    'value of a failed transaction',
    transactions(['fail', ['w', 'x', 1]], [['r', 'x', 1]]),
    [{ kind: 'aborted-read', step: 1, other: 0, value: 1 }],
  ],
  [
    'value that its writer overwrote',
    transactions(
      [
        ['w', 'x', 1],
        ['w', 'x', 2],
      ],
      [['r', 'x', 1]],
    ),
    [{ kind: 'intermediate-read', step: 2, other: 0, value: 1 }],
  ],
  [
    'value that was never written',
    transactions([['r', 'x', null]], [['w', 'x', 1]], [['r', 'x', 7]]),
    [{ kind: 'garbage-read', step: 2, value: 7 }],
  ],
  [
    'value that is written only later',
    transactions([
      ['r', 'x', 1],
      ['w', 'x', 1],
    ]),
    [{ kind: 'future-read', step: 0, other: 1, value: 1 }],
  ],
  [
    'value other than the transaction’s own write',
    transactions(
      [['w', 'x', 1]],
      [
        ['w', 'x', 2],
        ['r', 'x', 1],
      ],
    ),
    [{ kind: 'internal-inconsistency', step: 2, other: 1, value: 1, isOverwritten: true }],
  ],
  [
    'value other than that of an earlier read',
    transactions(
      [['w', 'x', 1]],
      [
        ['r', 'x', null],
        ['r', 'x', 1],
      ],
    ),
    [{ kind: 'non-repeatable-read', step: 2, other: 1, value: 1 }],
  ],
  [
    'value of an attempt that succeeded after one that failed',
    transactions(['fail', ['w', 'x', 1]], [['w', 'x', 1]], [['r', 'x', 1]]),
    [],
  ],
  [
    'value that all registers return but that was never written',
    transactions(
      [
        ['r', 'x', 0],
        ['r', 'y', 0],
      ],
      [['w', 'x', 1]],
    ),
    [
      { kind: 'garbage-read', step: 0, value: 0 },
      { kind: 'garbage-read', step: 1, value: 0 },
    ],
  ],
  [
    'value that the transaction writes again later',
    transactions([
      ['w', 'x', 1],
      ['r', 'x', 1],
      ['w', 'x', 1],
    ]),
    [],
  ],
])('a read of a %s', (_, history, found) => {
  expect(registerReadAnomalies(history)).toEqual(found);
});

test('a read of a value that several transactions wrote is ambiguous, not a violation', () => {
  const history = transactions(
    [['w', 'x', 1]],
    [['w', 'x', 2]],
    [['w', 'x', 1]],
    [['r', 'x', 1]],
    [['r', 'x', 1]],
  );
  expect(registerReadAnomalies(history)).toEqual([]);
  expect(checkRegisters(history, 'serializable', 'time')).toEqual({
    cycles: [],
    why: 'Several transactions may have written 1 to x, so reads of it are ambiguous.',
  });
});
