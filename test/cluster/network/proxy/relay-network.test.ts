import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from 'vitest';
import { CLIENTS, type Link, type LinkImpairment } from '../../../../src/api/cluster.js';
import type { Address } from '../../../../src/base/address.js';
import { RelayNetwork } from '../../../../src/cluster/network/proxy/relay-network.js';

const undo: (() => void)[] = [];
afterEach(() => undo.splice(0).forEach((end) => end()));

const forward: Link = [CLIENTS, 'n1'];
const backward: Link = ['n1', CLIENTS];

interface Served {
  readonly network: RelayNetwork;
  readonly address: Address;
  readonly server: Server;
  readonly accepted: Socket[];
}

/** Starts a node that passes each connection to `serve`, and returns it with its client address. */
async function served(serve: (socket: Socket) => void): Promise<Served> {
  const network = await RelayNetwork.create(['n1'], [{ name: 'main' }]);
  const accepted: Socket[] = [];
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => {});
    accepted.push(socket);
    serve(socket);
  });
  const { port, host } = network.addresses('n1', 'n1')['main'] as Address;
  undo.push(() => {
    network.stop();
    server.close();
    accepted.forEach((socket) => socket.destroy());
  });
  server.listen(port, host);
  await network.up('n1');
  // The network has made one connection to check that the server is listening.
  accepted.length = 0;
  return { network, address: network.addresses(CLIENTS, 'n1')['main'] as Address, server, accepted };
}

const echo = (socket: Socket): void => void socket.pipe(socket);

function dial({ host, port }: Address): Socket {
  const socket = connect({ host, port, allowHalfOpen: true });
  socket.on('error', () => {});
  undo.push(() => socket.destroy());
  return socket;
}

/** Resolves with the next chunk, or with undefined on a timeout. */
async function nextData(socket: Socket, withinMs = 2_000): Promise<string | undefined> {
  const data = new Promise<string>((resolve) => socket.once('data', (chunk) => resolve(String(chunk))));
  return Promise.race([data, sleep(withinMs, undefined)]);
}

/** Resolves with how a connection closes: `end`, or an error code. */
async function closeReason(socket: Socket): Promise<string> {
  const ended = new Promise<string>((resolve) => {
    socket.once('end', () => resolve('end'));
    socket.once('error', ({ code = 'error' }: NodeJS.ErrnoException) => resolve(code));
    socket.resume();
  });
  return Promise.race([ended, sleep(15_000, 'nothing', { ref: false })]);
}

test('under any faults, every byte arrives once and in order, followed by the end of the stream', async () => {
  const { network, address } = await served(echo);
  const sent = randomBytes(8 * 1024 * 1024);
  const impairments: LinkImpairment[] = [
    { clogged: 'at-once' },
    { clogged: 'spread' },
    { clogged: false },
    { latencyFactor: 30 },
    { latencyFactor: 1 },
    { loss: 0.5 },
    { loss: 0 },
  ];
  const socket = dial(address);
  const chunks: Buffer[] = [];
  socket.on('data', (chunk: Buffer) => chunks.push(chunk));
  const ended = once(socket, 'end');
  let offset = 0;
  for (let round = 0; offset < sent.length; round++) {
    const size = 1 + Math.floor(Math.random() * 400_000);
    socket.write(sent.subarray(offset, offset + size));
    offset += size;
    const links = [forward, backward].filter(() => Math.random() < 0.7);
    if (round % 5 === 0) network.change(links, { cut: true });
    else network.change(links, impairments[round % impairments.length] as LinkImpairment);
    await sleep(20);
    if (round % 5 === 0) network.change(links, { cut: false });
  }
  network.change([forward, backward], { clogged: false, latencyFactor: 1, loss: 0 });
  socket.end();
  await ended;
  const digest = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');
  expect(digest(Buffer.concat(chunks))).toBe(digest(sent));
});

test('a partition holds back one direction until it is healed', async () => {
  const { network, address, accepted } = await served(echo);
  const socket = dial(address);
  socket.write('a');
  expect(await nextData(socket)).toBe('a');
  const [serverSide] = accepted as [Socket];
  network.change([backward], { cut: true });
  const atServer = nextData(serverSide);
  socket.write('b');
  expect(await atServer).toBe('b');
  expect(await nextData(socket, 300)).toBeUndefined();
  network.change([backward], { cut: false });
  expect(await nextData(socket)).toBe('b');
  network.change([forward], { cut: true });
  socket.write('c');
  expect(await nextData(serverSide, 300)).toBeUndefined();
  network.change([forward], { cut: false });
  expect(await nextData(serverSide)).toBe('c');
});

