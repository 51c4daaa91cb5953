import type { Host } from 'splitbrain/replica';
import type { SingleLeaderBug } from './bugs.js';
import type { AppendRequest, SnapshotRequest } from './leader-messages.js';
import type { SingleLeaderOptions } from './options.js';
import type { Stamp } from './progress.js';
import type { ChainNews } from './topology.js';

/** A follower's part in a chain: it passes on what it has, and as the tail it decides whether it may answer reads. */
export class ChainLink {
  readonly #host: Host;
  readonly #options: SingleLeaderOptions;
  readonly #bugs: ReadonlySet<SingleLeaderBug>;
  /** Number that distinguishes stamps of this life from those of an earlier one, whose clock began elsewhere. */
  readonly #life: number;
  #term = 0;
  #chain: NonNullable<ChainNews['chain']> | undefined;
  #readsUntil = -Infinity;

  constructor(host: Host, options: SingleLeaderOptions, bugs: ReadonlySet<SingleLeaderBug>) {
    this.#host = host;
    this.#options = options;
    this.#bugs = bugs;
    this.#life = options.topology === 'chain' ? host.random() : 0;
  }

  /** Processes the leader's news of the chain, from the leader or from the node before this one. */
  heard(request: AppendRequest | SnapshotRequest): void {
    if (!request.chain || this.#isOld(request)) return;
    this.#term = request.term;
    this.#chain = request.chain;
    // This node does not show entries that were appended after another became the tail, so it must no longer answer
    // reads.
    if (this.tail !== this.#host.id) this.#readsUntil = -Infinity;
  }

  /**
   * Called when this node shows the log up to `match`, after a message of the leader. Starts or extends its lease for
   * reads.
   */
  shows(match: number, request: AppendRequest | SnapshotRequest): void {
    const { lease } = request;
    if (lease?.stamp.life !== this.#life || this.#isOld(request)) return;
    if (match < lease.from && !this.#bugs.has('tail-joins-behind')) {
      this.#host.probe?.('the end of a chain lacks entries that clients may have seen');
      return;
    }
    this.#readsUntil = Math.max(this.#readsUntil, lease.stamp.atMs + lease.ms);
  }

  /**
   * Returns whether a message is older than one that was already received, because messages can overtake one another.
   */
  #isOld({ term, chain }: AppendRequest | SnapshotRequest): boolean {
    return term < this.#term || (term === this.#term && (chain?.version ?? 0) < (this.#chain?.version ?? 0));
  }

  /** The node that answers reads, as far as this node knows. */
  get tail(): string | undefined {
    return this.#chain?.links.at(-1);
  }

  /** Returns whether this node may answer reads. */
  mayRead(): boolean {
    if (this.tail !== this.#host.id) return false;
    return this.#options.tailReads === 'local' || this.#host.clock.monotonic() < this.#readsUntil;
  }

  /**
   * Returns a stamp of this node's clock for an answer to the leader; undefined if there is no chain. The duration of a
   * lease counts from it.
   */
  stamp(): Stamp | undefined {
    return this.#chain && { life: this.#life, atMs: this.#host.clock.monotonic() };
  }

  /** Returns whether this node is the tail, so that all others in the chain already have what this message brought. */
  hasPassedAll({ chain }: AppendRequest | SnapshotRequest): boolean {
    return chain?.links.at(-1) === this.#host.id;
  }

  /** Sends the entries of a message to the next node in the chain. */
  passOn(leader: string, request: AppendRequest | SnapshotRequest): void {
    if (request.type === 'snapshot' || request.entries.length === 0 || !request.chain) return;
    const { lease: _, ...rest } = request;
    const { links } = request.chain;
    const place = links.indexOf(this.#host.id);
    const next = place < 0 ? undefined : links[place + 1];
    if (next !== undefined) this.#host.send(next, { ...rest, leader } satisfies AppendRequest);
  }
}
