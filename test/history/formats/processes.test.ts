import { describe, expect, test } from 'vitest';
import { parseEvents } from '../../../src/history/formats/import.js';
import { pair } from '../../../src/history/pair.js';

const read = (text: string) =>
  pair(parseEvents(text, 'edn')).operations.map(({ process, f, output }) => [process, f, output]);

describe('events without processes', () => {
  test('share a process if they are sequential', () => {
    expect(
      read(
        '{:type :invoke :f :write :value 1} {:type :ok :f :write :value 1} {:type :invoke :f :read} {:type :ok :f :read :value 1}',
      ),
    ).toEqual([
      [0, 'write', 1],
      [0, 'read', 1],
    ]);
  });

  test('get different processes if they overlap, and are matched by name and value', () => {
    const text = `
{:type :invoke :f :read}
{:type :invoke :f :write :value 1} {:type :invoke :f :write :value 2}
{:type :ok :f :write :value 2} {:type :ok :f :write :value 1}
{:type :ok :f :read :value 2}`;
    expect(read(text)).toEqual([
      [0, 'read', 2],
      [1, 'write', 1],
      [2, 'write', 2],
    ]);
  });

  test('are rejected if a completion has no invocation', () => {
    expect(() => read('{:type :ok :f :write :value 1}')).toThrow(/has no pending operation/);
  });
});
