import type { Server } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { openClient } from '../../../../targets/databases/patroni/target.js';
import { scriptedServer } from '../postgres/scripted-server.js';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

const call = { signal: new AbortController().signal };

/** Starts nodes with one leader at a time, and opens a client of the first. */
async function cluster(ids: readonly string[], first: string | undefined, options = {}) {
  const now = { leader: first, canCommit: true, canceled: 0 };
  /** Nodes that committed something, in order. */
  const committed: string[] = [];
  const nodes = [];
  for (const id of ids) {
    const { server, port } = await scriptedServer((statement) => {
      if (statement.includes('pg_cancel_backend')) now.canceled++;
      if (statement === 'COMMIT' && !now.canCommit) return 'silence';
      if (statement === 'COMMIT') committed.push(id);
      const tag = statement.split(' ')[0] as string;
      return statement.includes('AS writable') ? { tag, writable: now.leader === id } : { tag };
    });
    servers.push(server);
    nodes.push({ id, host: '127.0.0.1', port, ports: {}, address: `127.0.0.1:${port}` });
  }
  const [{ id: node, ...endpoint }] = nodes as [(typeof nodes)[number]];
  const client = await openClient({ ...endpoint, node, nodes, url: '', process: 0, options });
  return { client, committed, now };
}

test('a client finds the leader, and the next one after a failover', async () => {
  const { client, committed, now } = await cluster(['n1', 'n2', 'n3'], 'n2');
  await client['append']?.('x', 1, call);
  await client['write']?.('y', 2, call);
  now.leader = 'n3';
  await client['txn']?.('', [['append', 'x', 3]], call);
  expect(committed).toEqual(['n2', 'n2', 'n3']);
  await client['close']?.('', null, call);
});

test('an operation definitely fails if no node accepts writes', async () => {
  const { client, committed } = await cluster(['n1', 'n2'], undefined);
  await expect(client['append']?.('x', 1, call)).rejects.toMatchObject({ name: 'Refused' });
  expect(committed).toEqual([]);
  await client['close']?.('', null, call);
});

test.each([
  ['cancels', true, 1],
  ['abandons', false, 0],
])('a client %s a transaction that times out', async (_, cancel, times) => {
  const { client, now } = await cluster(['n1'], 'n1', { cancel });
  await client['append']?.('x', 1, call);
  now.canCommit = false;
  const late = new AbortController();
  const pending = client['append']?.('x', 2, { signal: late.signal });
  setTimeout(() => late.abort(), 100);
  setTimeout(() => void client['close']?.('', null, call), 500);
  await expect(pending).rejects.not.toMatchObject({ name: 'Refused' });
  expect(now.canceled).toBe(times);
});
