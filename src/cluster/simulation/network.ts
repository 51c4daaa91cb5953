import { CLIENTS } from '../../api/cluster.js';
import type { NetworkPlan } from '../../api/plan.js';
import type { DrawsOf } from '../../base/random.js';
import { LinkTrouble, type Troubles } from './link-trouble.js';
import { NetworkLink } from './network-link.js';

/** Returns the factor of latency that a random number in [0, 1) stands for: from 1/11 to 11, and mostly near 1. */
export const paceOf = (u: number): number => (0.1 + u) / (1.1 - u);

/** The links between nodes, and between nodes and clients, with their faults. */
export class Network<Held> {
  readonly #drawsOf: DrawsOf;
  readonly #plan: NetworkPlan;
  readonly #nodes: ReadonlySet<string>;
  readonly #distanceMs: (from: string, to: string) => number;
  readonly #links = new Map<string, Map<string, NetworkLink<Held>>>();
  #stops = 0;
  readonly #troubles = new Map<string, LinkTrouble<Held>>();

  /** @param distanceMs returns the latency because of the distance between two nodes, or between a client and a node */
  constructor(
    drawsOf: DrawsOf,
    plan: NetworkPlan,
    nodes: readonly string[],
    distanceMs: (from: string, to: string) => number = () => 0,
  ) {
    this.#distanceMs = distanceMs;
    this.#drawsOf = drawsOf;
    this.#plan = plan;
    this.#nodes = new Set(nodes);
  }

  /** Returns the directed link between two ends. `CLIENTS` stands for all clients. */
  link(from: string, to: string): NetworkLink<Held> {
    let row = this.#links.get(from);
    if (!row) this.#links.set(from, (row = new Map<string, NetworkLink<Held>>()));
    let link = row.get(to);
    if (!link) {
      const random = this.#drawsOf(`network/${from}→${to}`);
      const distanceMs = this.#distanceMs(from, to);
      link = new NetworkLink(this.#plan, random, this.#pace(from, to), distanceMs, this.#troubleOn(from, to));
      row.set(to, link);
    }
    return link;
  }

  /** Returns a link's factor of latency: 1, or from 1/11 to 11 and mostly near 1 if the plan's links differ. */
  #pace(from: string, to: string): number {
    const { latency } = this.#plan;
    const differs =
      latency === 'per-link' || (latency === 'per-client' && !(this.#nodes.has(from) && this.#nodes.has(to)));
    if (!differs) return 1;
    return paceOf(this.#drawsOf(`pace/${from}→${to}`).unit('pace'));
  }

  /** Returns the faults of a link. All clients of a node share them. */
  #troubleOn(from: string, to: string): LinkTrouble<Held> {
    const end = (name: string): string => (this.#nodes.has(name) ? name : CLIENTS);
    const name = `${end(from)}→${end(to)}`;
    let trouble = this.#troubles.get(name);
    if (!trouble) this.#troubles.set(name, (trouble = new LinkTrouble(this.#drawsOf, name)));
    return trouble;
  }

  /** True if any link is cut or clogged now. */
  get stops(): boolean {
    return this.#stops > 0;
  }

  /**
   * Changes the faults of a link, where `CLIENTS` stands for all clients. Returns the messages that it no longer holds
   * back.
   */
  change(from: string, to: string, change: Partial<Troubles>): readonly Held[] {
    const { trouble } = this.link(from, to);
    const stopped = trouble.stops;
    const { cut, ...others } = change;
    // Several faults may cut the same link. It works again when all of them are healed.
    if (cut !== undefined) trouble.cuts = Math.max(0, trouble.cuts + (cut ? 1 : -1));
    Object.assign(trouble, others);
    this.#stops += Number(trouble.stops) - Number(stopped);
    if (trouble.clogged) return [];
    const { held } = trouble;
    trouble.held = [];
    return held;
  }
}
