import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { checkOperations } from 'porcupine-ts';
import { afterAll, describe, expect, test } from 'vitest';
import type { Guarantee } from '../../src/api/checker.js';
import { objectHistory } from '../../src/check/object/object-history.js';
import { checkClaims } from '../../src/check/pipeline/pipeline.js';
import { importHistory } from '../../src/history/formats/import.js';
import { formatJson } from '../../src/history/json.js';
import type { History } from '../../src/history/operation.js';
import { hasLongFraction, parseJson } from '../../src/history/parser.js';

const folder = mkdtempSync(join(tmpdir(), 'exact-values-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Process, type, f and value in JSON, which is the same in EDN except for colons. */
type Line = readonly [process: number, type: string, f: string, value: string];

const writers = {
  'history.jsonl': (lines: readonly Line[]) =>
    lines
      .map(
        ([process, type, f, value], time) =>
          `{"process":${process},"type":"${type}","f":"${f}","value":${value},"time":${time}}\n`,
      )
      .join(''),
  'history.json': (lines: readonly Line[]) =>
    `[${lines.map(([process, type, f, value]) => `{"process":${process},"type":"${type}","f":"${f}","value":${value}}`).join(',\n')}]`,
  'history.edn': (lines: readonly Line[]) =>
    lines
      .map(
        ([process, type, f, value]) =>
          `{:process ${process}, :type :${type}, :f :${f}, :value ${value.replaceAll(':', ' ').replace('null', 'nil')}}\n`,
      )
      .join(''),
};
type Name = keyof typeof writers;

async function read(name: Name, lines: readonly Line[], zipped = false): Promise<History> {
  const path = join(folder, zipped ? `${name}.gz` : name);
  const text = writers[name](lines);
  writeFileSync(path, zipped ? gzipSync(text) : text);
  return (await importHistory(path, { independent: false })).history;
}

const as = (model: string, history: History) => {
  const { model: made, operations } = objectHistory(history, model);
  return checkOperations(made, operations).verdict;
};

const holds = (guarantee: Guarantee, history: History) =>
  checkClaims(history, {
    claims: [{ guarantee, because: 'asked' }],
    guarantees: [guarantee],
    minEvidence: 1,
    maxAnomalies: 1,
  }).results[0]?.holds;

/** Returns the events of a sequential operation. */
const done = (process: number, f: string, input: string, output = input): Line[] => [
  [process, 'invoke', f, input],
  [process, 'ok', f, output],
];

const [older, newer] = ['1765990000000000001', '1765990000000000002'];

describe.each(Object.keys(writers) as Name[])('large integers in %s', (name) => {
  test.each([
    ['ids', (id: string) => id],
    ['negative ids', (id: string) => `-${id}`],
    ['lists', (id: string) => `[1, ${id}]`],
    ['maps', (id: string) => `{"id": {"is": ${id}}}`],
  ])('a stale read of %s is detected', async (_, valueOf) => {
    const lines = [...done(0, 'write', valueOf(older)), ...done(0, 'write', valueOf(newer))];
    const stale = await read(name, [...lines, ...done(1, 'read', 'null', valueOf(older))]);
    expect(as('register', stale)).toBe(false);
    expect(holds('linearizability', stale)).toBe(false);
    const fresh = await read(name, [...lines, ...done(1, 'read', 'null', valueOf(newer))], true);
    expect(as('register', fresh)).toBe(true);
    expect(holds('linearizability', fresh)).toBe(true);
  });

  test.each([
    ['register', done(0, 'write', older), done(0, 'cas', `[${newer}, 5]`, 'true')],
    [
      'queue',
      [...done(0, 'enqueue', older), ...done(0, 'enqueue', newer)],
      done(1, 'dequeue', 'null', newer),
    ],
    ['set', done(0, 'add', older), done(1, 'contains', newer, 'true')],
    [
      'counter',
      [...done(0, 'add', older), ...done(0, 'add', older)],
      done(1, 'read', 'null', '3531980000000000001'),
    ],
    [
      'fenced-mutex',
      [...done(0, 'acquire', 'null', newer), ...done(0, 'release', 'null')],
      done(1, 'acquire', 'null', older),
    ],
    [
      'multi-register',
      done(0, 'txn', `[["w", 1, ${older}]]`),
      done(1, 'txn', '[["r", 1, null]]', `[["r", 1, ${newer}]]`),
    ],
  ])('the model %s distinguishes them', async (model, before, wrong) => {
    expect(as(model, await read(name, before))).toBe(true);
    expect(as(model, await read(name, [...before, ...wrong]))).toBe(false);
  });

  test('counters add them', async () => {
    const adds = [...done(0, 'add', older), ...done(0, 'add', '-1'), ...done(0, 'add', older)];
    const reading = (sum: string) => read(name, [...adds, ...done(1, 'read', 'null', sum)]);
    expect(holds('counter-bounds', await reading('3531980000000000001'))).toBe(true);
    expect(holds('counter-bounds', await reading('3531980000000000000'))).toBe(false);
    expect(as('counter', await reading('3531980000000000001'))).toBe(true);
  });

  test('banks add them', async () => {
    const reading = (b: string) =>
      read(name, [
        ...done(0, 'read', 'null', `{"a": ${older}, "b": 5}`),
        ...done(0, 'transfer', '{"from": "a", "to": "b", "amount": 1}'),
        ...done(0, 'read', 'null', `{"a": 1765990000000000000, "b": ${b}}`),
      ]);
    expect(holds('bank-totals', await reading('6'))).toBe(true);
    expect(holds('bank-totals', await reading('7'))).toBe(false);
  });
});

test('JSON round-trips every number', () => {
  const text =
    '{"a":[1765990000000000001,-9007199254740993,1e18],"b":0.1,"c":null,"":{"d":"1765990000000000001"}}';
  const value = parseJson(text);
  expect(value).toEqual({
    a: [1765990000000000001n, -9007199254740993n, 10n ** 18n],
    b: 0.1,
    c: null,
    '': { d: '1765990000000000001' },
  });
  expect(formatJson(value)).toBe(text.replace('1e18', '1000000000000000000'));
  expect(parseJson(formatJson(value, 2))).toEqual(value);
  const small = { a: [1, { b: [] }], c: {}, d: undefined, e: [undefined] };
  expect(formatJson({ ...small, big: 1n }, 2)).toBe(JSON.stringify({ ...small, big: 1 }, undefined, 2));
});

test.each([
  ['{"value":1,"time":1765990000000000001,"node":"n1"}', false],
  ['{"value":"1765990000000000001","time":-1765990000000000001}', false],
  ['{"value":1.7659900000000000001,"time":1}', true],
  ['{"value":17659900000000000001e-19,"time":1}', true],
])('only long fractions need the slow parser: %s', (text, isSlow) => {
  expect(hasLongFraction(text)).toBe(isSlow);
});

test.each([
  ['1', '1.0', 1],
  ['100', '1e2', 100],
  ['0', '0.0e5', 0],
  ['9007199254740993', '9007199254740993.0', 9007199254740993n],
  ['1e23', '100000000000000000000000', 10n ** 23n],
  ['0.10', '1e-1', 0.1],
  ['3.14159265358979323846', '314159265358979323846e-20', '3.14159265358979323846'],
  ['1.00000000000000000001', '100000000000000000001e-20', '1.00000000000000000001'],
])('in JSON %s is %s', (a, b, value) => {
  expect(parseJson(a)).toEqual(value);
  expect(parseJson(b)).toEqual(value);
});

test('a verdict includes the line and index of operations in the file', async () => {
  const path = join(folder, 'sparse.edn');
  const line = (index: number, process: number, type: string, f: string, value: string) =>
    `{:index ${index} :process ${process} :type :${type} :f :${f} :value ${value}}`;
  const events = [
    line(10, 0, 'invoke', 'write', '1') + line(12, 0, 'ok', 'write', '1'),
    line(17, 0, 'invoke', 'write', '2'),
    line(20, 0, 'ok', 'write', '2'),
    line(21, 1, 'invoke', 'read', 'nil'),
    line(30, 1, 'ok', 'read', '1'),
  ];
  writeFileSync(path, `; two comments\n; before\n${events.join('\n')}`);
  const { history } = await importHistory(path);
  const { sourcePositions: positions } = checkClaims(history, {
    claims: [],
    guarantees: ['linearizability'],
    requested: true,
    minEvidence: 1,
    maxAnomalies: 1,
  });
  expect(positions).toEqual({
    0: { line: 3, index: 10 },
    2: { line: 4, index: 17 },
    4: { line: 6, index: 21 },
  });
  expect(history.operations[0]?.completedSource).toEqual({ line: 3, index: 12 });
});
