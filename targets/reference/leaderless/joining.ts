import type { Body, Host } from 'splitbrain/replica';
import type { Cell } from './cell.js';
import type { Membership } from './membership.js';
import type { LeaderlessOptions } from './options.js';
import type { Storage } from './storage.js';

/** Pause between two attempts to copy. */
const AGAIN_MS = 100;

/**
 * Copies data to a new member. Before it answers requests, it copies what a read quorum of the other members holds.
 * Each write that was acknowledged before it joined is then stored by one more member, which makes up for the larger
 * membership. The others answer in the epoch in which it joined, so they acknowledge nothing afterwards that it could
 * miss.
 */
export class Joining {
  readonly #host: Host;
  readonly #options: LeaderlessOptions;
  readonly #membership: Membership;
  readonly #storage: Storage;
  #epoch = -1;
  readonly #copied = new Set<string>();

  constructor(host: Host, options: LeaderlessOptions, membership: Membership, storage: Storage) {
    this.#host = host;
    this.#options = options;
    this.#membership = membership;
    this.#storage = storage;
  }

  /** Begins to copy if that is necessary. Called when the node starts, and when the members change. */
  review(): void {
    const { epoch } = this.#membership;
    if (!this.#membership.mustCopy || epoch === this.#epoch) return;
    this.#epoch = epoch;
    this.#copied.clear();
    this.#ask(epoch);
  }

  /** Processes another member's answer with all that it holds. */
  receive(from: string, { epoch, cells }: Body): void {
    if (epoch !== this.#membership.epoch || !this.#membership.mustCopy) return;
    const entries = Object.entries(cells as Readonly<Record<string, Cell>>);
    let waiting = entries.length + 1;
    const stored = (): void => {
      if (--waiting === 0 && epoch === this.#membership.epoch) this.#hasCopied(from);
    };
    for (const [key, cell] of entries) this.#storage.store(key, cell, stored);
    stored();
  }

  #ask(epoch: number): void {
    if (epoch !== this.#membership.epoch || !this.#membership.mustCopy) return;
    for (const node of this.#others) {
      if (!this.#copied.has(node)) this.#host.send(node, { type: 'copy', epoch });
    }
    this.#host.after(AGAIN_MS, () => this.#ask(epoch));
  }

  #hasCopied(from: string): void {
    if (!this.#membership.mustCopy) return;
    this.#copied.add(from);
    if (this.#copied.size < Math.min(this.#options.r, this.#others.length)) return;
    this.#host.probe?.('a new member has copied the data of the others');
    this.#membership.copied(this.#membership.configuration.since[this.#host.id] as number);
  }

  get #others(): readonly string[] {
    return this.#membership.members.filter((node) => node !== this.#host.id);
  }
}
