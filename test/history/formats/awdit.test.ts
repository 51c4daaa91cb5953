import { describe, expect, test } from 'vitest';
import { readTransactions } from './read-transactions.js';

describe("the text format of AWDIT's tests", () => {
  test('separates transactions and sessions with lines', () => {
    const text = 'w 0 0\nw 1 0\n=====\nw 0 1\n-----\nr 0 1\nr 1 0\n=====\n\nr 2 0\n';
    expect(readTransactions(text)).toEqual({
      format: 'awdit',
      isUntimed: true,
      transactions: ['0 ok: w 0 0, w 1 0', '1 ok: w 0 1', '2 ok: r 2 null', '1 ok: r 0 1, r 1 0'],
    });
  });

  test('errors include the line number', () => {
    expect(() => readTransactions('w 0 0\n-----\nw 0')).toThrow(
      /^Line 3: expected "r KEY VALUE" or "w KEY VALUE" .* but found "w 0"\.$/,
    );
  });
});
