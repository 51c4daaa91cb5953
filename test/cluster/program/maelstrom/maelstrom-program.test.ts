import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import type { RequestResult } from '../../../../src/api/cluster.js';
import type { Body } from '../../../../src/api/message.js';
import { maelstromProgram } from '../../../../src/cluster/program/maelstrom/maelstrom-program.js';
import { createRealCluster } from '../../../../src/cluster/real/real-cluster.js';
import { LocalRuntime } from '../../../../src/cluster/runtime/local/local-runtime.js';
import type { RoutedMessage } from '../../../../src/cluster/program/maelstrom/node-message.js';

const network = {
  minLatencyMs: 0.1,
  meanLatencyMs: 0.2,
  latency: 'uniform',
  loss: 0,
  duplication: 0,
  reordering: true,
} as const;

/** A node that prints each request's `say` field and sends a message to its `forward` field. */
const puppet = `
let me;
const send = (dest, body) => process.stdout.write(JSON.stringify({ src: me, dest, body }) + '\\n');
require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  if (body.type === 'init') me = body.node_id;
  if (body.type === 'heard') return console.error('heard', line);
  if (body.say !== undefined) process.stdout.write(body.say + '\\n');
  if (body.forward) send(body.forward, { type: 'heard', number: body.number });
  if (body.type === 'end') process.exit(3);
  send(src, { type: body.type + '_ok', in_reply_to: body.msg_id, back: body.back });
});`;

const directories: string[] = [];
const clusters: { stop(): Promise<void> }[] = [];
afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
  for (const directory of directories.splice(0)) rmSync(directory, { recursive: true, force: true });
});

async function started(code = puppet) {
  const dir = mkdtempSync(join(tmpdir(), 'splitbrain-maelstrom-'));
  directories.push(dir);
  const routed: RoutedMessage[] = [];
  const options = {
    executable: { file: process.execPath, arguments: ['-e', code] },
    seed: 'test',
    network,
    onMessage: (message: RoutedMessage) => routed.push(message),
  };
  const cluster = createRealCluster({
    nodes: ['n0', 'n1'],
    dir,
    runtime: new LocalRuntime(),
    program: (context) => maelstromProgram(options, context),
  });
  clusters.push(cluster);
  const violations: string[] = [];
  const crashes: string[] = [];
  await cluster.start();
  cluster.onProtocolViolation?.((node, description) => violations.push(`${node} ${description}`));
  cluster.onCrash((node, reason) => crashes.push(`${node}: ${reason}`));
  const send = (node: string, body: Body, timeoutMs = 5_000): Promise<RequestResult> =>
    new Promise((resolve) => cluster.request('c1', node, body, timeoutMs, resolve));
  const logOf = (node: string): string => readFileSync(join(dir, 'logs', `${node}.log`), 'utf8');
  return { cluster, send, violations, crashes, routed, logOf };
}

test('a node receives and returns any JSON unchanged, however large', async () => {
  const { send } = await started();
  const back = { text: '€\u2028'.repeat(300_000), list: [null, true, 1.5, { 'a b': [] }] };
  expect(await send('n0', { type: 'echo', back })).toMatchObject({
    kind: 'reply',
    body: { type: 'echo_ok', back },
  });
});

test('an invalid line is reported with the expected format, and the node stays connected', async () => {
  const { send, violations } = await started();
  expect(await send('n1', { type: 'x', say: 'hello' })).toMatchObject({ kind: 'reply' });
  expect(await send('n0', { type: 'x', say: '{"src": "n0", "dest": "n7", "body": {}}' })).toMatchObject({
    kind: 'reply',
  });
  expect(violations).toEqual([
    expect.stringMatching(/^n1 wrote “hello” on standard output.*Expected one JSON object per line/),
    expect.stringMatching(/^n0 sent a message to "n7", which does not exist/),
  ]);
});

test('links can be partitioned one way, clogged and healed, and preserve every digit of a number', async () => {
  const { cluster, send, logOf } = await started();
  const forward = async (number: number): Promise<void> => {
    await send('n0', { type: 'x', forward: 'n1', number });
    await new Promise((resolve) => setTimeout(resolve, 100));
  };
  await cluster.faults.partition([['n0', 'n1']]);
  await forward(101);
  await cluster.faults.heal([['n0', 'n1']]);
  await forward(102);
  await cluster.faults.impair([['n0', 'n1']], { clogged: 'at-once' });
  await forward(103);
  expect(logOf('n1')).not.toContain('"number":103');
  await cluster.faults.impair([['n0', 'n1']], { clogged: false });
  await forward(104);
  const numbers = [...logOf('n1').matchAll(/"number":(\d+)/g)].map(([, number]) => number);
  expect(numbers).toEqual(['102', '103', '104']);
  await send('n0', {
    type: 'x',
    say: '{"src":"n0","dest":"n1","body":{"type":"heard","n":123456789012345678901234567890.10}}',
  });
  await expect.poll(() => logOf('n1')).toContain('123456789012345678901234567890.10');
});

test('a killed node refuses requests until it is restarted, and an unexpected exit is a crash', async () => {
  const { cluster, send, crashes } = await started();
  await cluster.faults.kill(['n0'], 'kept');
  expect(await send('n0', { type: 'x' })).toEqual({ kind: 'refused' });
  await cluster.faults.restart(['n0']);
  expect(await send('n0', { type: 'x' })).toMatchObject({ kind: 'reply' });
  expect(crashes).toEqual([]);
  expect(await send('n1', { type: 'end' })).toEqual({ kind: 'reset' });
  expect(crashes).toEqual(['n1: its program exited with code 3']);
});

test('start rejects with the tail of the log if a node exits immediately', async () => {
  await expect(started(`console.error('no such thing'); process.exit(7)`)).rejects.toThrow(
    /Node n\d did not start: it exited with code 7\.[^]*no such thing/,
  );
  await expect(started(`throw new Error('broken')`)).rejects.toThrow(/Error: broken/);
});
