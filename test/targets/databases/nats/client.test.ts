import type { Server } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { openClient } from '../../../../targets/databases/nats/client.js';
import { NO_RESPONDERS, type Reaction, scriptedServer } from './scripted-server.js';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Opens a client of the server at this port. */
const clientAt = (port: number, reads = 'direct') =>
  openClient({
    ...{ host: '127.0.0.1', port, ports: {}, address: `127.0.0.1:${port}`, url: '' },
    ...{ node: 'n1', nodes: [], process: 0, options: { reads } },
  });

const call = { signal: new AbortController().signal };

/** Returns the completion type of an operation, given the server's reaction. */
async function outcome(f: string, reaction: Reaction, reads?: string): Promise<unknown> {
  const { server, port } = await scriptedServer(() => reaction);
  servers.push(server);
  const client = await clientAt(port, reads);
  try {
    return { ok: await client[f]?.('x', f === 'write' ? 7 : null, call) };
  } catch (error) {
    return (error as Error).name === 'Refused' ? 'fail' : 'info';
  } finally {
    await client['close']?.('', null, call);
  }
}

const json = (response: object): Reaction => ({ data: JSON.stringify(response) });

test('a write definitely fails if there are no responders', async () => {
  expect(await outcome('write', NO_RESPONDERS)).toBe('fail');
});

test.each<[string, Reaction]>([
  ['the leader responds with an error', json({ error: { code: 503, description: 'no quorum' } })],
  ['the connection is lost', 'hang-up'],
])('a write is indeterminate: %s', async (_, reaction) => {
  expect(await outcome('write', reaction)).toBe('info');
});

test('a write is ok when the leader has acknowledged it', async () => {
  expect(await outcome('write', json({ stream: 'KV_objects', seq: 1 }))).toEqual({ ok: undefined });
});

test.each<[string, string, Reaction, unknown]>([
  ['direct', 'a value', { data: '7' }, 7],
  ['direct', 'nothing', { data: '', status: '404 Message Not Found' }, null],
  ['leader', 'a value', json({ message: { data: Buffer.from('7').toString('base64') } }), 7],
  ['leader', 'nothing', json({ error: { code: 404, description: 'no message found' } }), null],
])('a read (%s) shows %s', async (reads, _, reaction, value) => {
  expect(await outcome('read', reaction, reads)).toEqual({ ok: value });
});

test('a write definitely fails if the connection is refused', async () => {
  const client = await clientAt(9);
  await expect(client['write']?.('x', 1, call)).rejects.toMatchObject({ name: 'Refused' });
});
