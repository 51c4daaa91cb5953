import { isDeepStrictEqual } from 'node:util';
import { CLIENTS, type Link } from '../../../api/cluster.js';
import { type LinkLatency, linkLatency, type LinkSettings } from '../../real/latency.js';

/** The latency of a clogged link, which is longer than any run. */
const CLOGGED: LinkLatency = { minMs: 1e9, maxMs: 1e9 };

/** The state of a directed link. */
export interface LinkState extends LinkSettings {
  readonly isPartitioned?: boolean;
}

/** The faults that one node's packet filter has to apply, by sender. */
interface NodeFilter {
  readonly blocked: readonly string[];
  readonly lossy: readonly (readonly [node: string, fraction: number])[];
  readonly delayed: readonly (readonly [node: string, latency: LinkLatency])[];
  readonly dropsRequests: boolean;
  readonly dropsResponses: boolean;
}

/** The state of all links. The receiver's packet filter applies a link's faults, or the sender's if that is a client. */
export class LinkTable {
  /** The states by receiver and then by sender. */
  readonly #links = new Map<string, Map<string, LinkState>>();

  /** Updates links, and returns the nodes whose packet filter has to change. */
  update(links: readonly Link[], change: LinkState): string[] {
    const changed = new Set<string>();
    for (const [from, to] of links) {
      const incoming = this.#links.get(to) ?? new Map<string, LinkState>();
      const before = { isPartitioned: false, loss: 0, ...incoming.get(from) };
      const after = { ...before, ...change };
      this.#links.set(to, incoming.set(from, after));
      if (!isDeepStrictEqual(before, after)) changed.add(to === CLIENTS ? from : to);
    }
    return [...changed];
  }

  /** Returns the faults that a node's packet filter has to apply. */
  filterOf(node: string): NodeFilter {
    const incoming = [...(this.#links.get(node) ?? [])].filter(([from]) => from !== CLIENTS);
    const isPartitioned = (from: string, to: string): boolean =>
      this.#links.get(to)?.get(from)?.isPartitioned ?? false;
    return {
      blocked: incoming.filter(([from]) => isPartitioned(from, node)).map(([from]) => from),
      lossy: incoming.flatMap(([from, { loss }]) => (loss ? [[from, loss] as const] : [])),
      delayed: incoming
        .map(([from, state]) => [from, state.clogged ? CLOGGED : linkLatency(state)] as const)
        .filter(([, { maxMs }]) => maxMs > 0),
      dropsRequests: isPartitioned(CLIENTS, node),
      dropsResponses: isPartitioned(node, CLIENTS),
    };
  }
}
