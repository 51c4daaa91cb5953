import fc from 'fast-check';
import { expect, test } from 'vitest';
import { binarySearch, firstIndex, lowerBound, upperBound } from '../../src/base/binary-search.js';

const sortedArrays = fc.array(fc.nat(9)).map((numbers) => numbers.sort((a, b) => a - b));

test('agrees with a linear scan of any range', () => {
  fc.assert(
    fc.property(sortedArrays, fc.nat(10), fc.nat(), fc.nat(), (sorted, value, a, b) => {
      const end = a % (sorted.length + 1);
      const start = b % (end + 1);
      const range = sorted.slice(start, end);
      const below = range.filter((number) => number < value).length;
      const atMost = range.filter((number) => number <= value).length;
      expect(lowerBound(sorted, value, start, end)).toBe(start + below);
      expect(upperBound(sorted, value, start, end)).toBe(start + atMost);
      expect(lowerBound(Int32Array.from(range), value)).toBe(below);
      expect(upperBound(range, value)).toBe(atMost);
      expect(firstIndex(range, (number) => number > value)).toBe(atMost);
    }),
  );
});

test('searches ranges beyond 32 bits', () => {
  expect(binarySearch(0, 2 ** 41, (number) => number >= 2 ** 40 + 3)).toBe(2 ** 40 + 3);
});

test('does not call the predicate for an empty range', () => {
  expect(binarySearch(5, 5, () => expect.unreachable())).toBe(5);
});
