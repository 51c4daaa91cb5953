import { checkOperations } from 'porcupine-ts';
import { describe, expect, test } from 'vitest';
import { objectHistory } from '../../../src/check/object/object-history.js';
import { parseEvents } from '../../../src/history/formats/import.js';
import { parseEvent } from '../../../src/history/formats/jsonl.js';
import { HistoryBuilder } from '../../../src/history/pair.js';

function historyOf(text: string, format: 'edn' | 'jepsen-log' | 'json' = 'edn') {
  const builder = new HistoryBuilder();
  for (const event of parseEvents(text, format, { independent: false })) builder.add(event);
  return builder.finish();
}

const lines = (...steps: readonly (readonly [number, string, string, string])[]) =>
  steps
    .map(([process, type, f, value]) => `{:process ${process} :type :${type} :f :${f} :value ${value}}\n`)
    .join('');

const writeThenRead = (written: string, read: string) =>
  lines([0, 'invoke', 'write', written], [0, 'ok', 'write', written], [1, 'invoke', 'read', 'nil']) +
  lines([1, 'ok', 'read', read]);

const isLinearizable = (text: string, format?: 'edn' | 'jepsen-log' | 'json') => {
  const { model, operations } = objectHistory(historyOf(text, format), 'register');
  return checkOperations(model, operations).verdict;
};

/** Values that Clojure's `=` distinguishes. */
const different = [
  [':a', '"a"'],
  [':a', 'a'],
  ['a', '"a"'],
  [String.raw`\a`, '"a"'],
  [String.raw`\a`, ':a'],
  [String.raw`\newline`, '"\\n"'],
  ['1', '1.0'],
  ['1', '1M'],
  ['1.0', '1M'],
  ['0.5', '0.5M'],
  ['1/2', '0.5'],
  ['1/2', '"1/2"'],
  ['1', '"1"'],
  [':1', '1'],
  ['1000000000000000000000', '1e21'],
  ['nil', ':nil'],
  ['true', ':true'],
  [':a/b', '"a/b"'],
  ['#{1}', '[1]'],
  ['#{1 2}', '(1 2)'],
  ['#{}', '[]'],
  ['#{}', '{}'],
  ['{}', '[]'],
  ['[]', 'nil'],
  ['""', 'nil'],
  ['[1]', '"[1]"'],
  ['{"a" 1}', String.raw`"{\"a\":1}"`],
  ['#{1}', '"#{1}"'],
  ['[[1]]', '[#{1}]'],
  ['{:a 1}', '{"a" 1}'],
  ['{:a 1}', '{a 1}'],
  ['{1 :x}', '{"1" :x}'],
  ['{1 :x}', '{1.0 :x}'],
  ['#uuid "c2d5a8e0-0001-4a6e-8d4c-2a8f0b1d9e3f"', '"c2d5a8e0-0001-4a6e-8d4c-2a8f0b1d9e3f"'],
  ['#inst "2020-01-01"', '"2020-01-01"'],
  ['#inst "2020-01-01"', '#inst "2020-01-02"'],
  ['##NaN', '"NaN"'],
  ['##Inf', '##-Inf'],
  ['0.10000000000000000001M', '"0.10000000000000000001"'],
  ['0.10000000000000000001M', '0.1M'],
  ['1/2', '2/3'],
  ['9007199254740993', '9007199254740992'],
  ['9007199254740993', '"9007199254740993"'],
] as const;
const equal = [
  [':a', ':a'],
  ['1', '1N'],
  ['1', '+1'],
  ['1.0', '1e0'],
  ['1.0M', '1M'],
  ['0.1', '0.10000000000000000001'],
  ['1/2', '1/2'],
  [String.raw`\a`, String.raw`\u0061`],
  ['(1 2)', '[1 2]'],
  ['#{1 2}', '#{2 1}'],
  ['#{:a [1 #{2 3}]}', '#{(1 #{3 2}) :a}'],
  ['{:a 1 "b" 2}', '{"b" 2 :a 1}'],
  ['#inst "2020-01-01"', '#inst "2020-01-01T00:00:00.000-00:00"'],
  ['#uuid "C2D5A8E0-0001-4a6e-8d4c-2a8f0b1d9e3f"', '#uuid "c2d5a8e0-0001-4a6e-8d4c-2a8f0b1d9e3f"'],
  ['-0.0', '0.0'],
  ['0', '-0'],
  ['2/4', '1/2'],
  ['4/2', '2'],
  ['1e3', '1000.0'],
  ['1.10M', '1.1M'],
  ['##NaN', '##NaN'],
  ['9007199254740993N', '9007199254740993'],
  ['"\\u0061"', '"a"'],
] as const;

describe.each([
  ['alone', (value: string) => value],
  ['in a vector', (value: string) => `[3 ${value}]`],
  ['in a map', (value: string) => `{:b {:c ${value}}}`],
])('%s', (_, within) => {
  test.each(different)('%s is not %s', (a, b) => {
    expect(isLinearizable(writeThenRead(within(a), within(b)))).toBe(false);
    expect(isLinearizable(writeThenRead(within(b), within(a)))).toBe(false);
    const both = lines([2, 'invoke', 'write', within(b)], [2, 'fail', 'write', within(b)]);
    expect(isLinearizable(both + writeThenRead(within(a), within(a)))).toBe(true);
  });

  test.each(equal)('%s is %s', (a, b) => {
    expect(isLinearizable(writeThenRead(within(a), within(b)))).toBe(true);
  });
});

