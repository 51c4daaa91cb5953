import { expect, test } from 'vitest';
import {
  transactionHistory,
  type TransactionShape,
} from '../../../../bench/histories/transaction-history.js';
import { type Level, levels, type Order } from '../../../../src/check/transaction/model/levels.js';
import { type Transactions, transactionsIn } from '../../../../src/check/transaction/model/transactions.js';
import { checkRegisters } from '../../../../src/check/transaction/registers/check.js';

const shape = { seed: 'stores', transactions: 3_000, clients: 20, registers: 30, steps: [2, 8] } as const;

const violated = (transactions: Transactions, order: Order): readonly Level[] =>
  levels.filter((level) => {
    const { cycles, why } = checkRegisters(transactions, level, order);
    expect(why).toBeUndefined();
    return cycles.length > 0;
  });

const serializable = ['repeatable-read', 'serializable'];

test.each<[isolation: TransactionShape['isolation'], order: Order, violated: readonly string[]]>([
  ['serial', 'time', []],
  ['snapshot', 'time', serializable],
  ['prefix', 'time', ['cursor-stability', 'parallel-snapshot', 'snapshot', ...serializable]],
  [
    'committed',
    'time',
    ['read-atomic', 'cursor-stability', 'causal', 'parallel-snapshot', 'prefix', 'snapshot', ...serializable],
  ],
  ['causal', 'session', ['cursor-stability', 'parallel-snapshot', 'prefix', 'snapshot', ...serializable]],
])('a store with isolation `%s` under order `%s` violates %j', (isolation, order, expected) => {
  expect(violated(transactionsIn(transactionHistory({ ...shape, isolation })), order)).toEqual(expected);
});
