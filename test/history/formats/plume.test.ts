import { describe, expect, test } from 'vitest';
import { readTransactions } from './read-transactions.js';

describe('the text format of Plume, PolySI and AWDIT', () => {
  test('has a read or write per line, with session and transaction', () => {
    const text = `w(1,5,0,0)
w(2,6,0,0)
r(1,5,7,1)
r(2,0,7,1)
w(1,18446744073709551615,0,2)
`;
    expect(readTransactions(text)).toEqual({
      format: 'plume',
      isUntimed: true,
      transactions: ['0 ok: w 1 5, w 2 6', '7 ok: r 1 5, r 2 null', '0 ok: w 1 18446744073709551615'],
    });
  });

  test('numbers aborted transactions -1, and allows interleaved transactions', () => {
    const text = 'w(1,5,0,-1)\nw(1,6,0,3)\nr(1,6,1,4)\nw(2,7,0,3)\nw(2,8,0,-1)';
    expect(readTransactions(text).transactions).toEqual([
      '0 fail: w 1 5',
      '1 ok: r 1 6',
      '0 ok: w 1 6, w 2 7',
      '0 fail: w 2 8',
    ]);
  });

  test('errors include the line number', () => {
    expect(() => readTransactions('w(1,5,0,0)\n\nw(1,x,0,0)')).toThrow(
      'Line 3: expected a read or write such as r(KEY,VALUE,SESSION,TRANSACTION), with integers, but found "w(1,x,0,0)".',
    );
  });
});
