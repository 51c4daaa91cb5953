import { expect, test } from 'vitest';
import {
  checkOperations,
  type CounterInput,
  counter,
  keyed,
  type Keyed,
  type TimedOperation,
} from '../src/index.js';

type Operation = TimedOperation<Keyed<CounterInput>, number | null>;

const add = (key: string, amount: number, call: number, end: number): Operation => ({
  input: { key, input: { f: 'add', amount } },
  output: null,
  call,
  return: end,
  outcome: 'ok',
});
const read = (key: string, sum: number, call: number, end: number): Operation => ({
  input: { key, input: { f: 'read' } },
  output: sum,
  call,
  return: end,
  outcome: 'ok',
});

/** Returns concurrent adds, and a possible sum that none of their orders gives, so that the search takes long. */
const hard = (key: string): Operation[] => [
  ...Array.from({ length: 24 }, (_, index) => add(key, 3 ** index, 0, 10)),
  read(key, 2, 0, 10),
];
/** Returns the same with so few adds that a search finishes, though not in its first turn. */
const illegal = (key: string): Operation[] => [
  ...Array.from({ length: 11 }, (_, index) => add(key, 3 ** index, 0, 10)),
  read(key, 2, 0, 10),
];
const legal = (key: string): Operation[] => [add(key, 1, 0, 1), read(key, 1, 2, 3)];
const store = keyed(counter);

test('hard partitions do not delay an illegal one, which ends the check', () => {
  const history = ['a', 'b', 'c'].flatMap(hard).concat(legal('d'), illegal('e'));
  // The hard partitions alone would use up all configurations.
  const limits = { timeoutMs: Infinity, maxConfigurations: 100_000 };
  const { partitions: found } = checkOperations(store, history, limits);
  expect(found.map(({ partition, verdict }) => [partition, verdict])).toEqual([
    ['a', 'unknown'],
    ['b', 'unknown'],
    ['c', 'unknown'],
    ['d', true],
    ['e', false],
  ]);
  expect(found.map(({ isCanceled = false }) => isCanceled)).toEqual([true, true, true, false, false]);
});

test('a small partition with an impossible output ends the check before hard ones start', () => {
  const history = [...hard('a'), ...legal('b'), read('c', 7, 0, 1)];
  const { verdict, partitions } = checkOperations(store, history);
  expect(verdict).toBe(false);
  expect(partitions).toMatchObject([
    { verdict: 'unknown', isCanceled: true, configurations: 0 },
    { verdict: true },
    { verdict: false, stuckAt: history.at(-1) },
  ]);
});

test('a partition that reached its limit reports how far its search got, whichever had the last turn', () => {
  const history = [...hard('a'), ...hard('b')];
  const { verdict, partitions } = checkOperations(store, history, { timeoutMs: 200 });
  expect(verdict).toBe('unknown');
  for (const partition of partitions) {
    expect(partition.isCanceled).toBeUndefined();
    expect(partition.stuckAt).toBeDefined();
    expect(partition.configurations).toBeGreaterThan(0);
  }
});
