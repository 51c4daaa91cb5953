import type { Address } from '../../base/address.js';
import { pingServer } from './await-server.js';

const ROUNDS = 10;

/**
 * Returns the milliseconds within which 90 % of requests to the servers are answered. Like clients, it asks all servers
 * at once and uses a new connection for each request.
 * @param ask sends a request and resolves with the answer; default: asks a replica for its name. Of other servers only the
 *   connection is known
 */
export async function measureRoundTrip(
  servers: readonly Address[],
  ask: (server: Address) => Promise<unknown> = (server) => pingServer(server),
): Promise<number> {
  const times: number[] = [];
  await Promise.all(
    servers.map(async (server) => {
      for (let round = 0; round < ROUNDS; round++) {
        const began = performance.now();
        // A server that does not answer counts as taking as long as that was waited for.
        await ask(server).catch(() => {});
        times.push(performance.now() - began);
      }
    }),
  );
  return times.sort((a, b) => a - b)[Math.floor(times.length * 0.9)] ?? 0;
}
