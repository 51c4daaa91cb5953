import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { json } from 'node:stream/consumers';
import { type NodeAddress, Refused } from 'splitbrain';
import { OPEN_WITHIN_MS } from './connection.js';

/** Address at which a node serves clients. */
export type Place = Pick<NodeAddress, 'host' | 'port'>;

/** A request over HTTP. */
export interface Question {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  readonly path: string;
  /** Content, which is sent as JSON. */
  readonly body?: object;
  /** User name and password, with a colon between them. */
  readonly auth?: string;
  readonly signal: AbortSignal;
}

async function dial({ host, port }: Place): Promise<Socket> {
  const socket = connect({ host, port });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(OPEN_WITHIN_MS) });
    return socket;
  } catch (error) {
    socket.destroy();
    throw new Refused('No connection', { cause: error });
  }
}

/**
 * Asks a node over HTTP, and returns the status and the content of its answer, which is JSON. Each request has a connection of its own, so
 * that it is certain whether anything was sent.
 * @throws Refused if nothing was sent
 */
export async function ask(
  place: Place,
  { body, ...question }: Question,
): Promise<{ readonly status: number; readonly answer: unknown }> {
  // Each command loads all targets, and few of them need this module.
  const { request } = await import('node:http');
  const socket = await dial(place);
  const type = 'application/json';
  const headers = { accept: type, ...(body && { 'content-type': type }) };
  const outgoing = request({ ...question, headers, createConnection: () => socket });
  outgoing.end(body && JSON.stringify(body));
  const [incoming] = (await once(outgoing, 'response')) as [IncomingMessage];
  // A connection that breaks from now on is noticed by whoever reads the answer.
  outgoing.on('error', () => {});
  return { status: incoming.statusCode as number, answer: await json(incoming) };
}
