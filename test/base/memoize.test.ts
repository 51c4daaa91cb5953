import { expect, test } from 'vitest';
import { memoize } from '../../src/base/memoize.js';

test.each([
  ['an object', (object: object) => object],
  ['a frozen object', Object.freeze],
])('memoize computes once for %s, even if the result is undefined', (_, prepare) => {
  let calls = 0;
  const resultOf = memoize(() => void calls++);
  const [a, b] = [prepare({}), prepare({})];
  for (const input of [a, b, a, b]) resultOf(input);
  expect(calls).toBe(2);
});

test('copies and derived objects get separate results, and the cache is not enumerable', () => {
  const doubled = memoize(({ value }: { value: number }) => 2 * value);
  const negated = memoize(({ value }: { value: number }) => -value);
  const input = { value: 1 };
  expect([doubled(input), negated(input)]).toEqual([2, -1]);
  expect(doubled({ ...input, value: 2 })).toBe(4);
  expect(doubled(Object.assign(Object.create(input) as object, { value: 3 }))).toBe(6);
  expect(input).toStrictEqual({ value: 1 });
});
