import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { Address } from '../../../src/base/address.js';

/**
 * A connection between two nodes that can be cut like a network: bytes no longer arrive, and neither side gets an
 * error.
 */
export interface StallingProxy {
  readonly address: Address;
  cut(): void;
  /** Lets traffic through again. Data sent during the cut are lost, as after many failed retransmissions by TCP. */
  heal(): void;
  close(): void;
}

/**
 * Creates a proxy.
 * @param target returns the server's address; called for each connection, because the address may be unknown at first
 */
export async function createStallingProxy(target: () => Address): Promise<StallingProxy> {
  let stalled = false;
  const sockets = new Set<Socket>();
  const server = createServer((near) => {
    const { port, host } = target();
    sockets.add(near);
    near.on('error', () => {});
    // A connection that was opened during the cut stays silent for ever.
    if (stalled) return;
    const far = connect(port, host);
    sockets.add(far);
    let broken = false;
    const pass = (from: Socket, to: Socket): void => {
      from.on('data', (bytes) => {
        broken ||= stalled;
        if (!broken) to.write(bytes);
      });
      from.on('error', () => {});
      from.on('close', () => {
        broken ||= stalled;
        if (!broken) to.destroy();
      });
    };
    pass(near, far);
    pass(far, near);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    address: { host: '127.0.0.1', port: (server.address() as AddressInfo).port },
    cut: () => (stalled = true),
    heal: () => (stalled = false),
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
