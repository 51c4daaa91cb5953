// A read-only HTTP server for browsing a store (`splitbrain report --serve`). Both the store and other web pages are
// untrusted. The server therefore listens only on the loopback address, rejects other host names (DNS rebinding) and
// cross-site requests, never follows a path out of the store, and runs stored reports in a sandbox.
//
// Read http.ts next, then routes.ts and pages/. live-campaigns.ts streams the progress of running campaigns.

import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Catalog } from '../../src/run/catalog.js';
import { StoreIndex } from '../../src/search/store/store-index.js';
import { parseTarget, send, sendStoredFile, textResponse } from './http.js';
import { LiveCampaigns } from './live-campaigns.js';
import { route } from './routes.js';

const LOOPBACK = '127.0.0.1';

/** Options for `serveStore`. */
export interface ServeOptions {
  /** Path of the store's directory. */
  readonly store: string;
  /** The same path for display. */
  readonly storeName: string;
  /** Port to listen on, or 0 for any free port. */
  readonly port: number;
  /** The definitions with which stored plans are read. */
  readonly catalog: Catalog;
  /** Called with internal errors, but not for bad requests. */
  readonly onError: (error: unknown) => void;
}

/** A running server. */
export interface ServedStore {
  /** URL of the start page, such as `http://127.0.0.1:4711/`. */
  readonly url: string;
  /** Stops the server and closes all connections. */
  readonly close: () => Promise<void>;
}

/** Thrown if the server cannot listen on the port. */
export class PortError extends Error {
  override readonly name = 'PortError';
}

/**
 * Serves a store to browsers on this machine.
 * @throws PortError if the port is in use or privileged
 */
export async function serveStore({
  store,
  storeName,
  port,
  catalog,
  onError,
}: ServeOptions): Promise<ServedStore> {
  const index = new StoreIndex(store, catalog);
  const live = new LiveCampaigns(index);
  const server = createServer((request, response) => {
    handle(request, response).catch((error: unknown) => {
      onError(error);
      if (response.headersSent) response.destroy();
      else send(response, textResponse(500, 'Internal error. See the terminal for details.'));
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => reject(explainListenError(error, port)));
    server.listen(port, LOOPBACK, resolve);
  });
  const { port: boundPort } = server.address() as AddressInfo;
  const hosts = new Set([`${LOOPBACK}:${boundPort}`, `localhost:${boundPort}`]);
  if (boundPort === 80) hosts.add(LOOPBACK).add('localhost');
  // Indexes a large store right away, so that the first page does not have to wait for it.
  setImmediate(() => index.list());
  return {
    url: `http://${LOOPBACK}:${boundPort}/`,
    close: () =>
      new Promise((resolve) => {
        live.close();
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };

  async function handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, headers, url = '' } = request;
    const host = headers.host?.toLowerCase() ?? '';
    const origin = `http://${host}`;
    const reject = (status: number, text: string, extra = {}): void =>
      send(response, textResponse(status, text, extra));
    if (method !== 'GET' && method !== 'HEAD')
      return reject(405, 'Only GET and HEAD are allowed.', { Allow: 'GET, HEAD' });
    if (!hosts.has(host)) return reject(421, `Unexpected host name. Use ${LOOPBACK}:${boundPort}.`);
    if (isCrossSite(request, origin))
      return reject(403, 'Cross-site requests are not allowed. Enter this URL in the address bar.');
    const target = parseTarget(url);
    if (!target) return reject(400, 'Malformed path.');
    const [first, ...rest] = target.segments;
    const path = rest.join('/');
    if (first === 'files' && rest.at(-1) !== '' && sendStoredFile(response, store, path)) return;
    if (first === 'events' && method === 'GET' && live.subscribe(path, response)) return;
    send(response, await route(target, { index, live, origin, storeName }));
  }
}

/** Returns whether a browser sent a request on behalf of another origin. Other clients send none of these headers. */
function isCrossSite({ headers, url = '' }: IncomingMessage, serverOrigin: string): boolean {
  const { origin = serverOrigin, referer = `${serverOrigin}/`, 'sec-fetch-site': site = 'none' } = headers;
  if (origin !== serverOrigin || !referer.startsWith(`${serverOrigin}/`)) return true;
  if (site === 'none' || site === 'same-origin') return false;
  // Stored reports are sandboxed, so browsers treat links between them as cross-site. Following one only sends a file.
  const isClick = headers['sec-fetch-user'] === '?1' && headers['sec-fetch-dest'] === 'document';
  return !(isClick && /^\/files\/[^?]*\.html$/.test(url));
}

function explainListenError(error: NodeJS.ErrnoException, port: number): Error {
  const advice = 'Choose another with --port, or use --port 0 for any free port.';
  if (error.code === 'EADDRINUSE')
    return new PortError(`Port ${port} on ${LOOPBACK} is already in use. ${advice}`);
  if (error.code === 'EACCES')
    return new PortError(`Port ${port} requires administrator privileges. ${advice}`);
  return error;
}
