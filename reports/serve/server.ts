import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Catalog } from '../../src/run/catalog.js';
import { StoreIndex } from '../../src/search/store/store-index.js';
import { askedFor, plain, send, sendStoredFile } from './http.js';
import { LiveCampaigns } from './live-campaigns.js';
import { answerTo } from './routes.js';

/** The loopback address: other machines cannot reach it. */
const ADDRESS = '127.0.0.1';

export interface ServeOptions {
  /** Path of the store's folder. */
  readonly store: string;
  /** The same path, shortened for people. */
  readonly storeName: string;
  /** Port to listen on; 0 chooses a free one. */
  readonly port: number;
  readonly catalog: Catalog;
  /** Called with errors inside the server, as opposed to bad requests. */
  readonly onError: (error: unknown) => void;
}

/** A store that is being served. */
export interface ServedStore {
  /** Address of the first page, such as `http://127.0.0.1:4711/`. */
  readonly url: string;
  /** Stops the server and closes all connections. */
  readonly close: () => Promise<void>;
}

/** Thrown when the server cannot listen on the port. */
export class PortError extends Error {
  override readonly name = 'PortError';
}

/**
 * Serves a store to browsers on this machine. It never writes. Requests for another host name are refused, because a page
 * of another site could have its name resolve to this machine (DNS rebinding). So are requests that such a page sends.
 * @throws PortError when the port is taken or not allowed
 */
export async function serveStore({
  store,
  storeName,
  catalog,
  port,
  onError,
}: ServeOptions): Promise<ServedStore> {
  const index = new StoreIndex(store, catalog);
  const live = new LiveCampaigns(index);
  const server = createServer((request, response) => {
    respond(request, response).catch((error: unknown) => {
      onError(error);
      if (response.headersSent) response.destroy();
      else send(response, plain(500, 'Something went wrong here; the terminal says what.'), true);
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => reject(portError(error, port)));
    server.listen(port, ADDRESS, resolve);
  });
  const { port: taken } = server.address() as AddressInfo;
  // Reads a large store now, so that the first page need not wait for it.
  setImmediate(() => index.list());
  const hosts = new Set([`${ADDRESS}:${taken}`, `localhost:${taken}`]);
  if (taken === 80) hosts.add(ADDRESS).add('localhost');
  return {
    url: `http://${ADDRESS}:${taken}/`,
    close: () =>
      new Promise((resolve) => {
        live.close();
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };

  async function respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = '', headers, url = '' } = request;
    const withBody = method !== 'HEAD';
    if (method !== 'GET' && method !== 'HEAD') {
      send(response, plain(405, 'Only GET and HEAD.', { Allow: 'GET, HEAD' }), true);
      return;
    }
    const host = headers.host?.toLowerCase() ?? '';
    if (!hosts.has(host)) {
      send(response, plain(421, `This is ${ADDRESS}:${taken}, asked for by another name.`), withBody);
      return;
    }
    if (isCrossSite(request, `http://${host}`)) {
      const text = 'Requests from other sites are refused. Open this address in the address bar.';
      send(response, plain(403, text), withBody);
      return;
    }
    const asked = askedFor(url);
    if (!asked) {
      send(response, plain(400, 'That is no path.'), withBody);
      return;
    }
    const [first, ...rest] = asked.parts;
    const path = rest.join('/');
    if (first === 'files' && rest.at(-1) !== '' && sendStoredFile(response, store, path, withBody)) return;
    if (first === 'events' && withBody && live.listen(path, response)) return;
    const answer = await answerTo(asked, { index, live, origin: `http://${host}`, storeName });
    send(response, answer, withBody);
  }
}

/** Returns whether a browser sent a request on behalf of a page of another origin. Programs send none of these headers. */
function isCrossSite({ headers, url = '' }: IncomingMessage, ownOrigin: string): boolean {
  const { origin = ownOrigin, referer = `${ownOrigin}/`, 'sec-fetch-site': site = 'none' } = headers;
  if (origin !== ownOrigin || !referer.startsWith(`${ownOrigin}/`)) return true;
  if (site === 'none' || site === 'same-origin') return false;
  // Stored reports run in a sandbox, so browsers call the links between them cross-site. Following one only sends a file.
  const isClick = headers['sec-fetch-user'] === '?1' && headers['sec-fetch-dest'] === 'document';
  return !(isClick && /^\/files\/[^?]*\.html$/.test(url));
}

function portError(error: NodeJS.ErrnoException, port: number): Error {
  if (error.code === 'EADDRINUSE') {
    return new PortError(
      `Port ${port} of ${ADDRESS} is taken. Name another with --port, or 0 for any that is free.`,
    );
  }
  if (error.code === 'EACCES') {
    return new PortError(
      `Port ${port} may only be taken by an administrator. Name one from 1024 on, or 0 for any that is free.`,
    );
  }
  return error;
}
