import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { importHistory, type ImportOptions, parseEvents } from '../../../src/history/formats/import.js';
import type { History } from '../../../src/history/operation.js';
import { pair } from '../../../src/history/pair.js';

/** An event of a write: process, type, the written value (which identifies the operation), and timestamp. */
type Line = readonly [process: number, type: 'invoke' | 'ok', value: number, time: number | undefined];

const write = (process: number, value: number, start: number, end: number): Line[] => [
  [process, 'invoke', value, start],
  [process, 'ok', value, end],
];
const edn = (lines: readonly Line[]): string =>
  lines
    .map(
      ([process, type, value, time]) =>
        `{:process ${process} :type :${type} :f :write :value ${value} :time ${time ?? 'nil'}}`,
    )
    .join('\n');

function read(lines: readonly Line[], options: ImportOptions = {}): { history: History; notes: string[] } {
  const notes: string[] = [];
  const events = parseEvents(edn(lines), 'edn', { ...options, onNote: (note) => notes.push(note) });
  return { history: pair([...events]), notes };
}
const intervals = ({ operations }: History): unknown[] =>
  operations.map(({ input, invokedAt, completedAt }) => [input, invokedAt, completedAt]);

const concatenated = [...write(0, 1, 100, 200), ...write(0, 3, 500, 600), ...write(1, 2, 300, 400)];
const sorted = [
  [1, 100, 200],
  [2, 300, 400],
  [3, 500, 600],
];

test('concatenated client logs are sorted, keeping their timestamps, and a note is printed', () => {
  const { history, notes } = read(concatenated);
  expect(intervals(history)).toEqual(sorted);
  expect(notes).toEqual([
    'Events were sorted by timestamp, because line 5 has an earlier timestamp than line 4.',
  ]);
});

test('a file in timestamp order is left alone, including the order of ties', () => {
  const { history, notes } = read([...write(0, 1, 1, 2), ...write(1, 2, 2, 3)]);
  expect(history.operations.map(({ index, completedIndex }) => [index, completedIndex])).toEqual([
    [0, 1],
    [2, 3],
  ]);
  expect(notes).toEqual([]);
});

test('events that a recorder appended slightly out of order are sorted', () => {
  const lines: Line[] = [
    [0, 'invoke', 1, 11],
    [1, 'invoke', 2, 10],
    [0, 'ok', 1, 20],
    [1, 'ok', 2, 19],
    ...write(0, 3, 30, 40),
  ];
  expect(read(lines).history.operations.map(({ input }) => input)).toEqual([2, 1, 3]);
});

const skewed = [
  ...write(0, 1, 1000, 1100),
  ...write(1, 2, 10, 20),
  ...write(0, 3, 1200, 1300),
  ...write(1, 4, 30, 40),
];

test.each([
  [
    'a completion before its invocation',
    write(0, 1, 9, 7),
    /line 2 is earlier than line 1 of the same process/,
  ],
  ['interleaved clients with different clocks', skewed, /line 1 precedes the one on line 3 in the file/],
  [
    'ties that no order leaves concurrent',
    [...write(0, 1, 1, 5), ...write(0, 2, 5, 9), ...write(1, 3, 1, 5), ...write(1, 4, 5, 9)],
    /lines 3 and 7, which have the same timestamp/,
  ],
])('the user must choose the order for %s', (_, lines, reason) => {
  expect(() => read(lines)).toThrow(reason);
  expect(() => read(lines)).toThrow(/--order time.*--order file/);
});

test('an event without a timestamp cannot be sorted', () => {
  const lines: Line[] = [...concatenated, [1, 'invoke', 4, undefined]];
  expect(() => read(lines, { order: 'time' })).toThrow(/Line 7: expected a timestamp.*--order file/);
});

test('the chosen order is followed', () => {
  const values = (options: ImportOptions): unknown[] =>
    read(skewed, options).history.operations.map(({ input }) => input);
  expect(values({ order: 'time' })).toEqual([2, 4, 1, 3]);
  expect(values({ order: 'file' })).toEqual([1, 2, 3, 4]);
  expect(read(skewed, { order: 'file' }).notes).toEqual([expect.stringContaining('Timestamps were ignored')]);
});

test('negative timestamps keep their distances', () => {
  expect(intervals(read([...write(0, 1, -30, -20), ...write(0, 2, -5, 10)]).history)).toEqual([
    [1, 0, 10],
    [2, 25, 40],
  ]);
});

test('after sorting, one client’s operation precedes another’s exactly if its timestamps say so', () => {
  const gaps = fc.array(fc.tuple(fc.nat(3), fc.nat(3)), { minLength: 1, maxLength: 4 });
  let compared = 0;
  fc.assert(
    fc.property(fc.array(gaps, { minLength: 2, maxLength: 4 }), (clients) => {
      let value = 0;
      const lines = clients.flatMap((operations, process) => {
        let time = 0;
        return operations.flatMap(([pause, duration]) =>
          write(process, value++, (time += pause), (time += duration)),
        );
      });
      let result: ReturnType<typeof read>;
      try {
        result = read(lines);
      } catch (error) {
        expect(String(error)).toContain('which have the same timestamp');
        return;
      }
      if (result.notes.length === 0) return;
      compared++;
      for (const a of result.history.operations) {
        const position = 2 * Number(a.input);
        expect([a.invokedAt, a.completedAt]).toEqual([lines[position]?.[3], lines[position + 1]?.[3]]);
        for (const b of result.history.operations) {
          const expected =
            a.process === b.process ? Number(a.input) < Number(b.input) : a.completedAt < b.invokedAt;
          expect(a.completedIndex < b.index).toBe(expected);
        }
      }
    }),
    { numRuns: 400, seed: 1 },
  );
  expect(compared).toBeGreaterThan(200);
});

const folder = mkdtempSync(join(tmpdir(), 'event-order-'));
afterAll(() => rmSync(folder, { recursive: true }));

const jsonLines = (time: (ns: number) => unknown): string =>
  concatenated
    .map(([process, type, value, ns = 0]) =>
      JSON.stringify({ process, type, f: 'write', key: 'x', value, time: time(ns) }),
    )
    .join('\n');

test.each([
  ['history.jsonl', jsonLines((ns) => ns), sorted],
  [
    'history.csv',
    `process,type,f,value,time\n${concatenated.map(([process, type, value, time]) => [process, type, 'write', value, time].join()).join('\n')}`,
    sorted,
  ],
  [
    'dates.json',
    jsonLines((ms) => new Date(1e12 + (ms === 300 ? 0 : ms)).toISOString()),
    [
      [2, 0, 4e8],
      [1, 1e8, 2e8],
      [3, 5e8, 6e8],
    ],
  ],
])('%s is sorted too', async (name, text, expected) => {
  writeFileSync(join(folder, name), text);
  expect(intervals((await importHistory(join(folder, name))).history)).toEqual(expected);
});
