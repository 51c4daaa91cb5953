// Checks whether a node is reachable and ready. The container agent also uses this file, so it must not import packages.

import { once } from 'node:events';
import { connect } from 'node:net';
import { type Address, formatAddress } from '../../base/address.js';
import { withTimeout } from '../../base/timeout.js';
import { isPong, LineConnection, type Ping, type Pong } from '../replica/connection.js';

const PING_TIMEOUT_MS = 1_000;
const ROUND_TRIPS = 10;

/** Tries to open a TCP connection. Returns the error, such as `ECONNREFUSED`, or undefined on success. */
export async function connectionError(
  { host, port }: Address,
  timeoutMs = 3_000,
): Promise<string | undefined> {
  const socket = connect({ host, port });
  try {
    await withTimeout(timeoutMs, `no response within ${timeoutMs / 1000} s`, () => once(socket, 'connect'));
    return undefined;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return code ?? message;
  } finally {
    socket.destroy();
  }
}

/** Pings a replica server, which responds with its name and process ID. Rejects after one second. */
export function pingServer(address: Address, signal?: AbortSignal): Promise<Pong> {
  const noResponse = `no response from ${formatAddress(address)}`;
  const ping = (finished: AbortSignal): Promise<Pong> =>
    new Promise((resolve, reject) => {
      const socket = connect(address.port, address.host);
      const connection = new LineConnection(socket, {
        onValue: (value) => (isPong(value) ? resolve(value) : connection.close()),
        onViolation: (reason) =>
          reject(new Error(`${formatAddress(address)} is not a replica server: it sent ${reason}`)),
        onClose: (error) => reject(error ?? new Error(noResponse)),
      });
      finished.addEventListener('abort', () => connection.close());
      socket.once('connect', () => connection.send(JSON.stringify({ ping: 'controller' } satisfies Ping)));
    });
  return withTimeout(PING_TIMEOUT_MS, noResponse, ping, signal);
}

/**
 * Returns the 90th percentile of the round-trip time in milliseconds. All servers are probed concurrently, each time over
 * a new connection. A failed probe counts with the time that it took to fail.
 */
export async function measureRoundTrip(
  servers: readonly Address[],
  probe: (server: Address) => Promise<unknown>,
): Promise<number> {
  const times: number[] = [];
  await Promise.all(
    servers.map(async (server) => {
      for (let round = 0; round < ROUND_TRIPS; round++) {
        const startedAt = performance.now();
        await probe(server).catch(() => {});
        times.push(performance.now() - startedAt);
      }
    }),
  );
  return times.sort((a, b) => a - b)[Math.floor(times.length * 0.9)] ?? 0;
}
