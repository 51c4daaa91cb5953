// A UDP proxy for all routes of a cluster, which applies the faults of a link to each datagram.
//
// Gossip protocols identify a peer by the source address of its datagrams, and reply to it. So if a node sends from one of
// its declared ports, the datagram arrives from the address at which the receiver reaches that port. That source also
// tells who the sender is, even if it uses an address that it learned from another node. Any other socket gets a mapping
// as in a NAT, through which the replies return.

import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { once } from 'node:events';
import type { Address } from '../../../base/address.js';
import { whenAllSettled } from '../../../base/timeout.js';
import type { LinkCondition } from './link.js';
import type { AddressBook } from './address-book.js';

/** A client may use a new socket for every request, so the least recently used mappings are closed beyond this number. */
const MAX_MAPPINGS = 512;
/** Room for the burst that a clogged link releases. The kernel may grant less. */
const RECEIVE_BUFFER_BYTES = 1024 * 1024;

/** The port of a node, as one viewer addresses it. */
interface Route {
  readonly viewer: string;
  readonly node: string;
  readonly port: string;
}

const keyOf = ({ viewer, node, port }: Route): string => JSON.stringify([viewer, node, port]);

/** The UDP sockets at all proxied addresses. They stay open while a node is down, and its datagrams are lost. */
export class DatagramRelays {
  readonly #book: AddressBook;
  readonly #linkOf: (from: string, to: string) => LinkCondition;
  /** The nodes' own ports, by number. */
  readonly #declared = new Map<number, Route>();
  readonly #relays = new Map<string, Socket>();
  /** The sockets that represent undeclared ones, by route and source port, from least to most recently used. */
  readonly #mappings = new Map<string, Socket>();
  readonly #open = new Set<Socket>();

  constructor(book: AddressBook, linkOf: (from: string, to: string) => LinkCondition) {
    this.#book = book;
    this.#linkOf = linkOf;
  }

  /** Binds the sockets. Rejects if a port is in use. */
  async open(): Promise<void> {
    const bound: Promise<unknown>[] = [];
    for (const [viewer, nodes] of this.#book) {
      for (const [node, addresses] of nodes) {
        for (const [port, address] of Object.entries(addresses)) {
          const route = { viewer, node, port };
          if (viewer === node) {
            this.#declared.set(address.port, route);
            continue;
          }
          const relay = this.#bind(address, (datagram, source) => this.#forward(route, datagram, source));
          this.#relays.set(keyOf(route), relay);
          bound.push(once(relay, 'listening'));
        }
      }
    }
    await whenAllSettled(bound);
  }

  stop(): void {
    for (const socket of this.#open) this.#close(socket);
  }

  #forward(route: Route, datagram: Buffer, source: RemoteInfo): void {
    const { viewer, node, port } = route;
    const target = this.#book.get(node)?.get(node)?.[port] as Address;
    const declared = this.#declared.get(source.port);
    const sender = declared?.node ?? viewer;
    const apparent = declared && this.#relays.get(keyOf({ ...declared, viewer: node }));
    this.#send(
      this.#linkOf(sender, node),
      apparent ?? this.#mapping(route, sender, source),
      datagram,
      target,
    );
  }

  /** Returns the socket that represents a source on a route. */
  #mapping(route: Route, sender: string, { address: host, port }: RemoteInfo): Socket {
    const key = `${keyOf(route)} ${port}`;
    const relay = this.#relays.get(keyOf(route)) as Socket;
    const backward = this.#linkOf(route.node, sender);
    const socket =
      this.#mappings.get(key) ??
      this.#bind({ host: '127.0.0.1', port: 0 }, (reply) =>
        this.#send(backward, relay, reply, { host, port }),
      );
    this.#mappings.delete(key);
    this.#mappings.set(key, socket);
    for (const [oldKey, old] of this.#mappings) {
      if (this.#mappings.size <= MAX_MAPPINGS) break;
      this.#mappings.delete(oldKey);
      this.#close(old);
    }
    return socket;
  }

  #send(link: LinkCondition, socket: Socket, datagram: Buffer, { host, port }: Address): void {
    link.carryDatagram(() => {
      if (this.#open.has(socket)) socket.send(datagram, port, host);
    });
  }

  #bind({ host, port }: Address, onDatagram: (datagram: Buffer, source: RemoteInfo) => void): Socket {
    const socket = createSocket({ type: 'udp4', recvBufferSize: RECEIVE_BUFFER_BYTES }, onDatagram);
    // A datagram that cannot be sent is lost, as UDP allows.
    socket.on('error', () => {});
    this.#open.add(socket);
    return socket.bind({ address: host, port, exclusive: true });
  }

  #close(socket: Socket): void {
    this.#open.delete(socket);
    socket.close();
  }
}
