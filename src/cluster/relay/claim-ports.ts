import { createServer, type Server } from 'node:net';

/**
 * Lowest port that is claimed. The range ends below the ports that Linux, macOS and Windows give to outgoing
 * connections, because a killed node's port must not be given to a client that connects to it.
 */
const LOWEST = 10_000;
const HIGHEST = 32_767;

/** Number of ports in a block. A process that listens on a block's first port has claimed all others of the block. */
const BLOCK = 128;
const BLOCKS = Math.floor((HIGHEST - LOWEST + 1) / BLOCK);

/** Ports on 127.0.0.1 that no other cluster takes until they are released, even if nobody listens on them. */
export interface ClaimedPorts {
  readonly ports: readonly number[];
  release(): void;
}

/**
 * Claims distinct ports on 127.0.0.1 on which nobody listens now. They become free when this process ends, however it
 * ends. A program that is no cluster of splitbrain may still take one, so the caller must be ready to try again.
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
    const others = Array.from({ length: BLOCK - 1 }, (_, index) => begin + 1 + index);
    for (const port of others) {
      if (ports.length === count) break;
      const probe = await listen(port);
      if (!probe) continue;
      await new Promise((closed) => probe.close(closed));
      ports.push(port);
    }
  }
  if (ports.length === count) return { ports, release };
  release();
  throw new Error(`${count} free ports were not found on 127.0.0.1 between ${LOWEST} and ${HIGHEST}.`);
}

/** Listens on a port. Returns undefined if the port is in use. The server does not keep the process alive. */
function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.unref();
    server.once('error', () => resolve(undefined));
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => resolve(server));
  });
}
