import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { HistoryEvent } from '../../../src/history/event.js';
import { formatEdnEvent } from '../../../src/history/formats/edn.js';
import { parseEvents } from '../../../src/history/formats/import.js';
import { formatEvent } from '../../../src/history/formats/jsonl.js';
import { stepNames } from '../../../src/history/steps.js';

/** Exporters, by the format in which their output is imported again. */
const exports = {
  edn: (events: readonly HistoryEvent[]) => {
    const isKeyed = events.some(({ key }) => key !== undefined);
    return events.map((event) => formatEdnEvent(event, { isKeyed })).join('\n');
  },
  json: (events: readonly HistoryEvent[]) =>
    events
      .map((event, index) => formatEvent(index === 0 ? { ...event, exact: event.exact ?? {} } : event))
      .join('\n'),
} as const;

// With the name of a step as its key, `[r 1]` would be a step of a transaction.
const word = fc.stringMatching(/^[a-z][a-z0-9-]{0,3}$/).filter((name) => !stepNames.has(name));
const scalar = fc.oneof(
  fc.constantFrom('nil', 'true', 'false', '##NaN', '##Inf', '\\a', '\\newline', '\\u0041', '\\(', '#"a\\d+"'),
  fc.constantFrom(
    '0.1000000000000000055M',
    '"0.1000000000000000055"',
    `"'0.1000000000000000055"`,
    '1e30',
    '1e400',
  ),
  fc.constantFrom(
    '#inst "2020-01-01"',
    '#uuid "C2D5A8E0-0001-4a6e-8d4c-2a8f0b1d9e3f"',
    '#my/tag 5',
    '#t :a',
    '"#t"',
  ),
  fc.constantFrom(
    '1.0',
    '1M',
    '1N',
    '1/2',
    '-0.0',
    '1e-7',
    '3.50M',
    '9007199254740993',
    '"1"',
    '":a"',
    '"\'a"',
  ),
  fc.integer({ min: -3, max: 3 }).map(String),
  word.map((name) => `:${name}`),
  word.map((name) => `:some/${name}`),
  word,
  fc.string({ maxLength: 3 }).map((text) => JSON.stringify(text)),
);
const { value } = fc.letrec<{ value: string }>((tie) => {
  const items = fc.array(tie('value'), { maxLength: 3 });
  const entries = fc.uniqueArray(fc.tuple(tie('value'), tie('value')), {
    maxLength: 3,
    selector: ([name]) => name,
  });
  return {
    value: fc.oneof(
      { weight: 4, arbitrary: scalar },
      items.map((all) => `[${all.join(' ')}]`),
      items.map((all) => `(${all.join(' ')})`),
      items.map((all) => `#{${[...new Set(all)].join(' ')}}`),
      items.map((all) => `#my/list [${all.join(' ')}]`),
      entries.map((all) => `{${all.flat().join(' ')}}`),
      entries.map((all) => `#my.Record{${all.flat().join(' ')}}`),
    ),
  };
});

describe.each(Object.keys(exports) as (keyof typeof exports)[])('an EDN file exported to %s', (format) => {
  test.each([
    ['values', value, (literal: string) => [`:value ${literal}`, ':value nil']],
    ['keys', scalar, (literal: string) => [`:key ${literal} :value 1`, `:key ${literal} :value nil`]],
  ] as const)('has the same %s', (_, values, fieldsOf) => {
    fc.assert(
      fc.property(fc.array(values, { minLength: 1, maxLength: 5 }), (written) => {
        const text = written
          .map(fieldsOf)
          .map(
            ([first, second], index) =>
              `{:process ${index} :type :invoke :f :write ${first}}{:process ${index} :type :info :f :write ${second}}` +
              `{:process :nemesis :type :info :f :start ${first}}`,
          )
          .join('\n');
        const read = (file: string, kind: 'edn' | 'json', independent: boolean): HistoryEvent[] =>
          Array.from(parseEvents(file, kind, { independent }), ({ source: _source, ...event }) => event);
        const events = read(text, 'edn', false);
        const isKeyed = format === 'edn' && events.some(({ key }) => key !== undefined);
        const again = read(exports[format](events), format, isKeyed);
        const withoutExact = ({ exact: _exact, ...event }: HistoryEvent) => event;
        expect(again.map(withoutExact)).toEqual(events.map(withoutExact));
        expect(exports.edn(again)).toBe(exports.edn(events));
      }),
      // Numbers in JSON maps must be treated like those in EDN maps.
      { numRuns: 300, examples: values === value ? [[['{"a" 1}', '#{1.0}']]] : [] },
    );
  });
});
