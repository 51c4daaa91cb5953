import { createSocket, type RemoteInfo } from 'node:dgram';
import { once } from 'node:events';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { CLIENTS, type Link } from '../../../../src/api/cluster.js';
import type { Address } from '../../../../src/base/address.js';
import { RelayNetwork } from '../../../../src/cluster/network/proxy/relay-network.js';

const patiently = { timeout: 10_000 };
const undo: (() => void)[] = [];
let network: RelayNetwork;

beforeEach(async () => {
  network = await RelayNetwork.create(['n1', 'n2', 'n3'], [{ name: 'gossip', isUdpOnly: true }]);
  undo.push(() => network.stop());
});
afterEach(() => undo.splice(0).forEach((end) => end()));

const addressOf = (viewer: string, node: string): Address =>
  network.addresses(viewer, node)['gossip'] as Address;

/** Opens a socket on a node's port, or on any port. It answers `ping` with `ack`. */
async function open(node?: string) {
  const received: { text: string; port: number }[] = [];
  const socket = createSocket('udp4', (message: Buffer, { address, port }: RemoteInfo) => {
    received.push({ text: String(message), port });
    if (String(message) === 'ping') socket.send('ack', port, address);
  });
  undo.push(() => socket.close());
  await once(socket.bind(node === undefined ? 0 : addressOf(node, node).port, '127.0.0.1'), 'listening');
  return { received, send: (text: string, { host, port }: Address) => socket.send(text, port, host) };
}

const untilCounted = (link: Link, counter: 'sent' | 'dropped' | 'delayed', count: number): Promise<void> =>
  expect.poll(() => network.counters([link])[counter], patiently).toBe(count);

test.each(['n1', CLIENTS])(
  'the reply to an undeclared socket of %s returns over the reverse link',
  async (viewer) => {
    const [sender] = await Promise.all([open(), open('n2')]);
    const address = addressOf(viewer, 'n2');
    network.change([['n2', viewer]], { cut: true });
    sender.send('ping', address);
    await untilCounted(['n2', viewer], 'dropped', 1);
    network.change([['n2', viewer]], { cut: false });
    sender.send('ping', address);
    await expect.poll(() => sender.received, patiently).toEqual([{ text: 'ack', port: address.port }]);
  },
);

test('a node that uses an address that it learned from another node still crosses its own link', async () => {
  const [n2, n3] = await Promise.all([open('n2'), open('n3')]);
  n3.send('ping', addressOf('n1', 'n2'));
  await expect
    .poll(() => n3.received, patiently)
    .toEqual([{ text: 'ack', port: addressOf('n3', 'n2').port }]);
  expect(n2.received).toEqual([{ text: 'ping', port: addressOf('n2', 'n3').port }]);
  expect(network.counters([['n3', 'n2']]).sent).toBe(1);
  expect(network.counters([['n1', 'n2']]).sent).toBe(0);
});

test('a lossy link drops some datagrams for good, and delivers the others', async () => {
  const [n1, n2] = await Promise.all([open('n1'), open('n2')]);
  network.change([['n1', 'n2']], { loss: 0.5 });
  for (let count = 0; count < 60; count++) n1.send('news', addressOf('n1', 'n2'));
  await untilCounted(['n1', 'n2'], 'sent', 60);
  const { dropped } = network.counters([['n1', 'n2']]);
  expect(dropped % 60).not.toBe(0);
  await expect.poll(() => n2.received.length, patiently).toBe(60 - dropped);
});

test('a clogged link holds datagrams until it is released, and a slow link delays them', async () => {
  const [n1, n2] = await Promise.all([open('n1'), open('n2')]);
  network.change([['n1', 'n2']], { clogged: 'at-once' });
  for (const text of ['a', 'b']) n1.send(text, addressOf('n1', 'n2'));
  await untilCounted(['n1', 'n2'], 'delayed', 2);
  expect(n2.received).toEqual([]);
  network.change([['n1', 'n2']], { clogged: false, latencyFactor: 400 });
  const sentAt = performance.now();
  n1.send('c', addressOf('n1', 'n2'));
  await expect.poll(() => n2.received.map(({ text }) => text), patiently).toEqual(['a', 'b', 'c']);
  expect(performance.now() - sentAt).toBeGreaterThan(190);
});
