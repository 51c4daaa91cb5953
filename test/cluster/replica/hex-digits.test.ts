import { expect, test } from 'vitest';
import { hexDigits } from '../../../src/cluster/replica/hex-digits.js';

test.each([
  [0, '00000000'],
  [0x0a, '0000000a'],
  [0x1234abcd, '1234abcd'],
  [-1, 'ffffffff'],
  [0xdeadbeef, 'deadbeef'],
])('hexDigits writes %i as %s', (word, digits) => {
  expect(hexDigits(word)).toBe(digits);
});
