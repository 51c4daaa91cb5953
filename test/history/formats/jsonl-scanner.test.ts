import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../../../src/history/event.js';
import { LineScanner } from '../../../src/history/formats/jsonl-scanner.js';
import { formatEvent, parseEvent } from '../../../src/history/formats/jsonl.js';

const text = fc.oneof(
  { weight: 12, arbitrary: fc.constantFrom('x', 'y', 'k10') },
  fc.string({ maxLength: 4 }),
  fc.constantFrom('é', '"', '\\', '{"a":1}', ',"time":3'),
);
const value = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom<Value>(null, true, false, 0, -0, 0.5, 1e21, 123456789012345, 1234567890123456, -7),
    fc.integer(),
    fc.double({ noNaN: true, noDefaultInfinity: true }),
    text,
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(text, tie('value'), { maxKeys: 3 }),
  ),
})).value as fc.Arbitrary<Value>;

const events = fc
  .record({
    index: fc.constant(4),
    process: fc.oneof({ weight: 9, arbitrary: fc.nat() }, fc.constant('nemesis')),
    type: fc.constantFrom('invoke', 'ok', 'fail', 'info'),
    f: text,
    key: fc.option(text, { nil: undefined }),
    value,
    time: fc.nat(),
    node: fc.option(text, { nil: undefined }),
    user: fc.oneof({ weight: 9, arbitrary: fc.constant(undefined) }, text),
    final: fc.oneof({ weight: 9, arbitrary: fc.constant(undefined) }, fc.constant(true)),
  })
  .map((event) => event as HistoryEvent);

/** Scans lines, returning undefined for those that the scanner rejects. */
function scan(...lines: readonly string[]): readonly (HistoryEvent | undefined)[] {
  const scanner = new LineScanner();
  scanner.begin(Buffer.from(lines.map((line) => `${line}\n`).join('')));
  const found: (HistoryEvent | undefined)[] = [];
  for (let index = 4; scanner.hasMore; index++) {
    const event = scanner.next(index);
    if (!event) expect(scanner.line()).toBe(lines[index - 4]);
    found.push(event);
  }
  return found;
}

test('events are the same as if they had been parsed as JSON', () => {
  let [scanned, left] = [0, 0];
  fc.assert(
    fc.property(events, (event) => {
      const line = formatEvent(event);
      const [found] = scan(line);
      if (found) scanned++;
      else left++;
      if (found) expect(found).toEqual(parseEvent(line, 5));
    }),
    { numRuns: Number(process.env['RUNS'] ?? 2_000) },
  );
  expect(Math.min(scanned, left)).toBeGreaterThan(300);
});

const typical = '{"index":4,"process":0,"type":"ok","f":"write","key":"x","value":1,"time":7}';

test.each([
  typical,
  typical.replace('1', '[123,"a"]').replace('}', ',"node":"n1"}'),
  typical.replace('1', 'null'),
])('the scanner agrees with the JSON parser after any single-character corruption: %s', (whole) => {
  for (let i = 0; i < whole.length; i++) {
    for (const other of ['', '"', '}', ']', ',', '0', '.', 'e', '-', '\\', 'é', ' ']) {
      for (const rest of [whole.slice(i), whole.slice(i + 1), '']) {
        const line = whole.slice(0, i) + other + rest;
        const [found] = scan(line);
        if (found) expect(found, line).toEqual(parseEvent(line, 5));
      }
    }
  }
});

test('lines in other forms are rejected', () => {
  expect(
    scan(typical.replace('4', '5'), typical.replace('"f":"write",', ''), '', '{}', typical.replace('4', '8')),
  ).toEqual([undefined, undefined, undefined, undefined, expect.objectContaining({ index: 8 })]);
});
