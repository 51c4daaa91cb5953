import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runInProcess } from './run-in-process.js';

const dir = mkdtempSync(join(tmpdir(), 'splitbrain-logs-'));
afterAll(() => rmSync(dir, { recursive: true }));

const splitbrain = (...words: string[]) => runInProcess([...words, '--store', join(dir, 'store')]);
const short = ['--nodes', '1', '--faults', 'none', '--time-limit', '1s', '--seed', '1'];

test('a line in the middle of a huge stderr of a Maelstrom node fails the run, but notes of the controller do not', async () => {
  const node = join(dir, 'echo.cjs');
  writeFileSync(
    node,
    `const noise = ('x'.repeat(4999) + '\\n').repeat(900);
    require('fs').writeSync(2, noise + 'x'.repeat(5000) + ' assertion failed: 1 < 0\\n' + noise);
    require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      const response = { type: body.type + '_ok', in_reply_to: body.msg_id, echo: body.echo };
      console.log(JSON.stringify({ src: dest, dest: src, body: response }));
    });`,
  );
  const patterns = ['--fail-on-log', 'started', '--fail-on-log', 'assertion failed'];
  const { code, out } = await splitbrain(
    'test',
    '--bin',
    `node ${node}`,
    '--workload',
    'echo',
    ...short,
    ...patterns,
    '--json',
  );
  expect(code).toBe(1);
  const { results } = JSON.parse(out) as { results: { guarantee: string }[] };
  expect(results.find(({ guarantee }) => guarantee === 'clean-logs')).toMatchObject({
    anomalies: [
      { facts: { node: 'n0', count: 1, line: expect.stringContaining('assertion failed: 1 < 0') as string } },
    ],
  });
});

test('replay and check apply a pattern and a minimum availability to an earlier run', async () => {
  const faulty = [
    '--target',
    'single-leader',
    '--nodes',
    '3',
    '--faults',
    'kill',
    '--time-limit',
    '3s',
    '--seed',
    '1',
  ];
  expect((await splitbrain('test', ...faulty)).code).toBe(0);
  const latest = join(dir, 'store', 'latest');
  const checked = await runInProcess(['check', latest, '--min-availability', '99%']);
  expect(checked).toMatchObject({ code: 1, out: expect.stringContaining('but 99% is required') as string });
  const replayed = await splitbrain('replay', latest, '--fail-on-log', '^recovered');
  expect(replayed).toMatchObject({ code: 1, out: expect.stringContaining('Forbidden log line') as string });
  expect((await runInProcess(['check', latest])).code).toBe(1);
});

test.each(['(', '', 'panic|'])('the pattern "%s" is rejected', async (pattern) => {
  expect((await splitbrain('test', '--fail-on-log', pattern)).code).toBe(254);
});
