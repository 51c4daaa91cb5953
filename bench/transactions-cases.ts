import { isolationCheckers } from '../src/check/transaction/checkers.js';
import type { History } from '../src/history/operation.js';
import { listHistory } from './histories/list-history.js';
import { longCycleHistory, longCycles } from './histories/long-cycle-history.js';
import { transactionHistory } from './histories/transaction-history.js';

/** A transactional history and the isolation levels to check. */
export interface TransactionsCase {
  readonly name: string;
  readonly transactions: number;
  readonly guarantees: readonly string[];
  /** The goals for time after warming up, in milliseconds, and for peak memory, in MiB. */
  readonly goalMs: number;
  readonly goalMb?: number;
  /** True if some of the guarantees must fail. */
  readonly isViolated?: true;
  readonly history: (transactions: number) => History;
}

/** Parameters of Elle's own generator: 20 clients, 10 lists of up to 100 elements, 1 to 4 steps. */
const lists = (transactions: number): History =>
  listHistory({ seed: 'lists', transactions, clients: 20, lists: 10, longest: 100, steps: 4 });

/** 20 clients, 1,000 registers, 4 to 12 steps. */
const registers = (transactions: number): History =>
  transactionHistory({
    seed: 'registers',
    transactions,
    clients: 20,
    registers: 1000,
    steps: [4, 12],
    isolation: 'serial',
  });

const all = isolationCheckers.map(({ guarantee }) => guarantee);

export const transactionsCases: readonly TransactionsCase[] = [
  {
    name: 'lists, all levels',
    transactions: 100_000,
    guarantees: all,
    goalMs: 400,
    goalMb: 400,
    history: lists,
  },
  {
    name: 'lists, all levels',
    transactions: 1_000_000,
    guarantees: all,
    goalMs: 5_000,
    goalMb: 3_000,
    history: lists,
  },
  ...(
    [
      [100_000, 'read-committed', 300],
      [100_000, 'read-atomic', 400],
      [100_000, 'transactional-causal-consistency', 1_000],
      [500_000, 'transactional-causal-consistency', 10_000],
      [10_000, 'serializability', 5_000],
      [10_000, 'snapshot-isolation', 10_000],
    ] as const
  ).map(([transactions, guarantee, goalMs]) => ({
    name: `registers, ${guarantee}`,
    transactions,
    guarantees: [guarantee],
    goalMs,
    ...(transactions === 500_000 && { goalMb: 3_000 }),
    history: registers,
  })),
  ...(Object.keys(longCycles) as (keyof typeof longCycles)[]).map((shape): TransactionsCase => ({
    name: `long cycle of ${shape}, all levels`,
    transactions: 1_000,
    guarantees: all,
    goalMs: 500,
    isViolated: true,
    history: (length) => longCycleHistory(shape, length),
  })),
];
