import fc from 'fast-check';
import { describe } from 'vitest';
import type { Integer } from '../../src/core/integer.js';
import { type Balances, bank, type BankInput } from '../../src/index.js';
import { type DataType, info, ok, testRandom, testDescriptions, testWritten } from './model-tests.js';

const read = { f: 'read' } as const;
const give = (amount: number) => ({ f: 'transfer', from: 'a', to: 'b', amount }) as const;

const dataType: DataType<ReadonlyMap<string, Integer> | null, number, BankInput, Balances | null> = {
  model: bank,
  first: 1,
  perform: (moved, input) =>
    input.f === 'read' ? [{ a: 5 - moved, b: moved }, moved] : [null, moved + Number(input.amount)],
  input: fc.oneof(fc.constantFrom(give(1), give(2), give(-1)), fc.constant(read)),
  output: ({ f }) =>
    f === 'transfer'
      ? fc.constant(null)
      : fc.integer({ min: 0, max: 3 }).map((moved) => ({ a: 5 - moved, b: moved })),
};

describe('a bank', () => {
  testWritten(bank, {
    accepted: {
      'any initial balances': [ok(read, { a: 7, b: 1 }, 0, 1)],
      'a transfer between two reads': [
        ok(read, { a: 7, b: 1 }, 0, 1),
        ok(give(2), null, 2, 3),
        ok(read, { a: 5, b: 3 }, 4, 5),
      ],
      'an omitted empty account': [
        ok(read, { a: 2 }, 0, 1),
        ok(give(2), null, 2, 3),
        ok(read, { a: 0, b: 2 }, 4, 5),
      ],
      'an unknown transfer that takes effect later': [
        ok(read, { a: 2 }, 0, 1),
        info(give(2), 2),
        ok(read, { a: 2 }, 3, 4),
        ok(read, { b: 2 }, 5, 6),
      ],
    },
    rejected: {
      'balances from before a transfer': [
        ok(read, { a: 7, b: 1 }, 0, 1),
        ok(give(2), null, 2, 3),
        ok(read, { a: 7, b: 1 }, 4, 5),
      ],
      'balances that change without a transfer': [ok(read, { a: 7 }, 0, 1), ok(read, { a: 6, b: 1 }, 2, 3)],
    },
  });
  testRandom(dataType);
  testDescriptions(bank, {
    'transfer 2 from a to b': ok(give(2), null, 0, 1),
    'read → {a: 1, b: 2}': ok(read, { b: 2, a: 1 }, 0, 1),
  });
});
