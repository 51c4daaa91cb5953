// Network faults between containers. Each node's packet filter drops and delays the packets that it receives, so the
// faults apply to any protocol and to any address that a server dials. ../runtime/docker/agent/network.ts has the rules.

import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { CLIENTS, type Link } from '../../api/cluster.js';
import { type LinkLatency, linkLatency, type LinkSettings } from '../real/latency.js';
import type { Addresses, LinkChange, Network } from '../real/runtime.js';

const POLL_MS = 20;
/** The latency of a clogged link, which is longer than any run. */
const CLOGGED: LinkLatency = { minMs: 1e9, maxMs: 1e9 };

/** The incoming packets that a node drops, by IPv4 source address. */
export interface Drops {
  /** The sources whose packets are all dropped. */
  readonly sources: readonly string[];
  /** The sources for which a fraction in (0, 1] of the packets is dropped. */
  readonly lossy: readonly (readonly [source: string, fraction: number])[];
  /** Client traffic on these ports to drop. Any address that is not a peer's belongs to a client. */
  readonly clients?: {
    readonly ports: readonly number[];
    readonly peers: readonly string[];
    readonly requests: boolean;
    readonly responses: boolean;
  };
}

/** The IPv4 sources whose packets are delayed. */
export type Delays = readonly (readonly [source: string, latency: LinkLatency])[];

/** The packet filter of one node. */
export interface PacketFilter {
  /** Keeps the node from opening connections or sending datagrams to anyone but these addresses. */
  confine(peers: readonly string[], ports: readonly number[]): Promise<void>;
  setDrops(drops: Drops): Promise<void>;
  setDelays(delays: Delays): Promise<void>;
  /** Returns whether all these ports accept connections from inside the node. */
  isListening(host: string, ports: readonly number[]): Promise<boolean>;
}

/** A node with an IP address of its own. */
export interface FilteredNode {
  readonly filter: PacketFilter;
  readonly host: string;
  /** The addresses at which other nodes reach it, all on `host`. */
  readonly inside: Addresses;
  /** The addresses at which this machine reaches it. */
  readonly outside: Addresses;
}

interface LinkState extends LinkSettings {
  /** The number of active partitions that block the link. */
  readonly partitions?: number;
}

const portsOf = ({ inside }: FilteredNode): number[] => Object.values(inside).map(({ port }) => port);

/** A network in which the receiver's filter applies a link's faults, or the sender's if the receiver is a client. */
export class FilteredNetwork implements Network {
  readonly #nodes: ReadonlyMap<string, FilteredNode>;
  readonly #links = new Map<string, LinkState>();

  constructor(nodes: ReadonlyMap<string, FilteredNode>) {
    this.#nodes = nodes;
  }

  /** Cuts the nodes off from everything outside the cluster. This also fails early if the engine allows no filters. */
  async confine(): Promise<void> {
    const nodes = [...this.#nodes.values()];
    const hosts = nodes.map(({ host }) => host);
    await Promise.all(nodes.map((node) => node.filter.confine(hosts, portsOf(node))));
  }

  addresses(node: string, viewer = CLIENTS): Addresses {
    return this.#node(node)[viewer === CLIENTS ? 'outside' : 'inside'];
  }

  async change(links: readonly Link[], { cut, ...settings }: LinkChange): Promise<void> {
    if (settings.corruption !== undefined) throw new Error('Packets between containers cannot be corrupted.');
    const before = [...this.#nodes.keys()].map((id) => [id, this.#dropsOf(id), this.#delaysOf(id)] as const);
    for (const link of links) {
      const { partitions = 0, ...state } = this.#state(...link);
      const added = cut === undefined ? 0 : cut ? 1 : -1;
      this.#links.set(JSON.stringify(link), {
        ...state,
        ...settings,
        partitions: Math.max(0, partitions + added),
      });
    }
    await Promise.all(
      before.flatMap(([id, oldDrops, oldDelays]) => {
        const { filter } = this.#node(id);
        const [drops, delays] = [this.#dropsOf(id), this.#delaysOf(id)];
        return [
          ...(isDeepStrictEqual(drops, oldDrops) ? [] : [filter.setDrops(drops)]),
          ...(isDeepStrictEqual(delays, oldDelays) ? [] : [filter.setDelays(delays)]),
        ];
      }),
    );
  }

  async up(id: string, exited: AbortSignal): Promise<void> {
    const node = this.#node(id);
    while (!exited.aborted && !(await node.filter.isListening(node.host, portsOf(node))))
      await sleep(POLL_MS);
  }

  listenAdvice(id: string): string {
    const node = this.#node(id);
    return `In a container it must listen on ${node.host} or 0.0.0.0, on port ${portsOf(node).join(', ')}; other nodes cannot reach 127.0.0.1.`;
  }

  #node(id: string): FilteredNode {
    return this.#nodes.get(id) as FilteredNode;
  }

  #state(...link: Link): LinkState {
    return this.#links.get(JSON.stringify(link)) ?? {};
  }

  /** Returns the address of each node, and the state of its link to a receiver. */
  #incoming(to: string): (readonly [host: string, state: LinkState])[] {
    return [...this.#nodes].map(([from, { host }]) => [host, this.#state(from, to)]);
  }

  #dropsOf(id: string): Drops {
    const incoming = this.#incoming(id);
    const requests = Boolean(this.#state(CLIENTS, id).partitions);
    const responses = Boolean(this.#state(id, CLIENTS).partitions);
    const clients = {
      ports: portsOf(this.#node(id)),
      peers: incoming.map(([host]) => host),
      requests,
      responses,
    };
    return {
      sources: incoming.flatMap(([host, { partitions }]) => (partitions ? [host] : [])),
      lossy: incoming.flatMap(([host, { loss }]) => (loss ? [[host, loss] as const] : [])),
      ...((requests || responses) && { clients }),
    };
  }

  #delaysOf(id: string): Delays {
    return this.#incoming(id)
      .map(([host, state]) => [host, state.clogged ? CLOGGED : linkLatency(state)] as const)
      .filter(([, { maxMs }]) => maxMs > 0);
  }
}
