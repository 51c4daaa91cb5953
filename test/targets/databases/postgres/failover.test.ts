import type { Server } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import type { ServerContext } from '../../../../src/api/server.js';
import { openClient } from '../../../../targets/databases/postgres/client.js';
import { promote } from '../../../../targets/databases/postgres/target.js';
import { scriptedServer } from './scripted-server.js';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Starts a primary, n1, and two standbys. */
async function cluster(failover: string) {
  const primaries = new Set(['n1']);
  const done: string[] = [];
  const nodes = [];
  for (const id of ['n1', 'n2', 'n3']) {
    const { server, port } = await scriptedServer((statement) => {
      const tag = statement.split(' ')[0] as string;
      if (statement.includes('AS writable')) return { tag, writable: primaries.has(id) };
      if (statement.includes('pg_is_in_recovery')) return { tag, result: !primaries.has(id) };
      if (statement === 'COMMIT') done.push(`commit at ${id}`);
      if (!statement.includes('pg_promote')) return { tag };
      done.push(`promote ${id}`);
      primaries.add(id);
      return { tag, result: true };
    });
    servers.push(server);
    nodes.push({ id, host: '127.0.0.1', port, ports: {}, address: `127.0.0.1:${port}` });
  }
  const options = { isolation: 'read-committed', failover };
  const regions = nodes.map((node) => ({ ...node, options }) as unknown as ServerContext);
  const note = (what: string) => async (some: readonly ServerContext[]) =>
    void done.push(`${what} ${some.map(({ id }) => id).join(' ')}`);
  const failOver = (index: number) =>
    promote(regions[index] as ServerContext, {
      others: regions.filter((_, other) => other !== index),
      stop: note('stop'),
      kill: note('kill'),
      rejoin: note('rejoin'),
    });
  return { nodes, options, done, failOver };
}

test.each([
  ['manual', ['promote n2', 'rejoin n1 n3']],
  ['fenced', ['stop n1', 'promote n2', 'rejoin n1 n3']],
])('an operator replaces the primary with failover=%s', async (failover, expected) => {
  const { done, failOver } = await cluster(failover);
  await (
    await failOver(1)
  )?.();
  expect(done).toEqual(expected);
});

test('promoting the primary does nothing', async () => {
  const { done, failOver } = await cluster('fenced');
  expect(await failOver(0)).toBeUndefined();
  expect(done).toEqual([]);
});

test('a client uses the first node that accepts writes, and tries its own node first', async () => {
  const { nodes, options, done, failOver } = await cluster('manual');
  const [, own] = nodes as [unknown, (typeof nodes)[number]];
  const client = await openClient({ ...own, node: own.id, nodes, options, url: '', process: 0 });
  const call = { signal: new AbortController().signal };
  await client['append']?.('x', 1, call);
  await failOver(1);
  await client['append']?.('x', 2, call);
  expect(done).toEqual(['commit at n1', 'promote n2', 'commit at n2']);
  await client['close']?.('', null, call);
});
