import type { Server } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { openClient } from '../../../../targets/databases/rabbitmq/client.js';
import { type Method, type Reaction, scriptedServer } from './scripted-server.js';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Opens a client of the server at this port. */
const clientAt = (port: number) =>
  openClient({
    ...{ host: '127.0.0.1', port, ports: {}, address: `127.0.0.1:${port}`, url: '' },
    ...{ node: 'n1', nodes: [], process: 0 },
    options: { queues: 'quorum', messages: 'persistent' },
  });

const call = { signal: new AbortController().signal };

/** Returns the completion type of an operation, given the server's reaction to one method. */
async function outcome(f: string, method: Method, reaction: Reaction): Promise<unknown> {
  const { server, port } = await scriptedServer((received) => (received === method ? reaction : 'done'));
  servers.push(server);
  const client = await clientAt(port);
  try {
    return { ok: await client[f]?.('x', f === 'enqueue' ? 7 : null, call) };
  } catch (error) {
    return (error as Error).name === 'Refused' ? 'fail' : 'info';
  } finally {
    await client['close']?.('', null, call);
  }
}

test('a publish definitely fails if the broker returns the message', async () => {
  expect(await outcome('enqueue', 'publish', 'returned')).toBe('fail');
});

test.each<[string, string, Method, Reaction]>([
  ['the broker nacks it', 'enqueue', 'publish', 'nack'],
  ['the node reports an error', 'enqueue', 'publish', 'error'],
  ['the connection is lost', 'enqueue', 'publish', 'hang-up'],
  ['the node reports an error', 'dequeue', 'get', 'error'],
  ['the connection is lost', 'dequeue', 'get', 'hang-up'],
])('an operation is indeterminate: %s (%s)', async (_, f, method, reaction) => {
  expect(await outcome(f, method, reaction)).toBe('info');
});

test('messages are enqueued and dequeued', async () => {
  expect(await outcome('enqueue', 'publish', 'done')).toEqual({ ok: undefined });
  expect(await outcome('dequeue', 'get', 'done')).toEqual({ ok: 7 });
});

test('an operation definitely fails if the connection is refused', async () => {
  const client = await clientAt(9);
  await expect(client['enqueue']?.('x', 7, call)).rejects.toMatchObject({
    name: 'Refused',
    cause: { code: 'ECONNREFUSED' },
  });
});
