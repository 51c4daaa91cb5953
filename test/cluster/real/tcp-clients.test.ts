import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { RequestResult } from '../../../src/api/cluster.js';
import type { Message } from '../../../src/api/message.js';
import { claimPorts } from '../../../src/cluster/network/proxy/claim-ports.js';
import { TcpClients } from '../../../src/cluster/real/tcp-clients.js';

let port: number;
let server: Server | undefined;
let sockets: Socket[];
let clients: TcpClients;

beforeEach(async () => {
  [port] = (await claimPorts(1)).ports as [number];
  sockets = [];
  clients = new TcpClients(() => ({ host: '127.0.0.1', port }));
});
afterEach(() => {
  clients.close();
  down();
});

type Handler = (message: Message, socket: Socket) => void;

const reply = (socket: Socket, { src, dest, body }: Message, over: object = {}): void => {
  const response = { src: dest, dest: src, body: { type: 'ok', in_reply_to: body.msg_id, ...over } };
  socket.write(JSON.stringify(response) + '\n');
};

async function up(handle: Handler): Promise<void> {
  server = createServer((socket) => {
    sockets.push(socket);
    socket.on('error', () => {});
    createInterface({ input: socket }).on('line', (line) => handle(JSON.parse(line) as Message, socket));
  }).listen(port, '127.0.0.1');
  await once(server, 'listening');
}

function down(): void {
  server?.close();
  for (const socket of sockets.splice(0)) socket.destroy();
}

/** Sends a request and resolves with its result. Rejects if `done` is called twice. */
function send(type = 'get', timeoutMs = 1_000, client = 'c1'): Promise<RequestResult> {
  return new Promise((resolve, reject) => {
    let results = 0;
    clients.request(client, 'n1', { type }, timeoutMs, (result) => {
      if (++results > 1) reject(new Error('done was called twice'));
      // The delay is long enough to notice a second call.
      setTimeout(() => resolve(result), 20);
    });
  });
}

const replyToAll: Handler = (message, socket) => reply(socket, message);

describe('requests', () => {
  test('each request gets its own response, in whatever order they arrive', async () => {
    const held: [Message, Socket][] = [];
    await up((message, socket) => {
      held.push([message, socket]);
      if (held.length < 5) return;
      for (const [each, to] of held.reverse()) reply(to, each, { echo: each.body.type });
    });
    const types = ['a', 'b', 'c', 'd', 'e'];
    const results = await Promise.all(types.map((type) => send(type)));
    expect(results.map((result) => result.kind === 'reply' && result.body['echo'])).toEqual(types);
    expect(sockets).toHaveLength(1);
  });

  test('a request has a unique message ID, and names its client and node', async () => {
    const seen: Message[] = [];
    await up((message, socket) => {
      seen.push(message);
      reply(socket, message);
    });
    await Promise.all([send('x', 1_000, 'c1'), send('x', 1_000, 'c2'), send('x', 1_000, 'c1')]);
    expect(new Set(seen.map(({ body }) => body.msg_id)).size).toBe(3);
    expect(new Set(seen.map(({ src }) => src))).toEqual(new Set(['c1', 'c2']));
    expect(seen.every(({ dest }) => dest === 'n1')).toBe(true);
    expect(sockets).toHaveLength(2);
  });

  test('all requests that are waiting for a connection are refused if nothing is listening', async () => {
    const results = await Promise.all([send(), send(), send()]);
    expect(results).toEqual([{ kind: 'refused' }, { kind: 'refused' }, { kind: 'refused' }]);
  });

  test('a request is reset if the connection breaks after it was sent', async () => {
    await up((_message, socket) => socket.destroy());
    expect(await send()).toEqual({ kind: 'reset' });
  });

  test('a request is reset if the response is not a message', async () => {
    await up((_message, socket) => socket.write('HTTP/1.1 400 Bad Request\r\n'));
    expect(await send()).toEqual({ kind: 'reset' });
  });

  test('a request is reset, not refused, if its connection is accepted and then closed', async () => {
    // A container's published port behaves like this when the server is dead.
    server = createServer((socket) => socket.on('error', () => {}).destroy()).listen(port, '127.0.0.1');
    await once(server, 'listening');
    expect(await send()).toEqual({ kind: 'reset' });
  });

  test('a request without a response times out, and a late response is ignored', async () => {
    const late: [Message, Socket][] = [];
    await up((message, socket) => {
      if (message.body.type === 'slow') late.push([message, socket]);
      else reply(socket, message, { echo: 'fast' });
    });
    const startedAt = performance.now();
    expect(await send('slow', 80)).toEqual({ kind: 'timeout' });
    expect(performance.now() - startedAt).toBeGreaterThan(79);
    for (const [message, socket] of late) reply(socket, message, { echo: 'slow' });
    expect(await send('fast')).toMatchObject({ kind: 'reply', body: { echo: 'fast' } });
    expect(sockets).toHaveLength(1);
  });
});

test('requests succeed again after the server has restarted', async () => {
  await up(replyToAll);
  expect((await send()).kind).toBe('reply');
  down();
  await sleep(20);
  expect((await send()).kind).toBe('refused');
  await up(replyToAll);
  expect((await send()).kind).toBe('reply');
});

test('close resets pending requests, and later requests throw', async () => {
  await up(() => {});
  const waiting = send('silence', 10_000);
  await sleep(20);
  clients.close();
  expect(await waiting).toEqual({ kind: 'reset' });
  expect(() => clients.request('c1', 'n1', { type: 'x' }, 10, () => {})).toThrow('has been stopped');
});

test('a client that dials a free port thousands of times never connects to itself', async () => {
  // The port is in the ephemeral range, so the kernel may also pick it as the client's port.
  const free = createServer().listen(0, '127.0.0.1');
  await once(free, 'listening');
  port = (free.address() as AddressInfo).port;
  free.close();
  await once(free, 'close');
  const kinds = new Set<string>();
  for (let round = 0; round < 20; round++) {
    const results = await Promise.all(
      Array.from({ length: 200 }, (_, index) => send('x', 2_000, `c${round}-${index}`)),
    );
    for (const { kind } of results) kinds.add(kind);
  }
  expect(kinds).toEqual(new Set(['refused']));
});
