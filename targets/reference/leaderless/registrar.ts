import { type Body, ErrorCode, type Host, RecordLog } from 'splitbrain/replica';
import { type Configuration, mostMembers } from './configuration.js';
import type { Membership } from './membership.js';
import type { LeaderlessOptions } from './options.js';

/** Pause between two announcements of the members. */
const AGAIN_MS = 100;

interface Order {
  readonly nodes: readonly string[];
  readonly number: number;
  readonly waiting: ((answer: Body) => void)[];
}

/**
 * Decides who is a member, following an operator's orders. It runs only on the cluster's first node, so there can be no
 * conflicting decisions; while that node is down, the members do not change. Nodes are added or removed one at a time.
 * The next change waits until no quorum of the previous epoch is left, because enough nodes know the new one, and until
 * an added node has copied the data that it needs. If w + r exceeds the maximum number of members, every acknowledged
 * write is therefore on enough members, in every epoch, that any r of them include one that has it.
 */
export class Registrar {
  readonly #host: Host;
  readonly #options: LeaderlessOptions;
  readonly #membership: Membership;
  /** Numbers of the orders that it has accepted. */
  readonly #numbers: RecordLog<number>;
  #lastNumber: number;
  #order: Order | undefined;
  /** The nodes that know the current epoch, and whether each is ready. */
  readonly #known = new Map<string, boolean>();
  #epoch: number;

  constructor(host: Host, options: LeaderlessOptions, membership: Membership) {
    this.#host = host;
    this.#options = options;
    this.#membership = membership;
    this.#numbers = new RecordLog(host, 'orders');
    this.#lastNumber = this.#numbers.recover().at(-1) ?? 0;
    this.#epoch = membership.epoch;
    if (this.#epoch > 0) this.#tellAll(this.#epoch);
  }

  /**
   * Carries out an order. Answers once the ordered members are in place, as far as possible, or a later order has come.
   */
  order(nodes: readonly string[], number: number, answer: (body: Body) => void): void {
    if (number < this.#lastNumber) {
      answer(superseded());
      return;
    }
    if (this.#order?.number === number) this.#order.waiting.push(answer);
    else {
      for (const earlier of this.#order?.waiting ?? []) earlier(superseded());
      this.#order = { nodes, number, waiting: [answer] };
      this.#lastNumber = number;
      this.#numbers.append(number);
    }
    this.#numbers.sync(() => this.#advance());
  }

  /** Processes a node's message that it has switched to this epoch. */
  heard(from: string, { epoch, isReady }: Body): void {
    if (epoch !== this.#membership.epoch) return;
    this.#known.set(from, isReady === true);
    this.#advance();
  }

  /** Called when this node has switched to another configuration; announces it to the nodes concerned. */
  changed(): void {
    if (this.#membership.epoch === this.#epoch) return;
    this.#epoch = this.#membership.epoch;
    this.#known.clear();
    this.#tellAll(this.#epoch);
  }

  #tellAll(epoch: number): void {
    if (epoch !== this.#epoch) return;
    const { configuration, members } = this.#membership;
    const concerned = new Set([...members, ...configuration.before]);
    const missing = [...concerned].filter((node) => this.#known.get(node) !== true);
    for (const node of missing) this.#host.send(node, { type: 'members-are', configuration, asks: true });
    if (missing.length > 0) this.#host.after(AGAIN_MS, () => this.#tellAll(epoch));
  }

  #advance(): void {
    const order = this.#order;
    if (!order || !this.#isFenced()) return;
    const { configuration, members } = this.#membership;
    const next = this.#next(order.nodes);
    if (next === 'wait') return;
    if (next) {
      this.#membership.adopt({ epoch: configuration.epoch + 1, since: next, before: members });
      return;
    }
    this.#order = undefined;
    for (const answer of order.waiting) answer({ type: 'members_ok', members });
  }

  /** Returns whether too few nodes are left in the previous epoch for a write quorum or a read quorum. */
  #isFenced(): boolean {
    const { before, epoch } = this.#membership.configuration;
    if (epoch === 0) return true;
    const { w, r } = this.#options;
    const left = before.filter((node) => !this.#known.has(node)).length;
    return left < Math.min(w, r);
  }

  /** Returns the next members; undefined if the order is carried out, as far as possible. */
  #next(ordered: readonly string[]): Configuration['since'] | 'wait' | undefined {
    const { configuration, members } = this.#membership;
    const { since } = configuration;
    const without = (gone: string) =>
      Object.fromEntries(Object.entries(since).filter(([node]) => node !== gone));
    const unready = members.find(
      (node) => since[node] === configuration.epoch && configuration.epoch > 0 && !this.#known.get(node),
    );
    if (unready !== undefined) return ordered.includes(unready) ? 'wait' : without(unready);
    const { nodes } = this.#host;
    const joining = nodes.find((node) => ordered.includes(node) && !members.includes(node));
    if (joining !== undefined && members.length < mostMembers(this.#options, nodes.length)) {
      return { ...since, [joining]: configuration.epoch + 1 };
    }
    const leaving = members.find((node) => !ordered.includes(node));
    const { w, r } = this.#options;
    return leaving !== undefined && members.length > Math.max(w, r) ? without(leaving) : undefined;
  }
}

/** Makes a new object each time, because an answer is completed in place. */
const superseded = (): Body => ({
  type: 'error',
  code: ErrorCode.preconditionFailed,
  text: 'a later order came',
});
