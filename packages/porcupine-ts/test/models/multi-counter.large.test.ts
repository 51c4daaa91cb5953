import fc from 'fast-check';
import { describe } from 'vitest';
import type { Integer } from '../../src/core/integer.js';
import { type CounterStep, multiCounter, type MultiCounterInput } from '../../src/index.js';
import { type DataType, info, ok, testRandom, testDescriptions, testWritten } from './model-tests.js';

const key = fc.constantFrom('x', 'y');

const dataType: DataType<
  ReadonlyMap<string, Integer>,
  Readonly<Record<string, number>>,
  MultiCounterInput,
  readonly (Integer | null)[]
> = {
  model: multiCounter,
  first: { x: 0, y: 0 },
  perform(state, { steps }) {
    const after = { ...state };
    const outputs = steps.map(([kind, counter, amount = 0]) => {
      if (kind === 'r') return after[counter] as number;
      after[counter] = (after[counter] as number) + Number(amount);
      return null;
    });
    return [outputs, after];
  },
  input: fc.record({
    steps: fc.array(
      fc.oneof(
        fc.tuple(fc.constant('r' as const), key),
        fc.tuple(fc.constant('inc' as const), key, fc.integer({ min: -1, max: 2 })),
      ),
      { minLength: 1, maxLength: 3 },
    ),
  }),
  output: ({ steps }) =>
    fc.tuple(...steps.map(([kind]) => (kind === 'r' ? fc.integer({ min: -1, max: 3 }) : fc.constant(null)))),
};

const txn = (...steps: readonly CounterStep[]): MultiCounterInput => ({ steps });

describe('several counters', () => {
  testWritten(multiCounter, {
    accepted: {
      'the sum of both': [
        ok(txn(['inc', 'x', 1]), [null], 0, 1),
        ok(txn(['inc', 'x', 2], ['r', 'x']), [null, 3], 2, 3),
      ],
      'a change of unknown outcome': [info(txn(['inc', 'x', 1]), 0), ok(txn(['r', 'x']), [1], 5, 6)],
    },
    rejected: {
      'half a transaction': [
        ok(txn(['inc', 'x', 1], ['inc', 'y', 1]), [null, null], 0, 9),
        ok(txn(['r', 'x'], ['r', 'y']), [1, 0], 0, 9),
      ],
      'a sum that no increments produce': [
        ok(txn(['inc', 'x', 1]), [null], 0, 1),
        ok(txn(['r', 'x']), [2], 2, 3),
      ],
    },
  });
  testRandom(dataType);
  testDescriptions(multiCounter, { 'txn r x, inc y 1 → ?': info(txn(['r', 'x'], ['inc', 'y', 1]), 0) });
});
