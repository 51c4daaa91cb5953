import { expect, test } from 'vitest';
import { onceFor } from '../../src/base/once-for.js';

test.each([
  ['an object', (object: object) => object],
  ['a frozen object', Object.freeze],
])('onceFor computes once for %s, even if the result is undefined', (_, prepare) => {
  let calls = 0;
  const resultOf = onceFor(() => void calls++);
  const [one, other] = [prepare({}), prepare({})];
  for (const given of [one, other, one, other]) resultOf(given);
  expect(calls).toBe(2);
});

test('copies and heirs of an object have results of their own, and nothing shows in the object', () => {
  const doubled = onceFor(({ value }: { value: number }) => 2 * value);
  const negated = onceFor(({ value }: { value: number }) => -value);
  const given = { value: 1 };
  expect([doubled(given), negated(given)]).toEqual([2, -1]);
  expect(doubled({ ...given, value: 2 })).toBe(4);
  expect(doubled(Object.assign(Object.create(given) as object, { value: 3 }))).toBe(6);
  expect(given).toStrictEqual({ value: 1 });
});
