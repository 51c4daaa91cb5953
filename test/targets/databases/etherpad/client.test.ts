import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterEach, expect, test } from 'vitest';
import { isConnected, openClient } from '../../../../targets/databases/etherpad/target.js';

/** A browser's reaction to a request: a status and a body, or a closed connection. */
type Reaction = readonly [status: number, body: unknown] | 'hang-up';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

const endpointAt = (port: number) => ({
  ...{ host: '127.0.0.1', port, ports: {}, address: `127.0.0.1:${port}`, url: '' },
  ...{ nodes: [], options: {} },
});
const clientAt = (port: number) => openClient({ ...endpointAt(port), node: 'n1', process: 0 });

/** Starts a browser that reacts to every request in the same way, and returns its port with a log of requests. */
async function browser(reaction: Reaction) {
  const requests: unknown[] = [];
  const server = createServer((request, response) => {
    void (request.method === 'POST' ? json(request) : Promise.resolve()).then((body) => {
      requests.push([`${request.method} ${request.url}`, body]);
      if (reaction === 'hang-up') response.destroy();
      else response.writeHead(reaction[0]).end(JSON.stringify(reaction[1]));
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { port: (server.address() as AddressInfo).port, requests };
}

const call = { signal: new AbortController().signal };

test('a user types and erases on a page, and reads what it shows', async () => {
  const { port, requests } = await browser([200, { done: 'w1 ' }]);
  const client = await clientAt(port);
  expect(await client['type']?.('x', { text: 'w1 ', at: 1 }, call)).toBe('w1 ');
  expect(await client['erase']?.('x', { at: 0 }, call)).toBe('w1 ');
  expect(requests).toEqual([
    ['POST /x', { text: 'w1 ', at: 1 }],
    ['POST /x', { at: 0 }],
  ]);
  const page = await clientAt((await browser([200, 'w1 w2 '])).port);
  expect(await page['read']?.('x', null, call)).toBe('w1 w2 ');
});

/** Returns the completion type of an edit, given the browser's reaction. */
async function outcome(reaction: Reaction): Promise<unknown> {
  const client = await clientAt((await browser(reaction)).port);
  try {
    return { ok: await client['type']?.('x', { text: 'w1 ', at: 1 }, call) };
  } catch (error) {
    return (error as Error).name === 'Refused' ? 'fail' : 'info';
  }
}

test.each<[outcome: string, why: string, Reaction]>([
  ['fail', 'the page is read-only', [200, { refused: 'The page is read-only' }]],
  ['info', 'the page disconnected before the server accepted the edit', [500, 'The page disconnected']],
  ['info', 'the browser is gone', 'hang-up'],
])('an edit completes as %s if %s', async (expected, _, reaction) => {
  expect(await outcome(reaction)).toBe(expected);
});

test('an edit definitely fails if the connection is refused', async () => {
  const client = await clientAt(9);
  await expect(client['type']?.('x', { text: 'w1 ', at: 1 }, call)).rejects.toMatchObject({
    name: 'Refused',
  });
});

test.each([true, false])(
  'a browser reports whether all of its pages are connected: %s',
  async (connected) => {
    const { port } = await browser([200, connected]);
    expect(await isConnected({ ...endpointAt(port), id: 'n1', peers: [], dir: '', bugs: [], keys: [] })).toBe(
      connected,
    );
  },
);
