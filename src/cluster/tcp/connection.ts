import { connect } from 'node:net';
import type { Address } from '../../base/address.js';

/** Maximum milliseconds until a node accepts a connection. */
const CONNECT_TIMEOUT_MS = 3_000;

/** Returns the reason why an address accepts no connection, such as `ECONNREFUSED`; undefined if it accepts one. */
export function whyNoConnection({ host, port }: Address): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const end = (why?: string): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(why);
    };
    const timer = setTimeout(() => end(`silence for ${CONNECT_TIMEOUT_MS / 1000} s`), CONNECT_TIMEOUT_MS);
    socket.once('connect', () => end());
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) => end(code ?? message));
  });
}
