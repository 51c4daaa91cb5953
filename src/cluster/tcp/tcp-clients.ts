import type { RequestResult } from '../../api/cluster.js';
import type { Body } from '../../api/message.js';
import type { Address } from '../../base/address.js';
import { ClientConnection } from './client-connection.js';

/** The clients of a cluster that is reached over TCP. Each client has one connection to each node that it calls. */
export class TcpClients {
  readonly #addressOf: (node: string) => Address;
  readonly #connections = new Map<string, ClientConnection>();
  #messageId = 0;
  #closed = false;

  /** @param addressOf returns the present address of a node; throws if there is no such node */
  constructor(addressOf: (node: string) => Address) {
    this.#addressOf = addressOf;
  }

  /** Does what `Cluster.request` describes. */
  request(
    client: string,
    node: string,
    body: Body,
    timeoutMs: number,
    done: (result: RequestResult) => void,
  ): void {
    if (this.#closed) throw new Error('The cluster has been stopped, and accepts no further requests.');
    const id = ++this.#messageId;
    const line = JSON.stringify({ src: client, dest: node, body: { ...body, msg_id: id } });
    const name = `${client} ${node}`;
    let connection = this.#connections.get(name);
    if (!connection || connection.closed) {
      connection = new ClientConnection(this.#addressOf(node));
      this.#connections.set(name, connection);
    }
    connection.request(id, line, timeoutMs, done);
  }

  /** Closes all connections. Pending requests end with `reset`. */
  close(): void {
    this.#closed = true;
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }
}
