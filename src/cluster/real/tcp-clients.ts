// Clients of replica servers, which exchange newline-delimited JSON over TCP.

import { connect, type Socket } from 'node:net';
import type { RequestResult } from '../../api/cluster.js';
import type { Body } from '../../api/message.js';
import type { Address } from '../../base/address.js';
import { isSelfConnected, LineConnection, parseMessage } from '../replica/connection.js';
import { PendingRequests } from './pending-requests.js';

/** A connection attempt is restarted after this long, because a partition may have healed in the meantime. */
const CONNECT_TIMEOUT_MS = 1_000;

/**
 * One client's connection to one node. Requests are sent only once it is established, so a request that fails earlier
 * definitely had no effect.
 */
class ClientConnection {
  readonly #address: Address;
  /** The line of each pending request. */
  readonly #pending = new PendingRequests<RequestResult, string>();
  #connection!: LineConnection;
  #connectTimer: NodeJS.Timeout | undefined;
  #isConnected = false;
  isClosed = false;

  constructor(address: Address) {
    this.#address = address;
    this.#dial();
  }

  request(id: number, line: string, timeoutMs: number, done: (result: RequestResult) => void): void {
    const timer = setTimeout(() => this.#pending.settle(id, { kind: 'timeout' }), timeoutMs);
    this.#pending.add(id, line, (result) => {
      clearTimeout(timer);
      done(result);
    });
    if (this.#isConnected) this.#connection.send(line);
  }

  /** Closes the connection and fails its pending requests. */
  close(kind: 'refused' | 'reset'): void {
    if (this.isClosed) return;
    this.isClosed = true;
    clearTimeout(this.#connectTimer);
    this.#connection.close();
    this.#pending.settleAll({ kind });
  }

  #dial(): void {
    const socket = connect(this.#address.port, this.#address.host);
    const connection = new LineConnection(socket, {
      onValue: (value) => this.#receive(value),
      onViolation: () => {},
      onClose: (error) => this.#onClose(error),
    });
    this.#connection = connection;
    socket.once('connect', () => this.#onConnect(socket));
    this.#connectTimer = setTimeout(() => connection.close(), CONNECT_TIMEOUT_MS);
  }

  #onConnect(socket: Socket): void {
    clearTimeout(this.#connectTimer);
    if (isSelfConnected(socket)) return this.close('refused');
    this.#isConnected = true;
    for (const line of this.#pending.requests) this.#connection.send(line);
  }

  #onClose(error: Error | undefined): void {
    if (this.isClosed) return;
    clearTimeout(this.#connectTimer);
    // The attempt timed out. Nothing has been sent yet, so it is safe to retry.
    if (!this.#isConnected && !error && this.#pending.size > 0) this.#dial();
    else this.close(this.#isConnected ? 'reset' : 'refused');
  }

  #receive(value: unknown): void {
    const message = parseMessage(value);
    if (typeof message === 'string') return this.#connection.reject(message);
    const { body } = message;
    if (typeof body.in_reply_to === 'number') this.#pending.settle(body.in_reply_to, { kind: 'reply', body });
  }
}

/** The clients of a cluster of replica servers. Each client has one connection to each node that it uses. */
export class TcpClients {
  readonly #addressOf: (node: string) => Address;
  readonly #connections = new Map<string, ClientConnection>();
  #messageId = 0;
  #isClosed = false;

  /** @param addressOf returns a node's current address, or throws if the node is unknown */
  constructor(addressOf: (node: string) => Address) {
    this.#addressOf = addressOf;
  }

  /** Implements `Cluster.request`. */
  request(
    client: string,
    node: string,
    body: Body,
    timeoutMs: number,
    done: (result: RequestResult) => void,
  ): void {
    if (this.#isClosed) throw new Error('The cluster has been stopped.');
    const id = ++this.#messageId;
    const line = JSON.stringify({ src: client, dest: node, body: { ...body, msg_id: id } });
    const key = `${client} ${node}`;
    let connection = this.#connections.get(key);
    if (!connection || connection.isClosed) {
      connection = new ClientConnection(this.#addressOf(node));
      this.#connections.set(key, connection);
    }
    connection.request(id, line, timeoutMs, done);
  }

  /** Closes all connections. Pending requests fail with `reset`. */
  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections.values()) connection.close('reset');
    this.#connections.clear();
  }
}