test('a connection across a partition hangs until the link is healed', async () => {
  const { network, address, accepted } = await served(echo);
  network.change([backward], { cut: true });
  const socket = dial(address);
  socket.write('hello');
  expect(await Promise.race([closeReason(socket), sleep(400, 'hangs')])).toBe('hangs');
  expect(accepted).toEqual([]);
  network.change([backward], { cut: false });
  expect(await nextData(socket)).toBe('hello');
});

test('a close or reset by one side reaches the other when the link is healed', async () => {
  const { network, address, accepted } = await served(echo);
  for (const end of ['end', 'ECONNRESET']) {
    const socket = dial(address);
    socket.write('x');
    await nextData(socket);
    const serverSide = accepted.at(-1) as Socket;
    network.change([backward], { cut: true });
    if (end === 'end') serverSide.end();
    else serverSide.resetAndDestroy();
    const ended = closeReason(socket);
    expect(await Promise.race([ended, sleep(250, 'hangs')])).toBe('hangs');
    network.change([backward], { cut: false });
    expect(await ended).toBe(end);
  }
});

test('connections to a dead node are refused, not accepted and then reset', async () => {
  const { network, address, server, accepted } = await served(echo);
  const old = dial(address);
  old.write('x');
  await nextData(old);
  network.down('n1');
  expect(await closeReason(dial(address))).toBe('ECONNREFUSED');
  // Open connections stay open until the server itself closes them.
  old.write('y');
  expect(await nextData(old)).toBe('y');
  server.close();
  accepted.forEach((socket) => socket.destroy());
  // A restarted node refuses connections until its server listens.
  const up = network.up('n1');
  await sleep(50);
  expect(await closeReason(dial(address))).toBe('ECONNREFUSED');
  server.listen(network.addresses('n1', 'n1')['main']);
  await up;
  const fresh = dial(address);
  fresh.write('z');
  expect(await nextData(fresh)).toBe('z');
});

test('an accepted connection is reset if the server has just exited', async () => {
  const { address, server } = await served(echo);
  server.close();
  expect(await closeReason(dial(address))).toBe('ECONNRESET');
});

test("a long partition resets the sender's connection, and the receiver's once the link is healed", async () => {
  const { network, address, accepted } = await served(echo);
  const socket = dial(address);
  socket.write('x');
  await nextData(socket);
  network.change([forward, backward], { cut: true });
  socket.write('lost');
  const serverSide = closeReason(accepted[0] as Socket);
  expect(await closeReason(socket)).toBe('ECONNRESET');
  expect(await Promise.race([serverSide, sleep(100, 'hangs')])).toBe('hangs');
  network.change([forward, backward], { cut: false });
  expect(await serverSide).toBe('ECONNRESET');
});

test('a receiver that does not read exerts backpressure on its sender', async () => {
  const { address } = await served((socket) => socket.pause());
  const socket = dial(address);
  const chunk = Buffer.alloc(1024 * 1024);
  for (let count = 0; count < 64; count++) socket.write(chunk);
  await sleep(500);
  // The rest is in the buffers of two connections and of the relay.
  expect(socket.writableLength).toBeGreaterThan(32 * 1024 * 1024);
});

test('the counters of a link show the data that it carried, held back and delayed', async () => {
  const { network, address } = await served(echo);
  const socket = dial(address);
  socket.write('a');
  await nextData(socket);
  // The handshake and one segment.
  const healthy = { unit: 'segments', sent: 2, dropped: 0, delayed: 0, corrupted: 0, resets: 0 };
  expect(network.counters([forward])).toEqual(healthy);
  network.change([backward], { latencyFactor: 2 });
  network.change([forward], { cut: true });
  socket.write('b');
  await expect.poll(() => network.counters([forward]).dropped).toBeGreaterThan(0);
  network.change([forward], { cut: false });
  expect(await nextData(socket)).toBe('b');
  expect(network.counters([backward])).toEqual({ ...healthy, sent: 3, delayed: 1 });
});

test('closing an idle connection during a partition does not count as traffic', async () => {
  const { network, address, accepted } = await served(echo);
  const socket = dial(address);
  socket.write('a');
  await nextData(socket);
  const before = network.counters([forward]);
  network.change([forward], { cut: true });
  socket.end();
  await sleep(100);
  network.change([forward], { cut: false });
  expect(await closeReason(accepted[0] as Socket)).toBe('end');
  expect(network.counters([forward])).toEqual(before);
});
