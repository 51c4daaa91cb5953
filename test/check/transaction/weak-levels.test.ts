import { expect, test } from 'vitest';
import { checkHistory } from '../../../src/check/pipeline/pipeline.js';
import { checkerOf } from '../../../src/check/pipeline/registry.js';
import { type Draft, makeHistory } from '../make-history.js';
import type { Step } from './random-histories.js';

/** Creates an acknowledged transaction, including the request from which the data type is detected. */
function txn(process: number, invoked: number, ended: number, ...value: readonly Step[]): Draft {
  const input = value.map(([f, key, written]) => [f, key, f === 'r' ? null : written]);
  return { process, f: 'txn', input, value, invoked, ended };
}

test.each<[name: string, guarantee: string, kind: string, drafts: readonly Draft[]]>([
  [
    'interleaved appends that only one of their writers reads',
    'read-uncommitted',
    'write-cycle',
    [
      txn(0, 0, 9, ['append', 'a', 10], ['append', 'a', 11], ['r', 'a', [10, 20, 11]]),
      txn(1, 1, 8, ['append', 'a', 20]),
    ],
  ],
  [
    'dirty writes to two registers',
    'read-uncommitted',
    'write-cycle',
    [
      txn(0, 10, 20, ['w', 'x', 1], ['r', 'y', 70], ['w', 'y', 2]),
      txn(1, 11, 21, ['w', 'y', 70], ['r', 'x', 1], ['w', 'x', 71]),
      txn(2, 30, 31, ['r', 'x', 71], ['r', 'y', 2]),
    ],
  ],
  [
    'a read of the transaction’s own later write',
    'read-committed',
    'future-read',
    [txn(0, 0, 1, ['r', 'a', 9], ['w', 'b', 4], ['w', 'a', 9])],
  ],
  [
    'a read of a write that started later',
    'strong-read-committed',
    'circular-information-in-time',
    [txn(0, 0, 1, ['r', 'a', 9], ['w', 'b', 4]), txn(1, 2, 3, ['w', 'a', 9])],
  ],
  [
    'an aborted read where no transaction has two writes',
    'read-committed',
    'aborted-read',
    [{ ...txn(0, 0, 1, ['w', 'a', 1]), type: 'fail' }, txn(1, 2, 3, ['r', 'a', 1], ['r', 'b', null])],
  ],
  [
    'a long fork where no transaction has two writes',
    'snapshot-isolation',
    'transaction-fork',
    [
      txn(0, 0, 9, ['w', 'a', 1]),
      txn(1, 0, 9, ['w', 'b', 1]),
      txn(2, 1, 8, ['r', 'a', 1], ['r', 'b', null]),
      txn(3, 1, 8, ['r', 'a', null], ['r', 'b', 1]),
    ],
  ],
  [
    'garbage in the first read of a register that had been written',
    'read-committed',
    'garbage-read',
    [txn(0, 0, 1, ['w', 'a', 1], ['w', 'b', 2]), txn(1, 2, 3, ['r', 'a', 99])],
  ],
  ...(['info', 'fail'] as const).map((type): [string, string, string, Draft[]] => [
    `an element of a transaction with outcome ${type} that is read twice`,
    'read-uncommitted',
    'repeated-element',
    [{ ...txn(0, 0, 1, ['append', 'a', 1]), type }, txn(1, 2, 3, ['r', 'a', [1, 1]])],
  ]),
])('%s: violates %s', (_, guarantee, kind, drafts) => {
  const { verdict } = checkHistory(makeHistory(...drafts), { guarantees: [guarantee] });
  expect(verdict.valid).toBe(false);
  expect(verdict.results.flatMap(({ anomalies }) => anomalies.map((anomaly) => anomaly.kind))).toEqual([
    kind,
  ]);
});

const everyReadReturns = (write: 'w' | 'append', value: number | string | readonly number[]) =>
  makeHistory(
    txn(0, 0, 1, ['r', 'x', value], [write, 'y', 1]),
    txn(1, 2, 3, ['r', 'y', value], [write, 'x', 2]),
  );

test.each(
  (['w', 'append'] as const).flatMap((write) => [999, 0, '', [999]].map((value) => [write, value] as const)),
)('a store (%s) whose every read returns %j is not read committed', (write, value) => {
  const { anomalies } = checkerOf('read-committed').check(everyReadReturns(write, value), {
    minEvidence: 1,
    maxAnomalies: 1,
  });
  expect(anomalies.map(({ kind }) => kind)).toEqual(['garbage-read']);
});

test('an imported history may start with zero; any other initial value must be declared', () => {
  const guarantees = ['read-committed'];
  expect(checkHistory(everyReadReturns('w', 0), { guarantees }).verdict.valid).toBe(true);
  expect(checkHistory(everyReadReturns('w', 0), { guarantees, initial: null }).verdict.valid).toBe(false);
  expect(() => checkHistory(everyReadReturns('w', 999), { guarantees })).toThrow('--initial 999');
  expect(checkHistory(everyReadReturns('w', 999), { guarantees, initial: 999 }).verdict.valid).toBe(true);
});

test('a dirty read of a failed attempt says nothing about the order of its retry', () => {
  const history = makeHistory(
    { ...txn(0, 0, 3, ['append', 'x', 1]), type: 'fail' },
    txn(1, 1, 2, ['r', 'x', [1]]),
    txn(1, 4, 5, ['append', 'x', 2]),
    txn(0, 6, 7, ['append', 'x', 1]),
    txn(1, 8, 9, ['r', 'x', [2, 1]]),
  );
  const holds = (guarantee: string) => checkHistory(history, { guarantees: [guarantee] }).verdict.valid;
  expect([holds('strong-read-uncommitted'), holds('read-committed')]).toEqual([true, false]);
});
