import { expect, test } from 'vitest';
import {
  checkOperations,
  type Model,
  register,
  type RegisterInput,
  type RegisterOutput,
  type TimedOperation,
} from '../src/index.js';

type Operation = TimedOperation<RegisterInput<number>, RegisterOutput<number>>;

const write = (value: number, call: number, end: number): Operation => ({
  input: { f: 'write', value },
  output: null,
  call,
  return: end,
  outcome: 'ok',
});
const read = (output: number, call: number, end: number): Operation => ({
  input: { f: 'read' },
  output,
  call,
  return: end,
  outcome: 'ok',
});

const decide = (history: readonly Operation[]) =>
  checkOperations(register(0), history).partitions.map(({ verdict, method }) => `${verdict} ${method}`);

test('sequential operations are checked in order', () => {
  // A value that was written twice would otherwise need a search.
  const history = [write(1, 0, 1), write(1, 2, 3), read(1, 3, 4)];
  const [found] = checkOperations(register(0), history).partitions;
  expect(found).toMatchObject({ verdict: true, method: 'sequential', linearization: history });
});

test('overlapping operations are decided by other methods', () => {
  expect(decide([write(1, 0, 1), read(0, 2, 3)])).toEqual(['false zones']);
  expect(decide([write(1, 0, 5), read(0, 2, 3)])).toEqual(['true zones']);
  expect(decide([{ ...write(1, 0, 5), outcome: 'info' }, read(0, 6, 7)])).toEqual(['true zones']);
  // The operations are not given in the order of their calls.
  expect(decide([read(1, 2, 3), write(1, 0, 1)])).toEqual(['true zones']);
});

test('several states after an operation need the search', () => {
  const coin: Model<boolean, 'flip' | 'look', boolean | null> = {
    name: 'coin',
    init: () => false,
    step: (state, input, output) => (input === 'flip' ? [true, false] : output === state ? [state] : []),
  };
  const flips = [true, false].map((look) =>
    checkOperations(coin, [
      { input: 'flip', output: null, call: 0, return: 1, outcome: 'ok' },
      { input: 'look', output: look, call: 2, return: 3, outcome: 'ok' },
    ]),
  );
  expect(flips.map(({ verdict }) => verdict)).toEqual([true, true]);
});
