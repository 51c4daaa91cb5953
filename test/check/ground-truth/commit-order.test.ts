import { describe, expect, test } from 'vitest';
import { CommitOrder, crossCheckTransactions } from '../../../src/check/ground-truth/commit-order.js';
import { weakerThan } from '../../../src/check/pipeline/hierarchy.js';
import type { Value } from '../../../src/history/event.js';
import type { GroundTruthEvent } from '../../../src/history/ground-truth.js';
import type { History } from '../../../src/history/operation.js';
import { pair } from '../../../src/history/pair.js';

type Steps = readonly (readonly [name: string, key: string, value: Value])[];

/** Returns a history of transactions, each with its times. */
const historyOf = (
  ...transactions: readonly (readonly [from: number, to: number, steps: Steps])[]
): History =>
  pair(
    transactions
      .flatMap(([from, to, steps], process) => {
        const operation = { process, f: 'txn' };
        const requested = steps.map(([name, key, value]) => [name, key, name === 'r' ? null : value]);
        return [
          { ...operation, type: 'invoke' as const, time: from, value: requested },
          { ...operation, type: 'ok' as const, time: to, value: steps },
        ];
      })
      .sort((a, b) => a.time - b.time)
      .map((event, index) => ({ ...event, index })),
  );

/** Creates ground truth for the values of keys after each commit. */
const committed = (...commits: readonly Readonly<Record<string, Value>>[]): readonly GroundTruthEvent[] =>
  commits.flatMap((values, index) =>
    Object.entries(values).map(([key, holds]) => {
      return { at: index, node: 'n1', life: 1, key, version: [index + 1, 'n1'], value: holds, holds };
    }),
  );

const first: Steps = [
  ['r', 'x', null],
  ['append', 'y', 1],
];
const second: Steps = [
  ['r', 'y', [1]],
  ['append', 'x', 2],
];
const blind: Steps = [
  ['r', 'y', null],
  ['append', 'x', 2],
];

describe('the commit order proves', () => {
  test('strict serializability if each transaction saw all earlier ones', () => {
    const history = historyOf([0, 10, first], [20, 30, second]);
    const proven = new CommitOrder(history, committed({ y: [1] }, { x: [2] })).proven();
    expect(proven).toEqual(['snapshot-isolation', 'serializability', 'strict-serializability']);
  });

  test('only serializability if the order differs from real time', () => {
    const history = historyOf([20, 30, first], [0, 10, second]);
    const proven = new CommitOrder(history, committed({ y: [1] }, { x: [2] })).proven();
    expect(proven).toEqual(['snapshot-isolation', 'serializability']);
  });

  test('only snapshot isolation if two transactions missed each other’s writes', () => {
    const history = historyOf([0, 10, first], [0, 10, blind]);
    const proven = new CommitOrder(history, committed({ y: [1] }, { x: [2] })).proven();
    expect(proven).toEqual(['snapshot-isolation']);
  });

  test('nothing if a nonexistent row was deleted', () => {
    const history = historyOf([0, 10, [['add', 'x', 1]]], [20, 30, [['remove', 'x', 2]]]);
    expect(new CommitOrder(history, committed({ x: [1] }, { x: [1] })).proven()).toEqual([]);
  });

  test.each([
    ['a change was committed in two parts', committed({ y: [1] }, { x: [2] }, { z: [3] })],
    ['a value has lost an element', committed({ y: [1] }, { x: [2] }, { x: [] })],
    ['a transaction was never committed', committed({ y: [1] })],
  ])('nothing where %s', (_, groundTruth) => {
    const history = historyOf([0, 10, first], [20, 30, [...second, ['append', 'z', 3]]]);
    expect(new CommitOrder(history, groundTruth).proven()).toEqual([]);
  });
});

test('a level that the order proves must not be reported as violated', () => {
  const history = historyOf([0, 10, first], [0, 10, blind]);
  const groundTruth = committed({ y: [1] }, { x: [2] });
  const reporting = (guarantee: string) => () =>
    crossCheckTransactions(history, [{ guarantee, holds: false }], groundTruth, weakerThan);
  expect(reporting('serializability')).not.toThrow();
  expect(reporting('snapshot-isolation')).toThrow('proves snapshot-isolation');
  expect(reporting('read-committed')).toThrow('read-committed are reported as violated');
});
