import { describe, expect, test } from 'vitest';
import { formatEdnEvent } from '../../../src/history/formats/edn.js';
import { parseEvents } from '../../../src/history/formats/import.js';
import { formatEvent, parseEvent } from '../../../src/history/formats/jsonl.js';
import { pair } from '../../../src/history/pair.js';
import { readTransactions } from './read-transactions.js';

describe('untimed transactions', () => {
  const text = 'w(1,5,0,0)\nr(1,5,1,1)\nr(1,0,1,2)\nw(1,6,0,3)';

  test('are all concurrent, in session order', () => {
    const { operations } = pair(parseEvents(text, 'plume'));
    const lastBegan = Math.max(...operations.map(({ index }) => index));
    for (const { completedIndex } of operations) expect(completedIndex).toBeGreaterThan(lastBegan);
    expect(operations.map(({ process, source }) => [process, source?.line])).toEqual([
      [0, 1],
      [1, 2],
      [0, 4],
      [1, 3],
    ]);
  });

  test('a read of 0 is a read of the initial value unless a committed transaction wrote 0', () => {
    expect(readTransactions('r(1,0,0,0)\nr(2,0,0,0)\nw(2,0,1,1)\nw(1,0,1,-1)').transactions).toEqual([
      '0 ok: r 1 null, r 2 0',
      '1 ok: w 2 0',
      '1 fail: w 1 0',
    ]);
  });

  test('remain untimed after an export and import', () => {
    const events = [...parseEvents(text, 'plume')];
    const history = pair(events);
    expect(pair(events.map((event, index) => parseEvent(formatEvent(event), index + 1)))).toMatchObject({
      isUntimed: true,
      endedAt: history.endedAt,
    });
    const edn = events.map((event) => formatEdnEvent(event, { isKeyed: false })).join('\n');
    expect(pair(parseEvents(edn, 'edn'))).toMatchObject({ isUntimed: true, events: history.events });
    expect(edn).toContain(':value [[:w 1 5]]');
  });
});
