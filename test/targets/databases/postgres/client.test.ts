import type { Server } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import type { Value } from '../../../../src/history/event.js';
import { openClient } from '../../../../targets/databases/postgres/client.js';
import { type Reaction, scriptedServer } from './scripted-server.js';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

const changing = [
  ['r', 'x', null],
  ['append', 'x', 1],
];
const reading = [['r', 'x', null]];

/** Opens a client of the server at this port. */
const clientAt = (port: number) =>
  openClient({
    ...{ host: '127.0.0.1', port, ports: {}, address: `127.0.0.1:${port}`, url: '' },
    ...{ node: 'n1', nodes: [], process: 0 },
    options: { isolation: 'serializable' },
  });

const call = { signal: new AbortController().signal };

/** Returns the completion type of a transaction, given the server's reaction to one statement. */
async function outcome(
  beginning: string,
  reaction: Reaction,
  steps: Value = changing,
): Promise<'ok' | 'fail' | 'info'> {
  const { server, port } = await scriptedServer((statement) =>
    statement.startsWith(beginning) ? reaction : { tag: statement.split(' ')[0] as string },
  );
  servers.push(server);
  const client = await clientAt(port);
  try {
    await client['txn']?.('', steps, call);
    return 'ok';
  } catch (error) {
    return (error as Error).name === 'Refused' ? 'fail' : 'info';
  } finally {
    await client['close']?.('', null, call);
  }
}

const error = (code: string): Reaction => ({ severity: 'ERROR', code });
const fatal = (code: string): Reaction => ({ severity: 'FATAL', code });

test.each<[string, string, Reaction]>([
  ['a row was changed by another transaction', 'INSERT', error('40001')],
  ['a deadlock', 'INSERT', error('40P01')],
  ['a syntax error', 'SELECT', error('42601')],
  ['BEGIN fails', 'BEGIN', error('53300')],
  ['the server shuts down before COMMIT', 'INSERT', fatal('57P01')],
  ['the connection is lost before COMMIT', 'INSERT', 'hang-up'],
  ['a serialization failure at COMMIT', 'COMMIT', error('40001')],
  ['a deferred constraint is violated', 'COMMIT', error('23505')],
  ['COMMIT returns ROLLBACK', 'COMMIT', { tag: 'ROLLBACK' }],
])('a transaction definitely failed: %s', async (_, statement, reaction) => {
  expect(await outcome(statement, reaction)).toBe('fail');
});

test.each<[string, Reaction]>([
  ['the connection is lost', 'hang-up'],
  ['the server shuts down', fatal('57P01')],
  ['statement_completion_unknown', error('40003')],
  ['the statement was canceled', error('57014')],
  ['an internal error', error('XX000')],
  ['the disk is full', error('53100')],
])('a transaction is indeterminate: %s during COMMIT', async (_, reaction) => {
  expect(await outcome('COMMIT', reaction)).toBe('info');
});

test('a read-only transaction fails definitely, whatever happens to its COMMIT', async () => {
  expect(await outcome('COMMIT', 'hang-up', reading)).toBe('fail');
});

test('a transaction is ok when COMMIT succeeds', async () => {
  expect(await outcome('nothing', 'hang-up')).toBe('ok');
});

test('a transaction definitely fails if the connection is refused', async () => {
  const client = await clientAt(9);
  await expect(client['txn']?.('', changing, call)).rejects.toMatchObject({
    name: 'Refused',
    cause: { code: 'ECONNREFUSED' },
  });
});
