import { expect, test } from 'vitest';
import { jsonText } from '../src/core/format.js';

test.each([
  null,
  true,
  'a "quoted"\nline',
  -0.5,
  [1, [undefined, 'b'], []],
  { key: 'x', missing: undefined, list: [{ 'a b': null }] },
])('formats like JSON.stringify: %j', (value) => {
  expect(jsonText(value)).toBe(JSON.stringify(value));
});

test('preserves all digits of a bigint', () => {
  expect(jsonText({ sums: [2n ** 53n + 1n, -(10n ** 20n)], one: 1n })).toBe(
    '{"sums":[9007199254740993,-100000000000000000000],"one":1}',
  );
});
