import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { countProbes, parseOmittedLines } from '../../src/api/node-log.js';
import { readNodeLogs } from '../../src/run/node-logs.js';

let dir: string;
beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'splitbrain-logs-'))));
afterEach(() => rmSync(dir, { recursive: true }));

const head = ['--- started at 100.000 ms', '50.000 recovered', '--- operations begin at 200.000 ms'];

/** A line for each millisecond of the server's time, from 101 on. */
const body = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${(index + 101).toFixed(3)} line ${index} ${'.'.repeat(60)}`);

function logOf(lines: readonly string[], spans: readonly (readonly [number, number])[] = []): string[] {
  writeFileSync(join(dir, 'n1.log'), `${lines.join('\n')}\n`);
  const [log] = readNodeLogs(dir, spans);
  return (log?.text ?? '').split('\n');
}

describe('a shortened log', () => {
  const many = body(200_000);

  test('keeps its head and tail, and states the number of omitted lines', () => {
    const read = logOf([...head, ...many]);
    expect(read.slice(0, 4)).toEqual([
      '0.000 --- started',
      '0.000 recovered',
      '0.000 --- operations begin',
      `1.000 line 0 ${'.'.repeat(60)}`,
    ]);
    expect(read.at(-1)).toMatch(/^200000\.000 line 199999 /);
    const missing = read.map(parseOmittedLines).filter((count) => count > 0);
    expect(missing).toHaveLength(1);
    expect(read.length - 1 + (missing[0] as number)).toBe(head.length + many.length);
    expect(read.join('\n').length).toBeLessThan(2_100_000);
  });

  test('keeps the lines in the requested spans', () => {
    const read = logOf([...head, ...many], [[100_000, 100_010]]);
    expect(read.filter((line) => /^1000(0\d|10)\.000 /.test(line))).toHaveLength(11);
    expect(read.map(parseOmittedLines).filter((count) => count > 0)).toHaveLength(2);
  });

  test('keeps structured records (probes, metrics, rollbacks) and the controller’s notes', () => {
    const lines = [
      '100100.000 @probe {"name":"a leader steps down","count":1}',
      '100100.000 @metrics {"leads":3}',
      '100100.000 @rollback {"key":"x","value":2,"term":1,"index":5}',
      '--- paused at 100300.000 ms',
    ];
    const read = logOf([...head, ...many.slice(0, 100_000), ...lines, ...many.slice(100_000)]);
    expect(read).toEqual(
      expect.arrayContaining([
        '100000.000 @probe {"name":"a leader steps down","count":1}',
        '100000.000 @metrics {"leads":3}',
        '100000.000 @rollback {"key":"x","value":2,"term":1,"index":5}',
        '100100.000 --- paused',
      ]),
    );
    expect(countProbes([read.join('\n')])).toEqual({ 'a leader steps down': 1 });
  });
});

test('truncates a very long line', () => {
  const file = openSync(join(dir, 'n1.log'), 'w');
  const piece = Buffer.alloc(1 << 20, 'x');
  writeSync(file, `${head.join('\n')}\n`);
  for (let megabyte = 0; megabyte < 20; megabyte++) writeSync(file, piece);
  writeSync(file, '\n500.000 the end\n');
  closeSync(file);
  const [log] = readNodeLogs(dir);
  expect(log?.text.split('\n').slice(3)).toEqual([
    `${'x'.repeat(2_000)}… ${20 * (1 << 20) - 2_000} more characters`,
    '400.000 the end',
  ]);
});
