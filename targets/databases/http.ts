import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { json } from 'node:stream/consumers';
import { Refused } from 'splitbrain';
import { type Address, CONNECT_TIMEOUT_MS } from './connection.js';

/** An HTTP request. */
export interface HttpRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  readonly path: string;
  /** Request body, sent as JSON. */
  readonly body?: unknown;
  /** Credentials for basic authentication, as `user:password`. */
  readonly auth?: string;
  readonly signal: AbortSignal;
}

/** An HTTP response with its parsed JSON body. */
export interface HttpResponse {
  readonly status: number;
  readonly body: unknown;
}

async function openSocket({ host, port }: Address): Promise<Socket> {
  const socket = connect({ host, port });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS) });
    return socket;
  } catch (error) {
    socket.destroy();
    throw new Refused('No connection', { cause: error });
  }
}

/**
 * Sends an HTTP request. Each request uses a new connection, so that it is clear whether anything was sent.
 * @throws Refused if nothing was sent
 */
export async function sendHttp(address: Address, { body, ...options }: HttpRequest): Promise<HttpResponse> {
  // Imported lazily: every command loads all targets, and few of them need it.
  const { request } = await import('node:http');
  const socket = await openSocket(address);
  const type = 'application/json';
  const headers = { accept: type, ...(body !== undefined && { 'content-type': type }) };
  const outgoing = request({ ...options, headers, createConnection: () => socket });
  outgoing.end(JSON.stringify(body));
  const [incoming] = (await once(outgoing, 'response')) as [IncomingMessage];
  // From here on, reading the body reports a broken connection.
  outgoing.on('error', () => {});
  return { status: incoming.statusCode as number, body: await json(incoming) };
}

/** Sends an HTTP request to one of our own adapters and returns the body. Throws the body if the status is not 200. */
export async function callAdapter<Body>(address: Address, request: HttpRequest): Promise<Body> {
  const { status, body } = await sendHttp(address, request);
  if (status !== 200) throw new Error(String(body));
  return body as Body;
}

/** Returns the URL path of a key. */
export const pathOf = (key: string): string => `/${encodeURIComponent(key)}`;
