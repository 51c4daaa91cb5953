import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterEach, expect, test } from 'vitest';
import { openClient } from '../../../../targets/databases/couchdb/client.js';

/** A node's reaction to a request: a status and a body, or a closed connection. */
type Reaction = readonly [status: number, body: unknown] | 'hang-up';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

const clientAt = (port: number, conflicts = 'ignored') =>
  openClient({
    ...{ host: '127.0.0.1', port, ports: {}, address: `127.0.0.1:${port}`, url: '' },
    ...{ node: 'n1', nodes: [], process: 0 },
    options: { conflicts },
  });

/** Opens a client of a node with scripted responses, and returns it with a log of its requests. */
async function clientOf(reactions: Readonly<Record<string, Reaction>>, conflicts?: string) {
  const requests: (readonly [request: string, body?: unknown])[] = [];
  const server = createServer((request, response) => {
    void (request.method === 'PUT' ? json(request) : Promise.resolve()).then((body) => {
      const requestLine = `${request.method} ${request.url?.replace('/objects/', '')}`;
      requests.push(body === undefined ? [requestLine] : [requestLine, body]);
      const reaction = reactions[requestLine] ?? [500, { error: 'unexpected' }];
      if (reaction === 'hang-up') response.destroy();
      else response.writeHead(reaction[0]).end(JSON.stringify(reaction[1]));
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { client: await clientAt((server.address() as AddressInfo).port, conflicts), requests };
}

const call = { signal: new AbortController().signal };
const saved: Reaction = [201, { ok: true, rev: '2-b' }];

test('a client that ignores conflicts replaces the winning revision', async () => {
  const { client, requests } = await clientOf({ 'GET x': [200, { _rev: '1-a', value: 7 }], 'PUT x': saved });
  expect(await client['open']?.('x', null, call)).toEqual([7]);
  await client['save']?.('x', 8, call);
  await client['save']?.('x', 9, call);
  expect(requests).toEqual([
    ['GET x'],
    ['PUT x', { _rev: '1-a', value: 8 }],
    ['PUT x', { _rev: '2-b', value: 9 }],
  ]);
});

test.each<[string, Reaction]>([
  ['removes', [200, { ok: true }]],
  ['finds replaced by another client', [409, { error: 'conflict' }]],
  ['cannot remove', 'hang-up'],
])('a client that merges replaces all revisions, including those that it %s', async (_, removal) => {
  const { client, requests } = await clientOf(
    {
      'GET x?open_revs=all': [
        200,
        [
          { ok: { _rev: '1-a', value: 7 } },
          { ok: { _rev: '2-c', _deleted: true } },
          { ok: { _rev: '1-d', value: 8 } },
        ],
      ],
      'PUT x': saved,
      'DELETE x?rev=1-d': removal,
    },
    'merged',
  );
  expect(await client['open']?.('x', null, call)).toEqual([7, 8]);
  await client['save']?.('x', 9, call);
  expect(requests.slice(1)).toEqual([['PUT x', { _rev: '1-a', value: 9 }], ['DELETE x?rev=1-d']]);
});

test.each(['ignored', 'merged'])('a document that does not exist has no revisions: %s', async (conflicts) => {
  const missing: Reaction = [404, { error: 'not_found' }];
  const reactions = { 'GET x': missing, 'GET x?open_revs=all': missing, 'PUT x': saved };
  const { client, requests } = await clientOf(reactions, conflicts);
  expect(await client['open']?.('x', null, call)).toEqual([]);
  expect(await client['read']?.('x', null, call)).toBeNull();
  await client['write']?.('x', 7, call);
  expect(requests.at(-1)).toEqual(['PUT x', { value: 7 }]);
});

/** Returns the completion type of a save, given the node's reaction. */
async function outcome(reaction: Reaction): Promise<unknown> {
  const { client } = await clientOf({ 'PUT x': reaction });
  try {
    return { ok: await client['save']?.('x', 7, call) };
  } catch (error) {
    return (error as Error).name === 'Refused' ? 'fail' : 'info';
  }
}

test.each<[string, Reaction]>([
  ['another client has replaced the revision', [409, { error: 'conflict' }]],
  ['the document is too large', [413, { error: 'document_too_large' }]],
])('a save definitely failed: %s', async (_, reaction) => {
  expect(await outcome(reaction)).toBe('fail');
});

test.each<[string, Reaction]>([
  ['an internal error', [500, { error: 'internal_server_error' }]],
  ['the connection is lost', 'hang-up'],
])('a save is indeterminate: %s', async (_, reaction) => {
  expect(await outcome(reaction)).toBe('info');
});

test('a save definitely fails if the connection is refused', async () => {
  const client = await clientAt(9);
  await expect(client['save']?.('x', 1, call)).rejects.toMatchObject({
    name: 'Refused',
    cause: { code: 'ECONNREFUSED' },
  });
});
