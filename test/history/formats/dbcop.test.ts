import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { importHistory } from '../../../src/history/formats/import.js';
import { readTransactions } from './read-transactions.js';

const transactions = ['0 ok: w 1 5, r 2 null', '1 ok: r 1 5', '0 fail: w 1 6'];

/** The same history in DBCop's 2019 format. */
const old = [
  [
    {
      events: [
        { write: true, variable: 1, value: 5, success: true },
        { write: true, variable: 3, value: 9, success: false },
        { write: false, variable: 2, value: 0, success: true },
      ],
      success: true,
    },
    { events: [{ write: true, variable: 1, value: 6, success: false }], success: false },
  ],
  [{ events: [{ write: false, variable: 1, value: 5, success: true }], success: true }],
];
const recorded = { params: { id: 0 }, info: 'test', start: '2025-01-01T00:00:00+00:00', end: '', data: old };
const tagged = [
  [
    {
      events: [{ Write: { variable: 1, version: 5 } }, { Read: { variable: 2, version: null } }],
      committed: true,
    },
    { events: [['w', 1, 6]], committed: false },
  ],
  [{ events: [['r', 1, 5]], committed: true }],
];

describe('DBCop JSON', () => {
  test.each([
    ['in the 2019 format', recorded],
    ['with tagged or short events', tagged],
    ['with other top-level fields', { info: 'data', data: tagged }],
  ])('%s', (_, history) => {
    for (const text of [JSON.stringify(history), JSON.stringify(history, undefined, 2)]) {
      expect(readTransactions(text)).toEqual({ format: 'dbcop', isUntimed: true, transactions });
    }
  });

  test('preserves large numbers', () => {
    const text = '[[{"events":[["w",1,9007199254740993]],"committed":true}]]';
    expect(readTransactions(text).transactions).toEqual(['0 ok: w 1 9007199254740993']);
  });

  test.each([
    ['[[{"events": [["x", 1, 2]], "committed": true}]]', 'Line 1: expected an event such as'],
    ['[[\n{"events": []}]]', 'Line 2: expected a transaction with "events" and "committed"'],
    ['[[{"events": [], "committed": true}],\n 5]', 'Line 2: expected a session (a list of transactions)'],
    ['[[{"events": [], "committed": true}', 'Line 1: unexpected end of file in the "["'],
  ])('errors include the line number: %j', (text, message) => {
    expect(() => readTransactions(text)).toThrow(message);
  });
});

describe('DBCop text', () => {
  test('has transactions in brackets', () => {
    const text = '// session 1\n[1:=5 2==?] [1:=6]!\n\n---\n// session 2\n[1==5]\n';
    expect(readTransactions(text)).toEqual({ format: 'dbcop', isUntimed: true, transactions });
    expect(readTransactions('[x:=1][y==0]').transactions).toEqual(['0 ok: w x 1', '0 ok: r y null']);
  });

  test.each([
    ['[x:=1]\nx:=2', 'Line 2: expected a transaction such as [x:=1 y==2], a line of "-"'],
    ['[x:=1 y=2]', 'Line 1: expected a write such as x:=1, or a read such as x==1 or x==?, but found "y=2".'],
    ['[x:=1 x:=?]', 'but found "x:=?".'],
  ])('errors include the line number: %j', (text, message) => {
    expect(() => readTransactions(text)).toThrow(message);
  });
});

describe('history.bincode', () => {
  const number = (value: number): Buffer => {
    const bytes = Buffer.alloc(8);
    bytes.writeBigUInt64LE(BigInt(value));
    return bytes;
  };
  const text = (value: string): Buffer => Buffer.concat([number(value.length), Buffer.from(value)]);
  const list = <Item>(items: readonly Item[], write: (item: Item) => Buffer): Buffer =>
    Buffer.concat([number(items.length), ...items.map(write)]);
  const flag = (value: boolean): Buffer => Buffer.from([Number(value)]);
  const bytes = Buffer.concat([
    ...[200, 2, 2, 2, 2].map(number),
    ...['test', '2025-01-01T00:00:00+00:00', '2025-01-01T00:00:01+00:00'].map(text),
    list(old, (session) =>
      list(session, ({ events, success }) =>
        Buffer.concat([
          list(events, (event) =>
            Buffer.concat([
              flag(event.write),
              number(event.variable),
              number(event.value),
              flag(event.success),
            ]),
          ),
          flag(success),
        ]),
      ),
    ),
  ]);

  test('yields the same transactions', async () => {
    expect(readTransactions(bytes.toString('latin1'))).toEqual({
      format: 'dbcop',
      isUntimed: true,
      transactions,
    });
    const folder = mkdtempSync(join(tmpdir(), 'splitbrain-dbcop-'));
    try {
      const path = join(folder, 'history.bincode');
      writeFileSync(path, bytes);
      const { format, history } = await importHistory(path);
      expect([format, history.operations.length]).toEqual(['dbcop', 3]);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  test('is rejected if truncated', () => {
    expect(() => readTransactions(bytes.subarray(0, -1).toString('latin1'))).toThrow(
      /unexpected end of file at byte \d+/,
    );
  });
});
