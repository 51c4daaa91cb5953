import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { Address } from '../../../src/base/address.js';

/** A proxy that can be partitioned: bytes stop arriving, but neither side gets an error. */
export interface StallingProxy {
  readonly address: Address;
  partition(): void;
  /** Lets new connections through again. Those that carried data during the partition stay dead. */
  heal(): void;
  close(): void;
}

/**
 * Creates a proxy.
 * @param target returns the server's address, which may not be known until the first connection
 */
export async function createStallingProxy(target: () => Address): Promise<StallingProxy> {
  let stalled = false;
  const sockets = new Set<Socket>();
  const server = createServer((client) => {
    const { port, host } = target();
    sockets.add(client);
    client.on('error', () => {});
    // A connection that was opened during the partition stays silent forever.
    if (stalled) return;
    const upstream = connect(port, host);
    sockets.add(upstream);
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
    pass(client, upstream);
    pass(upstream, client);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    address: { host: '127.0.0.1', port: (server.address() as AddressInfo).port },
    partition: () => (stalled = true),
    heal: () => (stalled = false),
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
