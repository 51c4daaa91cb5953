// The wire format of replica servers: newline-delimited JSON with messages, pings and pongs.

import type { Socket } from 'node:net';
import type { Body, Message } from '../../api/message.js';
import { LineSplitter } from '../../base/line-splitter.js';

/** Maximum line length in characters. A longer line is a protocol violation. */
const MAX_LINE_LENGTH = 64 * 1024 * 1024;

/** The callbacks of a connection. */
interface LineEvents {
  /** Called with the parsed value of each line. */
  onValue(value: unknown): void;
  /** Called when the peer violates the protocol. The connection is then closed. */
  onViolation(reason: string): void;
  /** Called once, when the connection has closed for any reason. */
  onClose(error: Error | undefined): void;
}

/** A socket that carries newline-delimited JSON. Lines sent in the same tick are batched into one write. */
export class LineConnection {
  readonly #socket: Socket;
  readonly #events: LineEvents;
  #outgoing = '';
  readonly #lines = new LineSplitter((line) => this.#parse(line));
  #error: Error | undefined;
  #closed = false;

  constructor(socket: Socket, events: LineEvents) {
    this.#socket = socket;
    this.#events = events;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => {
      this.#lines.add(chunk);
      if (this.#closed || this.#lines.pendingLength <= MAX_LINE_LENGTH) return;
      this.reject(`a line of more than ${MAX_LINE_LENGTH} characters`);
    });
    socket.on('error', (error) => (this.#error = error));
    // A half-closed connection is useless, because the peer has stopped reading.
    socket.on('end', () => this.close());
    socket.on('close', () => this.#end());
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** Number of characters that are still buffered in this process. */
  get backlog(): number {
    return this.#socket.writableLength + this.#outgoing.length;
  }

  send(line: string): void {
    if (this.#closed) return;
    if (this.#outgoing === '') process.nextTick(() => this.#flush());
    this.#outgoing += line + '\n';
  }

  /** Closes the connection immediately, discarding buffered lines. */
  close(): void {
    this.#socket.destroy();
    this.#end();
  }

  #flush(): void {
    const text = this.#outgoing;
    this.#outgoing = '';
    if (text !== '' && !this.#closed) this.#socket.write(text);
  }

  #end(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#events.onClose(this.#error);
  }

  #parse(line: string): void {
    if (this.#closed) return;
    let value: unknown;
    try {
      value = JSON.parse(line);
    } catch {
      this.reject(`a line that is not JSON: ${JSON.stringify(line.slice(0, 80))}`);
      return;
    }
    this.#events.onValue(value);
  }

  /** Closes the connection because of a protocol violation. */
  reject(reason: string): void {
    this.#events.onViolation(reason);
    this.close();
  }
}

/** Returns whether a socket has connected to itself, which can happen when it dials a free local port. */
export function isSelfConnected(socket: Socket): boolean {
  return socket.localPort === socket.remotePort && socket.localAddress === socket.remoteAddress;
}

/** A liveness probe such as `{"ping":"n2"}`. The transport responds with a `Pong`; the replica sees neither. */
export interface Ping {
  /** The sender's name. */
  readonly ping: string;
}

/** The response to a ping. */
export interface Pong {
  /** The responding node's name. */
  readonly pong: string;
  /** The ID of its process. */
  readonly pid: number;
}

/** Returns whether a parsed line is a ping. */
export function isPing(value: unknown): value is Ping {
  return typeof value === 'object' && value !== null && 'ping' in value;
}

/** Returns whether a parsed line is a pong. */
export function isPong(value: unknown): value is Pong {
  return typeof value === 'object' && value !== null && 'pong' in value;
}

/** Validates a parsed line. Returns the message, or a description of what is wrong. */
export function parseMessage(value: unknown): Message | string {
  if (typeof value !== 'object' || value === null) return 'a line that is not an object';
  const { src, dest, body } = value as { src?: unknown; dest?: unknown; body?: unknown };
  if (typeof src !== 'string' || src === '') return 'a message without "src"';
  if (typeof dest !== 'string' || dest === '') return 'a message without "dest"';
  if (typeof body !== 'object' || body === null) return 'a message without "body"';
  if (typeof (body as Body).type !== 'string') return 'a message whose body has no "type"';
  return value as Message;
}
