import { afterEach, expect, test } from 'vitest';
import { Redirect, Refused } from '../../../src/api/client-functions.js';
import type { Completion } from '../../../src/api/client.js';
import type { FindLeader } from '../../../src/api/leader.js';
import { RealTime } from '../../../src/cluster/real/real-time.js';
import { nodeAddressOf, ServerClients } from '../../../src/cluster/real/server-clients.js';

const addressesFrom = (port: number) => () =>
  [1, 2, 3].map((number) =>
    nodeAddressOf(`n${number}`, { main: { host: '127.0.0.1', port: port + number } }),
  );

let clients: ServerClients;
afterEach(() => clients.close());

/** Opens clients that call `serve`. Returns a function that invokes an operation on n1 and lists the nodes it visits. */
function open(serve: (node: string, f: string) => unknown, leader?: FindLeader<string>) {
  const visited: string[] = [];
  clients = new ServerClients({
    open: ({ node }) =>
      Object.fromEntries(
        ['read', 'write', 'inspect'].map((f) => [
          f,
          async () => (visited.push(node), (await serve(node, f)) ?? 1),
        ]),
      ),
    time: new RealTime(),
    options: {},
    addresses: addressesFrom(2000),
    peerAddresses: addressesFrom(3000),
    downSince: () => undefined,
    leader,
  });
  return (type: string, timeoutMs = 10_000) =>
    new Promise((resolve) =>
      clients.request('n1', { type, key: 'x', value: 1, process: 0 }, timeoutMs, (result) => {
        const { type: outcome, node } = (result.kind === 'reply' && result.body['completion']) as Completion;
        resolve([outcome, node, visited.splice(0).join(' ')]);
      }),
    );
}

const raise = (error: Error): never => {
  throw error;
};

test('a redirect is followed, and remembered for that kind of operation until one fails', async () => {
  let isElecting = false;
  const invoke = open((node, f) => {
    if (isElecting) raise(new Refused());
    if (f === 'write' && node !== 'n3') raise(new Redirect('127.0.0.1:3003'));
  });
  expect(await invoke('write')).toEqual(['ok', 'n3', 'n1 n3']);
  expect(await invoke('write')).toEqual(['ok', 'n3', 'n3']);
  expect(await invoke('read')).toEqual(['ok', undefined, 'n1']);
  isElecting = true;
  expect(await invoke('write')).toEqual(['fail', 'n3', 'n3']);
  expect(await invoke('write')).toEqual(['fail', undefined, 'n1']);
});

test('a cycle of redirects fails, and an inspection is never redirected', async () => {
  const invoke = open((node) => raise(new Redirect(node === 'n1' ? 'n2' : 'n1')));
  expect(await invoke('write')).toEqual(['fail', 'n2', 'n1 n2']);
  expect(await invoke('inspect')).toEqual(['fail', undefined, 'n1']);
});

test.each([
  ['throws', () => raise(new Error('connection lost'))],
  ['times out', () => new Promise(() => {})],
])('a write is indeterminate if the leader %s', async (_, onLeader) => {
  const invoke = open((node) => (node === 'n2' ? onLeader() : raise(new Redirect('n2'))));
  expect(await invoke('write', 100)).toEqual(['info', 'n2', 'n1 n2']);
});

test('a redirect without a destination tries each node, unless the target finds the leader', async () => {
  const invoke = open(
    (node) => (node === 'n3' ? 1 : raise(new Redirect())),
    (node) => (node === 'n1' ? raise(new Error('down')) : node === 'n3'),
  );
  expect(await invoke('write')).toEqual(['ok', 'n3', 'n1 n2 n3']);
  expect(await new Promise((resolve) => clients.watchLeader?.(resolve))).toBe('n3');
  expect(await invoke('read')).toEqual(['ok', 'n3', 'n1 n3']);
});
