import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import type { RequestResult } from '../../../src/api/cluster.js';
import type { Body } from '../../../src/api/message.js';
import { createMaelstromCluster } from '../../../src/cluster/maelstrom/maelstrom-cluster.js';
import type { Carried } from '../../../src/cluster/maelstrom/message-network.js';

const network = {
  minLatencyMs: 0.1,
  meanLatencyMs: 0.2,
  latency: 'uniform',
  loss: 0,
  duplication: 0,
  reordering: true,
} as const;

/** Code of a node that writes the `say` of each request on standard output. */
const obedient = `
let me;
const send = (dest, body) => process.stdout.write(JSON.stringify({ src: me, dest, body }) + '\\n');
require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  if (body.type === 'init') me = body.node_id;
  if (body.type === 'heard') return console.error('heard', line);
  if (body.say !== undefined) process.stdout.write(body.say + '\\n');
  if (body.tell) send(body.tell, { type: 'heard', number: body.number });
  if (body.type === 'end') process.exit(3);
  send(src, { type: body.type + '_ok', in_reply_to: body.msg_id, back: body.back });
});`;

const folders: string[] = [];
const clusters: { stop(): Promise<void> }[] = [];
afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
});

async function started(code = obedient) {
  const dir = mkdtempSync(join(tmpdir(), 'splitbrain-maelstrom-'));
  folders.push(dir);
  const carried: Carried[] = [];
  const cluster = createMaelstromCluster({
    program: { file: process.execPath, arguments: ['-e', code] },
    nodes: ['n0', 'n1'],
    seed: 'test',
    network,
    dir,
    onCarried: (one) => carried.push(one),
  });
  clusters.push(cluster);
  const breaches: string[] = [];
  const crashes: string[] = [];
  await cluster.start();
  cluster.onProtocolViolation?.((node, what) => breaches.push(`${node} ${what}`));
  cluster.onCrash((node, why) => crashes.push(`${node}: ${why}`));
  const ask = (node: string, body: Body, timeoutMs = 5_000): Promise<RequestResult> =>
    new Promise((resolve) => cluster.request('c1', node, body, timeoutMs, resolve));
  const logOf = (node: string): string => readFileSync(join(dir, 'logs', `${node}.log`), 'utf8');
  return { cluster, ask, breaches, crashes, carried, logOf };
}

test('a node receives and returns any JSON unchanged, however long', async () => {
  const { ask } = await started();
  const back = { text: '€\u2028'.repeat(300_000), list: [null, true, 1.5, { 'a b': [] }] };
  expect(await ask('n0', { type: 'echo', back })).toMatchObject({
    kind: 'reply',
    body: { type: 'echo_ok', back },
  });
});

test('an invalid line is reported with its node and the expected form, and the node stays connected', async () => {
  const { ask, breaches } = await started();
  expect(await ask('n1', { type: 'x', say: 'hello' })).toMatchObject({ kind: 'reply' });
  expect(await ask('n0', { type: 'x', say: '{"src": "n0", "dest": "n7", "body": {}}' })).toMatchObject({
    kind: 'reply',
  });
  expect(breaches).toEqual([
    expect.stringMatching(/^n1 wrote “hello” on standard output.*Expected one JSON object a line/),
    expect.stringMatching(/^n0 sent a message to "n7", which does not exist/),
  ]);
});

test('links can be cut in one direction, clogged and healed, and pass on every digit of a number', async () => {
  const { cluster, ask, logOf } = await started();
  const tell = async (number: number): Promise<void> => {
    await ask('n0', { type: 'x', tell: 'n1', number });
    await new Promise((resolve) => setTimeout(resolve, 100));
  };
  await cluster.faults.partition([['n0', 'n1']]);
  await tell(101);
  await cluster.faults.heal([['n0', 'n1']]);
  await tell(102);
  await cluster.faults.impair([['n0', 'n1']], { clogged: 'at-once' });
  await tell(103);
  expect(logOf('n1')).not.toContain('"number":103');
  await cluster.faults.impair([['n0', 'n1']], { clogged: false });
  await tell(104);
  const numbers = [...logOf('n1').matchAll(/"number":(\d+)/g)].map(([, number]) => number);
  expect(numbers).toEqual(['102', '103', '104']);
  await ask('n0', {
    type: 'x',
    say: '{"src":"n0","dest":"n1","body":{"type":"heard","n":123456789012345678901234567890.10}}',
  });
  await expect.poll(() => logOf('n1')).toContain('123456789012345678901234567890.10');
});

test('a killed node refuses requests until its restart, and a node that ends by itself has crashed', async () => {
  const { cluster, ask, crashes } = await started();
  await cluster.faults.kill(['n0'], 'kept');
  expect(await ask('n0', { type: 'x' })).toEqual({ kind: 'refused' });
  await cluster.faults.restart(['n0']);
  expect(await ask('n0', { type: 'x' })).toMatchObject({ kind: 'reply' });
  expect(crashes).toEqual([]);
  expect(await ask('n1', { type: 'end' })).toEqual({ kind: 'reset' });
  expect(crashes).toEqual(['n1: its program ended with exit code 3']);
});

test('a paused node answers after its pause', async () => {
  const { cluster, ask } = await started();
  await cluster.faults.pause(['n0']);
  const answer = ask('n0', { type: 'x' });
  expect(await ask('n0', { type: 'x' }, 100)).toEqual({ kind: 'timeout' });
  await cluster.faults.resume(['n0']);
  expect(await answer).toMatchObject({ kind: 'reply' });
});

test('start rejects with the end of the log if a node ends at once', async () => {
  await expect(started(`console.error('no such thing'); process.exit(7)`)).rejects.toThrow(
    /Node n\d did not start\. It ended with exit code 7\.[^]*no such thing/,
  );
  await expect(started(`throw new Error('broken')`)).rejects.toThrow(/Error: broken/);
});
