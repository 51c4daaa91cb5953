import { connect } from 'node:net';
import type { Address } from '../../base/address.js';
import type { Ping } from './control-line.js';
import { LineConnection } from './line-connection.js';

/** Timeouts and intervals of a link, in milliseconds. */
export interface LinkTimes {
  /** Maximum time from the attempt to connect until the first line from the other side. */
  readonly connectTimeoutMs: number;
  /** Pause before the next attempt after one that failed. */
  readonly redialMs: number;
  /** Time between two pings. */
  readonly pingMs: number;
  /** Maximum time without a line from the other side; after it the connection is closed. */
  readonly silenceMs: number;
}

/**
 * Default times of a link. They are short, so that traffic flows again within a second after a partition has healed.
 * TCP alone would wait many seconds, until its next retransmission.
 */
export const defaultLinkTimes: LinkTimes = {
  connectTimeoutMs: 600,
  redialMs: 100,
  pingMs: 500,
  silenceMs: 1_500,
};

/** Options of a link to another node. */
export interface PeerLinkOptions {
  /** Name of this node, and of the other one. */
  readonly from: string;
  readonly to: string;
  readonly address: Address;
  readonly log: (text: string) => void;
  readonly times?: LinkTimes;
}

/** Maximum number of unsent characters; beyond it messages are dropped. */
const MAX_BACKLOG = 8 * 1024 * 1024;

/**
 * The connection from this node to another. It is opened when there is a message to send, and kept open from then on. A
 * message is sent at most once. It is dropped if there is no connection, or if too much is still unsent. Answers come
 * over the other node's own link.
 */
export class PeerLink {
  readonly #name: string;
  readonly #address: Address;
  readonly #ping: string;
  readonly #log: (text: string) => void;
  readonly #times: LinkTimes;
  #connection: LineConnection | undefined;
  #connected = false;
  #timer: NodeJS.Timeout | undefined;
  #dialledAt = 0;
  /** True if the other side has sent anything on this connection. */
  #heard = false;
  #heardAt = 0;
  #checkedAt = 0;
  #dropping = false;
  /** The state that was logged last, so that repeated attempts to connect do not fill the log. */
  #state: 'unused' | 'up' | 'down' = 'unused';
  #closed = false;

  constructor({ from, to, address, log, times = defaultLinkTimes }: PeerLinkOptions) {
    this.#name = to;
    this.#address = address;
    this.#ping = JSON.stringify({ ping: from } satisfies Ping);
    this.#log = log;
    this.#times = times;
  }

  /** Sends a line if possible. Lines that are sent during the first attempt to connect wait for it. */
  send(line: string): void {
    if (this.#closed) return;
    if (!this.#connection) {
      if (this.#timer) return;
      this.#dial();
    }
    const connection = this.#connection;
    if (!connection) return;
    if (connection.backlog > MAX_BACKLOG) {
      if (!this.#dropping) this.#log(`link to ${this.#name} is clogged: messages are dropped`);
      this.#dropping = true;
      return;
    }
    this.#dropping = false;
    connection.send(line);
  }

  /** Connects at once if the link is down. Called when a message from the other node shows that it can be reached. */
  wake(): void {
    if (this.#connected || this.#closed || this.#state === 'unused') return;
    if (this.#connection) {
      // An attempt to connect that began while the network was cut waits for TCP's retransmission.
      if (performance.now() - this.#dialledAt < this.#times.redialMs) return;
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
    this.#dialledAt = performance.now();
    const connection = new LineConnection(socket, {
      onValue: () => this.#hear(),
      onGarbage: (reason) => this.#log(`link to ${this.#name}: it sent ${reason}`),
      onClose: (error) => this.#lost(connection, error),
    });
    this.#connection = connection;
    socket.once('connect', () => {
      // A connection to a free port of this machine can connect to itself.
      if (socket.localPort === socket.remotePort && socket.localAddress === socket.remoteAddress) {
        connection.close();
      } else this.#up();
    });
    this.#timer = setTimeout(() => connection.close(), this.#times.connectTimeoutMs);
  }

  #up(): void {
    this.#connected = true;
    this.#heard = false;
    this.#connection?.send(this.#ping);
  }

  #hear(): void {
    this.#heardAt = performance.now();
    if (this.#heard) return;
    this.#heard = true;
    this.#checkedAt = this.#heardAt;
    this.#check();
    if (this.#state === 'up') return;
    this.#log(`link to ${this.#name} is up`);
    this.#state = 'up';
  }

  /** Pings regularly, and closes the connection if the other side has been silent for too long. */
  #check(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      const now = performance.now();
      // This process itself stood still, so it has not yet read the lines that the other side sent meanwhile.
      if (now - this.#checkedAt > 2 * this.#times.pingMs) this.#heardAt = now;
      this.#checkedAt = now;
      if (now - this.#heardAt > this.#times.silenceMs) {
        this.#connection?.close();
        return;
      }
      this.#connection?.send(this.#ping);
      this.#check();
    }, this.#times.pingMs);
  }

  #lost(connection: LineConnection, error: Error | undefined): void {
    if (connection !== this.#connection) return;
    const reason = this.#connected ? 'it fell silent or was closed' : 'no answer';
    this.#connection = undefined;
    this.#connected = false;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#closed) return;
    if (this.#state !== 'down') {
      const { code = reason } = (error ?? {}) as NodeJS.ErrnoException;
      this.#log(`link to ${this.#name} is down: ${code}`);
    }
    this.#state = 'down';
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#dial();
    }, this.#times.redialMs);
  }
}