test('Jepsen logs distinguish keywords from strings too', () => {
  const log = (read: string) =>
    `jepsen.util - 0 :invoke :write "a"\njepsen.util - 0 :ok :write "a"\njepsen.util - 1 :invoke :read nil\njepsen.util - 1 :ok :read ${read}\n`;
  expect(isLinearizable(log('"a"'), 'jepsen-log')).toBe(true);
  expect(isLinearizable(log(':a'), 'jepsen-log')).toBe(false);
});

test('in JSON 1 and 1.0 are equal', () => {
  const json = (value: string) =>
    `[{"process":0,"type":"invoke","f":"write","value":1},{"process":0,"type":"ok","f":"write","value":1},{"process":0,"type":"invoke","f":"read"},{"process":0,"type":"ok","f":"read","value":${value}}]`;
  expect(isLinearizable(json('1.0'), 'json')).toBe(true);
  expect(isLinearizable(json('"1"'), 'json')).toBe(false);
});

test.each([
  ['0.1000000000000000055', '"0.1000000000000000055"', false],
  ['0.1000000000000000055', '0.10000000000000000550', true],
  ['"0.1000000000000000055"', '"0.1000000000000000055"', true],
  ['"0.1000000000000000055"', `"'0.1000000000000000055"`, false],
  ['12345678901234567890', '"12345678901234567890"', false],
  ['[1]', '"[1]"', false],
  ['{"a":1}', String.raw`"{\"a\":1}"`, false],
  ['{"1":1}', '{"1":1.0}', true],
  ['[1,2]', '[2,1]', false],
  ['""', 'null', false],
  ['-0.0', '0', true],
])('in JSON %s and %s are equal: %s', (a, b, isEqual) => {
  const events = (read: string) =>
    [
      ['write', a, 'invoke'],
      ['write', a, 'ok'],
      ['read', 'null', 'invoke'],
      ['read', read, 'ok'],
    ].map(([f, value, type]) => `{"process":0,"type":"${type}","f":"${f}","value":${value},"time":0}`);
  expect(isLinearizable(`[${events(b).join()}]`, 'json')).toBe(isEqual);
  expect(isLinearizable(`[${events(a).join()}]`, 'json')).toBe(true);
  const builder = new HistoryBuilder();
  for (const [index, line] of events(b).entries()) builder.add(parseEvent(line, index + 1));
  const { model, operations } = objectHistory(builder.finish(), 'register');
  expect(checkOperations(model, operations).verdict).toBe(isEqual);
});

test('keys are distinguished like values', () => {
  const keyed = (read: string) =>
    [
      [0, 'invoke', 'write', '[1 5]'],
      [0, 'ok', 'write', '[1 5]'],
      [1, 'invoke', 'read', `[${read} nil]`],
      [1, 'ok', 'read', `[${read} nil]`],
    ] as const;
  const keysOf = (read: string) => {
    const builder = new HistoryBuilder();
    for (const event of parseEvents(lines(...keyed(read)), 'edn')) builder.add(event);
    return builder.finish().operations.map(({ key }) => key);
  };
  expect(keysOf('1')).toEqual(['1', '1']);
  expect(keysOf('"1"')).toEqual(['1', '"1"']);
  expect(keysOf('"2"')).toEqual(['1', '2']);
});

test('elements are distinguished, amounts are not', () => {
  const set = lines([0, 'invoke', 'add', '1'], [0, 'ok', 'add', '1'], [1, 'invoke', 'read', 'nil']);
  const { operations } = historyOf(set + lines([1, 'ok', 'read', '#{1.0}']));
  expect(operations[1]?.output).toEqual(['1.0']);
});

test('values become the closest JSON, unless clients also use that JSON value', () => {
  const valuesOf = (...values: readonly string[]) =>
    historyOf(
      lines(...values.map((value, index) => [index, 'invoke', 'write', value] as const)),
    ).operations.map(({ input }) => input);
  expect(valuesOf(':a', String.raw`\b`, 'c', '1.0', '2M', '1/2', '{:d :e}')).toEqual([
    ...['a', 'b', 'c', 1, 2, '1/2'],
    { d: 'e' },
  ]);
  expect(valuesOf(':a', '"a"', '":a"', ':b', '1', '1.0', '[[:r :x nil]]', '"r"')).toEqual([
    ...["':a", 'a', ':a', 'b', 1, '1.0'],
    [['r', 'x', null]],
    'r',
  ]);
});

test('nemesis values do not collide with client values, and amounts ignore their notation', () => {
  const nemesis = lines([9, 'info', 'start', ':n1']).replace('9', ':nemesis');
  const { operations } = historyOf(nemesis + lines([0, 'invoke', 'write', '"n1"']));
  expect(operations[0]?.input).toBe('n1');
  const bank = lines(
    [0, 'invoke', 'transfer', '{:from 0 :to 1 :amount 5.0}'],
    [1, 'invoke', 'read', 'nil'],
    [1, 'ok', 'read', '{0 10 1 5}'],
  );
  expect(historyOf(bank).operations[0]?.input).toEqual({ from: 0, to: 1, amount: 5 });
});
