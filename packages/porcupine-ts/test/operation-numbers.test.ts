import { expect, test } from 'vitest';
import { OperationNumbers } from '../src/search/transitions.js';

test('operations with different inputs or outputs never share a number', () => {
  const scalars = [0, 1, 11, -1, 1n, '1', '1,', '', 'n', 't', 'f', null, true, false, undefined, NaN, 1.5];
  const values: unknown[] = [
    ...scalars,
    ...scalars.flatMap((value) => [
      { f: 'write', value },
      { f: 'write', wert: value },
      [value],
      { f: [value] },
    ]),
    {},
    [],
    '[]',
    { f: 'write' },
    { f: 'cas', expected: 1, value: 11 },
    { f: 'cas', expected: 11, value: 1 },
    { a: 1, b: 1 },
    new Map([['a', 1]]),
    new Set(['a', 1]),
  ];
  const numbers = new OperationNumbers();
  const given = values.flatMap((input) => values.map((output) => numbers.of(input, output)));
  expect(given).toEqual([...given.keys()]);
});

test('equal operations share a number', () => {
  const numbers = new OperationNumbers();
  const first = numbers.of({ f: 'write', value: [1, { b: 1, a: 2 }] }, null);
  numbers.of({ f: 'read' }, 1);
  expect(numbers.of({ f: 'write', value: [1, { a: 2, b: 1 }] }, null)).toBe(first);
});
