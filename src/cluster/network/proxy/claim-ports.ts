import { createSocket } from 'node:dgram';
import { createServer, type Server } from 'node:net';

/**
 * The range ends below the ephemeral ports of Linux, macOS and Windows. Otherwise a client that connects to a killed
 * node could be assigned that node's port.
 */
const LOWEST = 10_000;
const HIGHEST = 32_767;

/** The size of a block of ports. Listening on a block's first port claims the whole block. */
const BLOCK = 128;
const BLOCKS = Math.floor((HIGHEST - LOWEST + 1) / BLOCK);

/** Ports on 127.0.0.1 that no other cluster will take until they are released, even while nothing listens on them. */
export interface ClaimedPorts {
  readonly ports: readonly number[];
  release(): void;
}

/**
 * Claims distinct ports on 127.0.0.1 that are free for TCP and UDP, until they are released or this process exits.
 * Unrelated programs can still take them, so callers must be prepared to retry.
 * @throws Error if there are not enough free ports
 */
export async function claimPorts(count: number): Promise<ClaimedPorts> {
  const ports: number[] = [];
  const claims: Server[] = [];
  const release = (): void => claims.forEach((claim) => claim.close());
  const first = Math.floor(Math.random() * BLOCKS);
  for (let step = 0; step < BLOCKS && ports.length < count; step++) {
    const begin = LOWEST + ((first + step) % BLOCKS) * BLOCK;
    const claim = await listen(begin);
    if (!claim) continue;
    claims.push(claim);
    for (let port = begin + 1; port < begin + BLOCK && ports.length < count; port++) {
      const probe = await listen(port);
      if (!probe) continue;
      await new Promise((closed) => probe.close(closed));
      if (await isFreeForUdp(port)) ports.push(port);
    }
  }
  if (ports.length === count) return { ports, release };
  release();
  throw new Error(`Cannot find ${count} free ports on 127.0.0.1 between ${LOWEST} and ${HIGHEST}.`);
}

/** Listens on a port without keeping the process alive. Returns undefined if the port is in use. */
function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.unref();
    server.once('error', () => resolve(undefined));
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => resolve(server));
  });
}

function isFreeForUdp(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4');
    socket.once('error', () => socket.close(() => resolve(false)));
    socket.bind({ port, address: '127.0.0.1', exclusive: true }, () => socket.close(() => resolve(true)));
  });
}
