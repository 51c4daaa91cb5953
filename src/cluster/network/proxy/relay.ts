// A TCP proxy for one route, which applies the faults of the links in both directions.

import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Address } from '../../../base/address.js';
import { type LinkCondition, Transmission } from './link.js';

/** With more bytes than this in flight, the source is paused, as if its TCP window were full. */
const MAX_IN_FLIGHT = 1024 * 1024;

/** Data, a FIN or an RST. */
type Segment = Buffer | 'end' | 'reset';

/** One direction of a proxied connection. It delivers every byte in order, after the link's latency. */
class Pipe {
  readonly #source: Socket;
  readonly #sink: Socket;
  readonly #link: LinkCondition;
  readonly #transmission: Transmission;
  #queue: { readonly segment: Segment; readonly dueMs: number }[] = [];
  #bytesInFlight = 0;
  #lastDueMs = 0;
  #isStopped = false;

  constructor(source: Socket, sink: Socket, link: LinkCondition) {
    this.#source = source;
    this.#sink = sink;
    this.#link = link;
    this.#transmission = new Transmission([link], {
      onArrival: () => this.#deliverDue(),
      onLoss: () => void (this.#bytesInFlight > 0 && link.traffic.dropped++),
      onGiveUp: () => this.#giveUp(),
    });
    source.on('data', (chunk: Buffer) => this.#send(chunk));
    source.on('end', () => this.#send('end'));
    source.on('close', () => {
      // There is nothing to reset if both sides have closed gracefully.
      if (!source.readableEnded || !sink.readableEnded) this.#send('reset');
    });
    sink.on('drain', () => this.#resumeSource());
  }

  /** Discards the data in flight. */
  stop(): void {
    this.#isStopped = true;
    this.#transmission.stop();
  }

  #send(segment: Segment): void {
    if (this.#isStopped) return;
    if (typeof segment !== 'string') {
      this.#link.countSent();
      // Data behind a stalled segment gets no attempt of its own.
      if (this.#queue.length > 0 && this.#link.isPartitioned) this.#link.traffic.dropped++;
    }
    if (this.#queue.length === 0 && this.#link.isTransparent) {
      this.#deliver(segment);
    } else {
      this.#lastDueMs = Math.max(this.#lastDueMs, performance.now() + this.#link.drawDelayMs());
      this.#queue.push({ segment, dueMs: this.#lastDueMs });
      if (typeof segment !== 'string') this.#bytesInFlight += segment.length;
      this.#transmitNext();
    }
    if (this.#bytesInFlight > MAX_IN_FLIGHT || this.#sink.writableNeedDrain) this.#source.pause();
  }

  #transmitNext(): void {
    const next = this.#queue[0];
    if (next) this.#transmission.send(Math.max(0, next.dueMs - performance.now()));
  }

  #deliverDue(): void {
    // A timer may fire a fraction of a millisecond early.
    const now = performance.now() + 1;
    const due = this.#queue.filter(({ dueMs }) => dueMs <= now);
    for (const { segment } of this.#queue.splice(0, due.length)) {
      if (typeof segment !== 'string') this.#bytesInFlight -= segment.length;
      this.#deliver(segment);
    }
    this.#resumeSource();
    this.#transmitNext();
  }

  #deliver(segment: Segment): void {
    if (this.#sink.destroyed) return;
    if (segment === 'end') this.#sink.end();
    else if (segment === 'reset') this.#sink.resetAndDestroy();
    else this.#sink.write(segment);
  }

  #resumeSource(): void {
    if (this.#bytesInFlight <= MAX_IN_FLIGHT && !this.#sink.writableNeedDrain) this.#source.resume();
  }

  /** Resets the sender and discards its data. Its `close` event queues a reset for when the receiver is reachable. */
  #giveUp(): void {
    if (this.#source.destroyed) return;
    this.#queue = [];
    this.#bytesInFlight = 0;
    this.#source.resetAndDestroy();
  }
}

/** The server behind a relay, and the links to and from it. */
interface Route {
  readonly target: Address;
  readonly forward: LinkCondition;
  readonly backward: LinkCondition;
}

/** A proxied connection. */
interface Connection {
  /** Resets both sockets and returns true, if the connection is established. */
  reset(): boolean;
  destroy(): void;
}

/**
 * Proxies an accepted connection, dialing the target once a handshake could cross both links.
 * @param onClose called when both sockets have closed
 */
function proxy(client: Socket, { target, forward, backward }: Route, onClose: () => void): Connection {
  let upstream: Socket | undefined;
  let pipes: readonly Pipe[] = [];
  const dial = (): void => {
    const socket = (upstream = connect({ ...target, allowHalfOpen: true, noDelay: true }));
    socket.on('error', () => {});
    socket.once('close', () => {
      // The target refused the connection, but the client's was already accepted and can only be reset.
      if (pipes.length === 0) client.resetAndDestroy();
      if (client.destroyed) onClose();
    });
    socket.once('connect', () => {
      pipes = [new Pipe(client, socket, forward), new Pipe(socket, client, backward)];
      client.resume();
    });
  };
  const handshake = new Transmission([forward, backward], {
    onArrival: dial,
    onLoss: ({ traffic }) => void traffic.dropped++,
    onGiveUp: () => client.resetAndDestroy(),
  });
  client.on('error', () => {});
  client.once('close', () => {
    handshake.stop();
    if (!upstream || upstream.destroyed) onClose();
  });
  forward.countSent();
  backward.countSent();
  if (forward.isTransparent && backward.isTransparent) dial();
  else handshake.send(forward.drawDelayMs() + backward.drawDelayMs());
  return {
    reset() {
      const sockets = [client, upstream as Socket];
      // A socket cannot be reset while it is shutting down.
      if (pipes.length === 0 || sockets.some(({ writable }) => !writable)) return false;
      for (const pipe of pipes) pipe.stop();
      for (const socket of sockets) socket.resetAndDestroy();
      return true;
    },
    destroy() {
      handshake.stop();
      for (const pipe of pipes) pipe.stop();
      client.destroy();
      upstream?.destroy();
    },
  };
}

/** Listens on behalf of a server. A connection across a partitioned link is accepted but receives no data. */
export class Relay {
  readonly #address: Address;
  readonly #route: Route;
  readonly #connections = new Set<Connection>();
  #server: Server | undefined;

  constructor(address: Address, route: Route) {
    this.#address = address;
    this.#route = route;
  }

  /** Starts accepting connections. Rejects if the port is in use. */
  open(): Promise<void> {
    if (this.#server) return Promise.resolve();
    const server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, (client) => {
      const connection = proxy(client, this.#route, () => this.#connections.delete(connection));
      this.#connections.add(connection);
    });
    this.#server = server;
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen({ ...this.#address, backlog: 511, exclusive: true }, resolve);
      // The relay may be closed before it is listening.
      server.once('close', resolve);
    });
  }

  /** Resets all established connections, if this is one of the route's links. */
  reset(link: LinkCondition): void {
    if (link !== this.#route.forward && link !== this.#route.backward) return;
    for (const connection of this.#connections) if (connection.reset()) link.traffic.resets++;
  }

  /** Refuses new connections, like a machine whose server is down. Open connections are unaffected. */
  close(): void {
    this.#server?.close();
    this.#server = undefined;
  }

  /** Refuses new connections and destroys the open ones. */
  stop(): void {
    this.close();
    for (const connection of this.#connections) connection.destroy();
  }
}
