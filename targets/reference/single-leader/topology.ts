import type { Followers } from './followers.js';
import type { Membership } from './membership.js';
import type { SingleLeaderBug } from './bugs.js';
import type { Stamp } from './progress.js';

/** The way of a leader's log to its followers, and the rule for which of them must have an entry before it is committed. */
export interface Topology {
  /**
   * Returns whether the leader sends a follower each entry as soon as it is appended. Others get entries from these
   * followers, or with a later round.
   */
  isSentAtOnce(node: string): boolean;
  /** Returns the index up to which the leader may send its log to a follower. */
  reach(node: string, committed: number): number;
  /** Returns the index up to which the log has enough copies; the leader itself has it up to `own`. */
  held(own: number): number;
  /** Called once for each heartbeat. It may remove silent followers, and add others. */
  review(committed: number, last: number): void;
  /** The node that answers reads in the leader's place, if there is one. */
  readonly tail: string | undefined;
  /** Returns what the leader's message to a follower says about the chain. */
  tell(node: string, leader: { readonly committed: number; readonly leaseMs: number }): ChainNews | undefined;
}

/** News of the chain in a leader's message; empty if there is no chain. */
export interface ChainNews {
  /** The followers in the order in which they pass the log on. A change within a term has a higher version. */
  readonly chain?: { readonly version: number; readonly links: readonly string[] };
  /** A lease for the tail: it may answer reads for `ms` after its own stamp, once it shows the log up to `from`. */
  readonly lease?: { readonly stamp: Stamp; readonly ms: number; readonly from: number };
}

/** The leader sends its log to every follower itself. An entry is committed when any set of enough members has it. */
export class Star implements Topology {
  readonly #membership: Membership;
  readonly #bugs: ReadonlySet<SingleLeaderBug>;
  readonly #followers: Followers;

  constructor(membership: Membership, bugs: ReadonlySet<SingleLeaderBug>, followers: Followers) {
    this.#membership = membership;
    this.#bugs = bugs;
    this.#followers = followers;
  }

  isSentAtOnce(): boolean {
    return true;
  }

  reach(): number {
    return Infinity;
  }

  held(own: number): number {
    const counted = this.#bugs.has('count-leader-twice') ? 1 : 0;
    return this.#followers.heldBy(Math.max(1, this.#membership.copies - counted), own);
  }

  review(): void {}

  readonly tail = undefined;

  tell(): undefined {}
}
