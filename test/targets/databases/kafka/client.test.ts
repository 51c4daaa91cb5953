import type { Server } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { openClient } from '../../../../targets/databases/kafka/client.js';
import { type Reaction, type Request, scriptedServer } from './scripted-server.js';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Opens a client of the server at this port. */
function clientAt(port: number, acks: 'leader' | 'all', producer = 'once') {
  const at = { host: '127.0.0.1', port, ports: {}, address: `127.0.0.1:${port}` };
  return openClient({
    ...at,
    url: '',
    node: 'n1',
    nodes: [{ ...at, id: 'n1' }],
    process: 0,
    options: { acks, producer },
  });
}

const call = { signal: new AbortController().signal };

/** Returns how an operation ended, as a history has it, where the server reacts in this way to one kind of request. */
async function outcome(
  f: 'send' | 'poll',
  request: Request,
  reaction: Reaction,
  acks: 'leader' | 'all' = 'all',
  producer = 'once',
): Promise<unknown> {
  const { server, port } = await scriptedServer((one) => (one === request ? reaction : 0));
  servers.push(server);
  const client = await clientAt(port, acks, producer);
  try {
    return { ok: await client[f]?.('x', f === 'send' ? 7 : null, call) };
  } catch (error) {
    return (error as Error).name === 'Refused' ? 'fail' : 'info';
  } finally {
    await client['close']?.('', null, call);
  }
}

test.each<[string, Request, Reaction, 'leader' | 'all']>([
  ['the topic has no leader', 'metadata', 5, 'all'],
  ['the connection is lost before anything was sent', 'metadata', 'hang-up', 'all'],
  ['too few replicas are in sync', 'produce', 19, 'all'],
  ['another node is the leader, which does not wait for others', 'produce', 6, 'leader'],
])('a message certainly is in no log: %s', async (_, request, reaction, acks) => {
  expect(await outcome('send', request, reaction, acks)).toBe('fail');
});

test.each<[string, Reaction, 'leader' | 'all']>([
  ['the leader became another one while it waited', 6, 'all'],
  ['the others did not have it in time', 7, 'all'],
  ['too few replicas were in sync in the end', 20, 'all'],
  ['the disk failed', 56, 'leader'],
  ['the connection is lost', 'hang-up', 'leader'],
])('nobody knows whether a message is in a log: %s', async (_, reaction, acks) => {
  expect(await outcome('send', 'produce', reaction, acks)).toBe('info');
});

test('a poll that fails changes nothing', async () => {
  expect(await outcome('poll', 'fetch', 'hang-up')).toBe('fail');
});

test('a final poll that an open transaction holds up fails instead of reporting the end of the log', async () => {
  expect(await outcome('poll', 'fetch', 'blocked')).toBe('fail');
});

test('messages have the offsets that the leader says', async () => {
  expect(await outcome('send', 'produce', 0)).toEqual({ ok: 4 });
  expect(await outcome('poll', 'fetch', 0)).toEqual({ ok: { x: { from: 0, messages: [[4, 7]] } } });
});

test('nothing happened where nobody listens', async () => {
  const client = await clientAt(9, 'all');
  await expect(client['send']?.('x', 7, call)).rejects.toMatchObject({
    name: 'Refused',
    cause: { cause: { code: 'ECONNREFUSED' } },
  });
});

test.each<[Request, Reaction, string]>([
  ['coordinator', 15, 'fail'],
  ['init', 'hang-up', 'fail'],
  ['begin', 16, 'fail'],
  ['produce', 7, 'fail'],
  ['produce', 'hang-up', 'fail'],
  ['end', 16, 'info'],
  ['end', 47, 'info'],
  ['end', 'hang-up', 'info'],
])('a transaction fails for certain only before its commit: %s, %s', async (request, reaction, expected) => {
  expect(await outcome('send', request, reaction, 'all', 'transactional')).toBe(expected);
});

test('a transaction that failed is aborted by a new epoch before the next one begins', async () => {
  const asked: Request[] = [];
  const errors = [7];
  const { server, port } = await scriptedServer((request) => {
    if (request !== 'metadata' && request !== 'coordinator') asked.push(request);
    return request === 'produce' ? (errors.shift() ?? 0) : 0;
  });
  servers.push(server);
  const client = await clientAt(port, 'all', 'transactional');
  await expect(client['send']?.('x', 7, call)).rejects.toMatchObject({ name: 'Refused' });
  expect(await client['send']?.('x', 8, call)).toBe(4);
  await client['close']?.('', null, call);
  expect(asked.join(' ')).toBe('init begin produce init begin produce end');
});
