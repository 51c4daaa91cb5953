import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { CLIENTS, type Link } from '../../api/cluster.js';
import type { Address } from '../../base/address.js';
import { type ClaimedPorts, claimPorts } from './claim-ports.js';
import { type LinkChange, LinkCondition } from './link-condition.js';
import { Relay } from './relay.js';

const LOOPBACK = '127.0.0.1';

/** Milliseconds between two checks whether a server listens. */
const POLL_MS = 10;

/** Addresses of a node's ports, by the port's name. */
export type Addresses = Readonly<Record<string, Address>>;

interface Place {
  readonly own: Addresses;
  readonly relays: readonly { readonly relay: Relay; readonly port: string }[];
  /** Aborted when the node goes down. */
  up: AbortController | undefined;
}

/**
 * A network between servers on one machine, with faults that need no administrator's rights. Each node, and the clients
 * as a group, reach every other node at separate addresses. A relay listens at each address and applies the faults of
 * its link.
 */
export class RelayNetwork {
  readonly #regions: ReadonlyMap<string, Place>;
  /** Addresses by viewer, a node or `CLIENTS`, then by node. */
  readonly views: ReadonlyMap<string, ReadonlyMap<string, Addresses>>;
  readonly #links: ReadonlyMap<string, ReadonlyMap<string, LinkCondition>>;
  readonly #claim: ClaimedPorts;

  private constructor(
    nodes: readonly string[],
    ports: readonly string[],
    free: number[],
    claim: ClaimedPorts,
  ) {
    this.#claim = claim;
    const next = (): Address => ({ host: LOOPBACK, port: free.pop() as number });
    const addresses = (): Addresses => Object.fromEntries(ports.map((port) => [port, next()]));
    const ends = [...nodes, CLIENTS];
    const table = <T>(make: (from: string, to: string) => T): Map<string, Map<string, T>> =>
      new Map(ends.map((from) => [from, new Map(ends.map((to) => [to, make(from, to)]))]));
    this.#links = table(() => new LinkCondition());
    const own = new Map(nodes.map((node) => [node, addresses()]));
    this.views = new Map(
      ends.map((viewer) => [
        viewer,
        new Map(nodes.map((node) => [node, node === viewer ? (own.get(node) as Addresses) : addresses()])),
      ]),
    );
    this.#regions = new Map(
      [...own].map(([node, targets]) => {
        const relays = ends
          .filter((viewer) => viewer !== node)
          .flatMap((viewer) =>
            ports.map((port) => {
              const route = {
                target: targets[port] as Address,
                there: this.#link(viewer, node),
                back: this.#link(node, viewer),
              };
              return { relay: new Relay(this.addresses(viewer, node)[port] as Address, route), port };
            }),
          );
        return [node, { own: targets, relays, up: undefined }];
      }),
    );
  }

  /**
   * Creates the relays.
   * @param ports names of the ports that each node has
   */
  static async create(nodes: readonly string[], ports: readonly string[]): Promise<RelayNetwork> {
    // Each node has addresses for all other nodes, for the clients and for itself.
    const claimed = await claimPorts(nodes.length * (nodes.length + 1) * ports.length);
    return new RelayNetwork(nodes, ports, [...claimed.ports], claimed);
  }

  /**
   * Returns the addresses at which `viewer`, a node or `CLIENTS`, reaches a node. For the node itself these are the
   * addresses at which it listens.
   */
  addresses(viewer: string, node: string): Addresses {
    const addresses = this.views.get(viewer)?.get(node);
    if (!addresses) throw this.#unknown(node);
    return addresses;
  }

  /**
   * Accepts connections to a node whose server is starting, to each port as soon as the server listens there. Resolves
   * when it listens on all ports, or when the node goes down.
   */
  async up(node: string): Promise<void> {
    const place = this.#place(node);
    place.up?.abort();
    const { signal } = (place.up = new AbortController());
    await Promise.all(
      Object.entries(place.own).map(async ([port, address]) => {
        while (!signal.aborted && !(await listens(address))) await sleep(POLL_MS);
        if (signal.aborted) return;
        await Promise.all(
          place.relays.filter((relay) => relay.port === port).map(({ relay }) => relay.open()),
        );
      }),
    );
  }

  /** Refuses connections to a node whose server has ended or will end now. */
  down(node: string): void {
    const place = this.#place(node);
    place.up?.abort();
    place.up = undefined;
    for (const { relay } of place.relays) relay.shut();
  }

  partition(links: readonly Link[]): void {
    for (const link of links) this.#link(...link).cut();
  }

  heal(links: readonly Link[]): void {
    for (const link of links) this.#link(...link).heal();
  }

  impair(links: readonly Link[], impairment: LinkChange): void {
    for (const link of links) this.#link(...link).impair(impairment);
  }

  /** Closes all connections, and releases the ports. */
  stop(): void {
    for (const [node, { relays }] of this.#regions) {
      this.down(node);
      for (const { relay } of relays) relay.stop();
    }
    this.#claim.release();
  }

  #place(node: string): Place {
    const place = this.#regions.get(node);
    if (!place) throw this.#unknown(node);
    return place;
  }

  #link(from: string, to: string): LinkCondition {
    const row = this.#links.get(from);
    if (!row) throw this.#unknown(from);
    const link = row.get(to);
    if (!link) throw this.#unknown(to);
    return link;
  }

  #unknown(node: string): Error {
    return new Error(`There is no node ${node}. Nodes: ${[...this.#regions.keys()].join(', ')}.`);
  }
}

function listens({ host, port }: Address): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, host);
    socket.once('connect', () => resolve(true));
    socket.once('error', () => resolve(false));
    socket.once('connect', () => socket.destroy());
  });
}
