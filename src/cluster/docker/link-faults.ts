import { CLIENTS, type Link, type LinkImpairment } from '../../api/cluster.js';
import { type LinkLatency, linkLatency } from '../link-latency.js';

/** The faults of the links to a node, and of those to and from clients. */
export interface NodeLinks {
  /** Nodes whose messages are all lost. */
  readonly unheard: readonly string[];
  /** Nodes of whose messages a share, in (0, 1], is lost. */
  readonly missed: readonly (readonly [node: string, share: number])[];
  /** True if the clients' requests are lost. */
  readonly unheardClients: boolean;
  /** True if the node's answers to clients are lost. */
  readonly unheardByClients: boolean;
  /** Nodes whose messages come late. */
  readonly late: readonly (readonly [node: string, latency: LinkLatency])[];
}

/** The present reasons why messages on a link come late. An absent one keeps its value in a change. */
export interface Delay extends Pick<LinkImpairment, 'clogged' | 'latencyFactor'> {
  /** Milliseconds that a message takes because of the link's length. */
  readonly distanceMs?: number;
}

/** Latency of a link that holds back all messages: longer than any run. */
const CLOGGED: LinkLatency = { leastMs: 1e9, mostMs: 1e9 };

/**
 * The cut, lossy and slow links of a cluster. The packet filter of one node applies the faults of a link: its receiver, or
 * its sender if the receiver is a client.
 */
export class LinkFaults {
  readonly #cut = new Map<string, Set<string>>();
  readonly #lossy = new Map<string, Map<string, number>>();
  readonly #delays = new Map<string, Map<string, Delay>>();

  /** Cuts these links. Returns the nodes whose packet filter changes. */
  cut(links: readonly Link[]): string[] {
    return nodesOf(
      links.filter(([from, to]) => !this.#cut.get(to)?.has(from) && this.#unheard(to).add(from)),
    );
  }

  /** Heals these cut links. Returns the nodes whose packet filter changes. */
  heal(links: readonly Link[]): string[] {
    return nodesOf(links.filter(([from, to]) => this.#unheard(to).delete(from)));
  }

  /** Sets the share of messages lost on these links, from 0. Returns the nodes whose packet filter changes. */
  lose(links: readonly Link[], share: number): string[] {
    return nodesOf(
      links.filter(([from, to]) => {
        const row = this.#lossy.get(to) ?? new Map<string, number>();
        this.#lossy.set(to, row);
        const before = row.get(from) ?? 0;
        if (share > 0) row.set(from, share);
        else row.delete(from);
        return before !== share;
      }),
    );
  }

  /** Changes the reasons why messages on these links come late. Returns the nodes that receive them. */
  delay(links: readonly Link[], change: Delay): string[] {
    for (const [from, to] of links) {
      const row = this.#delays.get(to) ?? new Map<string, Delay>();
      this.#delays.set(to, row.set(from, { ...row.get(from), ...change }));
    }
    return nodesOf(links);
  }

  /** Returns the faults that a node's packet filter must apply. */
  at(node: string): NodeLinks {
    const unheard = this.#unheard(node);
    return {
      unheard: [...unheard].filter((from) => from !== CLIENTS),
      missed: [...(this.#lossy.get(node) ?? [])],
      unheardClients: unheard.has(CLIENTS),
      unheardByClients: this.#unheard(CLIENTS).has(node),
      late: [...(this.#delays.get(node) ?? [])]
        .map(([from, { clogged = false, latencyFactor = 1, distanceMs = 0 }]) => {
          return [from, clogged ? CLOGGED : linkLatency(latencyFactor, distanceMs)] as const;
        })
        .filter(([, { mostMs }]) => mostMs > 0),
    };
  }

  #unheard(to: string): Set<string> {
    let row = this.#cut.get(to);
    if (!row) this.#cut.set(to, (row = new Set()));
    return row;
  }
}

function nodesOf(links: readonly Link[]): string[] {
  return [...new Set(links.map(([from, to]) => (to === CLIENTS ? from : to)))];
}
