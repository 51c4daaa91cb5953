import { expect, test } from 'vitest';
import { compareNames } from '../../src/base/collections.js';

test('compareNames sorts in natural order', () => {
  expect(['n10', 'uk1', 'n2', 'eu2', 'n1', 'n'].sort(compareNames)).toEqual([
    'eu2',
    'n',
    'n1',
    'n2',
    'n10',
    'uk1',
  ]);
});
