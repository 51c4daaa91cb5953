import { createServer, type Server } from 'node:net';
import type { Address } from '../../base/address.js';
import { RelayedConnection, type Route } from './relayed-connection.js';

/**
 * Accepts connections in place of a server, passes their data on to the server, and applies the faults of the links
 * between the two. A new connection over a cut link is accepted, but gets no answer until the link is healed.
 */
export class Relay {
  readonly #at: Address;
  readonly #route: Route;
  readonly #connections = new Set<RelayedConnection>();
  #server: Server | undefined;

  /** @param at address at which the relay listens */
  constructor(at: Address, route: Route) {
    this.#at = at;
    this.#route = route;
  }

  /** Accepts connections from now on. Rejects if the port is in use. */
  open(): Promise<void> {
    if (this.#server) return Promise.resolve();
    const server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, (near) => {
      const connection = new RelayedConnection(near, this.#route, () => this.#connections.delete(connection));
      this.#connections.add(connection);
    });
    this.#server = server;
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen({ ...this.#at, backlog: 511, exclusive: true }, resolve);
      // The relay may be shut before it listens.
      server.once('close', resolve);
    });
  }

  /** Refuses new connections from now on, like a machine on which nobody listens. Open connections stay open. */
  shut(): void {
    this.#server?.close();
    this.#server = undefined;
  }

  /** Refuses new connections and closes all open ones. */
  stop(): void {
    this.shut();
    for (const connection of this.#connections) connection.end();
  }
}
