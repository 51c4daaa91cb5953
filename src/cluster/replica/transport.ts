// The network of a replica server: outgoing links to peers, and incoming connections from peers and clients.

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { type Body, ErrorCode, type Message } from '../../api/message.js';
import { type Address, formatAddress } from '../../base/address.js';
import { isPing, isSelfConnected, LineConnection, parseMessage, type Ping, type Pong } from './connection.js';

/** The timeouts and intervals of a link. */
export interface LinkTimes {
  /** How long after dialing the first line must arrive. */
  readonly connectTimeoutMs: number;
  /** The delay before redialing. */
  readonly redialMs: number;
  /** The interval between pings. */
  readonly pingMs: number;
  /** How long the peer may be silent before the connection is closed. */
  readonly silenceMs: number;
}

/**
 * These are short so that traffic resumes within a second after a partition heals. TCP's retransmission backoff alone
 * would take many seconds.
 */
const defaultLinkTimes: LinkTimes = {
  connectTimeoutMs: 600,
  redialMs: 100,
  pingMs: 500,
  silenceMs: 1_500,
};

/** Messages are dropped while more than this many characters are buffered. */
const MAX_BACKLOG = 8 * 1024 * 1024;

/**
 * The outgoing connection to a peer, which is dialed on first use and redialed whenever it breaks. Delivery is at
 * most once: a message is dropped if the link is down or backed up. Responses arrive over the peer's own link.
 */
class PeerLink {
  readonly #peer: string;
  readonly #address: Address;
  readonly #ping: string;
  readonly #log: (text: string) => void;
  readonly #times: LinkTimes;
  #connection: LineConnection | undefined;
  #connected = false;
  #timer: NodeJS.Timeout | undefined;
  #dialedAt = 0;
  /** Whether the peer has sent anything on this connection. */
  #hasReceived = false;
  #receivedAt = 0;
  #checkedAt = 0;
  #dropping = false;
  /** The last logged state, so that redialing does not flood the log. */
  #state: 'unused' | 'up' | 'down' = 'unused';
  #closed = false;

  constructor({ id, log, times = defaultLinkTimes }: TransportOptions, to: string, address: Address) {
    this.#peer = to;
    this.#address = address;
    this.#ping = JSON.stringify({ ping: id } satisfies Ping);
    this.#log = log;
    this.#times = times;
  }

