import { expect, test } from 'vitest';
import { mixed } from './mixed-order.js';

test('two kinds of items are interleaved evenly, preserving the order of each', () => {
  const isUpper = (letter: string): boolean => letter < 'a';
  expect(mixed([...'abcdefABC'], isUpper).join('')).toBe('AabBcdCef');
  expect(mixed([...'abc'], isUpper).join('')).toBe('abc');
  expect(mixed([], isUpper)).toEqual([]);
});