  /** Sends a line if possible. Lines are buffered while the link is dialing. */
  send(line: string): void {
    if (this.#closed) return;
    if (!this.#connection) {
      if (this.#timer) return;
      this.#dial();
    }
    const connection = this.#connection;
    if (!connection) return;
    if (connection.backlog > MAX_BACKLOG) {
      if (!this.#dropping) this.#log(`link to ${this.#peer} is backed up: dropping messages`);
      this.#dropping = true;
      return;
    }
    this.#dropping = false;
    connection.send(line);
  }

  /** Redials immediately if the link is down. Called when a message from the peer suggests that it is reachable. */
  wake(): void {
    if (this.#connected || this.#closed || this.#state === 'unused') return;
    if (this.#connection) {
      // An attempt that started during a partition is stuck in SYN retransmission.
      if (performance.now() - this.#dialedAt < this.#times.redialMs) return;
      this.#connection.close();
    }
    clearTimeout(this.#timer);
    this.#dial();
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
    this.#connection?.close();
  }

  #dial(): void {
    const socket = connect(this.#address.port, this.#address.host);
    this.#dialedAt = performance.now();
    const connection = new LineConnection(socket, {
      onValue: () => this.#onReceive(),
      onViolation: (reason) => this.#log(`link to ${this.#peer}: it sent ${reason}`),
      onClose: (error) => this.#onClose(connection, error),
    });
    this.#connection = connection;
    socket.once('connect', () => (isSelfConnected(socket) ? connection.close() : this.#onConnect()));
    this.#timer = setTimeout(() => connection.close(), this.#times.connectTimeoutMs);
  }

  #onConnect(): void {
    this.#connected = true;
    this.#hasReceived = false;
    this.#connection?.send(this.#ping);
  }

  #onReceive(): void {
    this.#receivedAt = performance.now();
    if (this.#hasReceived) return;
    this.#hasReceived = true;
    this.#checkedAt = this.#receivedAt;
    this.#schedulePing();
    if (this.#state === 'up') return;
    this.#log(`link to ${this.#peer} is up`);
    this.#state = 'up';
  }

  /** Pings periodically, and closes the connection if the peer has been silent for too long. */
  #schedulePing(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      const now = performance.now();
      // This process stalled, so it has not yet read what the peer sent in the meantime.
      if (now - this.#checkedAt > 2 * this.#times.pingMs) this.#receivedAt = now;
      this.#checkedAt = now;
      if (now - this.#receivedAt > this.#times.silenceMs) {
        this.#connection?.close();
        return;
      }
      this.#connection?.send(this.#ping);
      this.#schedulePing();
    }, this.#times.pingMs);
  }

  #onClose(connection: LineConnection, error: Error | undefined): void {
    if (connection !== this.#connection) return;
    const reason = this.#connected ? 'timed out or closed' : 'no response';
    this.#connection = undefined;
    this.#connected = false;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#closed) return;
    if (this.#state !== 'down') {
      const { code = reason } = (error ?? {}) as NodeJS.ErrnoException;
      this.#log(`link to ${this.#peer} is down: ${code}`);
    }
    this.#state = 'down';
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#dial();
    }, this.#times.redialMs);
  }
}

/** Options for a `Transport`. */
interface TransportOptions {
  readonly id: string;
  readonly nodes: ReadonlyMap<string, Address>;
  readonly listen: Address;
  readonly log: (text: string) => void;
  readonly receive: (from: string, body: Body) => void;
  readonly times?: LinkTimes | undefined;
}

/** A client is disconnected if more than this many characters of responses are buffered for it. */
const MAX_CLIENT_BACKLOG = 64 * 1024 * 1024;

/** An incoming connection from a peer is closed after this multiple of `silenceMs` without traffic. */
const IDLE_SILENCES = 4;

/**
 * Sends and receives messages over TCP. Messages to a peer use this node's link to it, and responses to a client use
 * the connection of its latest request.
 */
export class Transport {
  readonly #options: TransportOptions;
  readonly #links = new Map<string, PeerLink>();
  readonly #clients = new Map<string, LineConnection>();
  readonly #incoming = new Set<LineConnection>();
  readonly #server: Server;
  #closed = false;

  constructor(options: TransportOptions) {
    this.#options = options;
    for (const [peer, address] of options.nodes) {
      if (peer !== options.id) this.#links.set(peer, new PeerLink(options, peer, address));
    }
    this.#server = createServer((socket) => this.#accept(socket));
  }

  /** Starts listening, and resolves with the bound address. */
  async listen(): Promise<Address> {
    const { host, port } = this.#options.listen;
    await once(this.#server.listen({ host, port, backlog: 511 }), 'listening');
    return { host, port: (this.#server.address() as AddressInfo).port };
  }

  /**
   * Sends a message if there is a connection. A message to this node itself is delivered in a later event loop
   * iteration.
   */
  send(to: string, body: Body): void {
    const { id } = this.#options;
    if (to === id) {
      setImmediate(() => {
        if (!this.#closed) this.#options.receive(id, body);
      });
      return;
    }
    const link = this.#links.get(to);
    const line = JSON.stringify({ src: id, dest: to, body } satisfies Message);
    if (link) {
      link.send(line);
      return;
    }
    const client = this.#clients.get(to);
    if (!client) return;
    client.send(line);
    if (client.backlog > MAX_CLIENT_BACKLOG) {
      this.#options.log(`client ${to} is not reading its responses: disconnected`);
      client.close();
    }
  }

  /** Closes every connection and stops listening. */
  close(): void {
    this.#closed = true;
    this.#server.close();
    for (const link of this.#links.values()) link.close();
    for (const connection of this.#incoming) connection.close();
  }

  #accept(socket: Socket): void {
    const from = formatAddress({ host: socket.remoteAddress ?? '?', port: socket.remotePort ?? 0 });
    const clientNames = new Set<string>();
    const connection = new LineConnection(socket, {
      onValue: (value) => {
        if (isPing(value)) this.#respondToPing(value, socket, connection);
        else this.#read(value, connection, clientNames);
      },
      onViolation: (reason) => this.#options.log(`connection from ${from} closed: it sent ${reason}`),
      onClose: () => {
        this.#incoming.delete(connection);
        for (const name of clientNames) {
          if (this.#clients.get(name) === connection) this.#clients.delete(name);
        }
      },
    });
    this.#incoming.add(connection);
  }

  #respondToPing({ ping }: Ping, socket: Socket, connection: LineConnection): void {
    // Peers ping periodically. If the pings stop without a close, the peer's machine or the network has failed.
    if (socket.timeout === undefined || socket.timeout === 0) {
      const { silenceMs } = this.#options.times ?? defaultLinkTimes;
      socket.setTimeout(silenceMs * IDLE_SILENCES, () => connection.close());
    }
    connection.send(JSON.stringify({ pong: this.#options.id, pid: process.pid } satisfies Pong));
    this.#links.get(ping)?.wake();
  }

  #read(value: unknown, connection: LineConnection, clientNames: Set<string>): void {
    const message = parseMessage(value);
    if (typeof message === 'string') {
      connection.reject(message);
      return;
    }
    const { src, dest, body } = message;
    const { id } = this.#options;
    const link = this.#links.get(src);
    // Wake the link first, so that the replica's response has a connection.
    if (link) link.wake();
    else if (src !== id && this.#clients.get(src) !== connection) {
      clientNames.add(src);
      this.#clients.set(src, connection);
    }
    if (dest === id) {
      this.#options.receive(src, body);
      return;
    }
    this.#options.log(`received a misrouted message from ${src} to ${dest}`);
    if (body.msg_id === undefined) return;
    const text = `This is ${id}, not ${dest}.`;
    this.send(src, { type: 'error', code: ErrorCode.nodeNotFound, text, in_reply_to: body.msg_id });
  }
}
