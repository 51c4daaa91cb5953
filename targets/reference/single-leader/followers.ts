import type { Host } from 'splitbrain/replica';
import { majorityOf } from '../parts/cluster.js';
import type { PlacedConfiguration } from '../parts/configuration.js';
import type { SingleLeaderBug } from './bugs.js';
import type { Membership } from './membership.js';
import { BATCH, type Progress, reachedBy } from './progress.js';
import type { ReplicatedLog } from './replicated-log.js';

/**
 * The nodes to which a leader sends its log, with the progress of each: the members; the nodes that are catching up to
 * become members; and former members, until they know that they are none. Only members count for a quorum.
 */
export class Followers {
  readonly #host: Host;
  readonly #bugs: ReadonlySet<SingleLeaderBug>;
  readonly #membership: Membership;
  readonly #log: ReplicatedLog;
  readonly #progress = new Map<string, Progress>();
  #membersOf: PlacedConfiguration | undefined;
  #memberProgress: Progress[] = [];
  /** The configuration whose members were the only followers at the last review; undefined if there were others. */
  #onlyMembersOf: PlacedConfiguration | undefined;

  constructor(
    host: Host,
    bugs: ReadonlySet<SingleLeaderBug>,
    { membership, log }: { readonly membership: Membership; readonly log: ReplicatedLog },
  ) {
    this.#host = host;
    this.#bugs = bugs;
    this.#membership = membership;
    this.#log = log;
    this.review([], { committed: 0, round: 0 });
  }

  /** All of these nodes, with their progress. */
  get all(): ReadonlyMap<string, Progress> {
    return this.#progress;
  }

  get(node: string): Progress | undefined {
    return this.#progress.get(node);
  }

  /** Adds new and future members, and removes nodes that are neither and know it. */
  review(joining: readonly string[], leader: { readonly committed: number; readonly round: number }): void {
    if (joining.length === 0 && this.#onlyMembersOf === this.#membership.now) return;
    for (const node of [...this.#membership.members, ...joining]) {
      if (node === this.#host.id) continue;
      const progress = this.#progress.get(node) ?? this.#begin();
      progress.wasMember = this.#membership.has(node);
      progress.leavesAt = undefined;
      this.#progress.set(node, progress);
    }
    this.#membersOf = undefined;
    for (const [node, progress] of this.#progress) {
      if (this.#membership.has(node) || joining.includes(node)) continue;
      if (progress.wasMember) progress.leavesAt = this.#membership.now.at;
      progress.wasMember = false;
      if (this.#isGone(progress, leader)) this.#progress.delete(node);
    }
    const areMembers = [...this.#progress.keys()].every((node) => this.#membership.has(node));
    this.#onlyMembersOf = areMembers ? this.#membership.now : undefined;
  }

  /** Returns whether a node has all committed entries, except for at most one message. */
  isTaught(node: string, committed: number): boolean {
    const match = this.#progress.get(node)?.match ?? 0;
    return match > 0 && match + BATCH >= committed;
  }

  /** Returns the index up to which `count` of the counted nodes have the log; `own` is the leader's own index. */
  heldBy(count: number, own: number): number {
    return Math.min(this.#reachedBy(count, own, 'match', this.#counted), this.#log.last.at);
  }

  /** Index up to which a majority of the members has the log, including the leader if it is a member. */
  get settled(): number {
    const { members, copies } = this.#membership;
    return this.heldBy(Math.max(copies, majorityOf(members.length)), this.#log.durable);
  }

  /** Returns the newest round that `count` members have answered. */
  answeredBy(count: number, own: number): number {
    return this.#reachedBy(count, own, 'round', this.#members);
  }

  /** Returns the number of members that were heard since then, including the leader. */
  heardSince(monotonicMs: number): number {
    const heard = this.#members.filter(({ heardAt }) => heardAt > monotonicMs).length;
    return heard + (this.#membership.has(this.#host.id) ? 1 : 0);
  }

  /**
   * The progress of the members. It is read for every answer that a leader receives, so the list is made again only
   * when the members change.
   */
  get #members(): readonly Progress[] {
    const { now } = this.#membership;
    if (this.#membersOf !== now) {
      this.#membersOf = now;
      this.#memberProgress = [];
      for (const [node, progress] of this.#progress) {
        if (now.members.includes(node)) this.#memberProgress.push(progress);
      }
    }
    return this.#memberProgress;
  }

  /** The nodes whose copies count. */
  get #counted(): readonly Progress[] {
    const [learners, removed] = [this.#bugs.has('learner-counts'), this.#bugs.has('removed-counts')];
    if (!learners && !removed) return this.#members;
    return [...this.#progress].flatMap(([node, progress]) => {
      const isCounted = progress.leavesAt === undefined ? learners : removed;
      return isCounted || this.#membership.has(node) ? [progress] : [];
    });
  }

  #reachedBy(count: number, own: number, what: 'match' | 'round', followers: readonly Progress[]): number {
    // A leader that is not a member counts as a node that has nothing.
    return reachedBy(count, this.#membership.has(this.#host.id) ? own : 0, followers, what);
  }

  /**
   * Returns whether a node can be removed: it was never a member, or it has the entry that says so and knows that this
   * entry is committed.
   */
  #isGone(progress: Progress, { committed, round }: { readonly committed: number; readonly round: number }) {
    if (progress.leavesAt === undefined) return true;
    if (this.#bugs.has('removed-counts')) return false;
    if (progress.match < progress.leavesAt || committed < progress.leavesAt) return false;
    progress.farewellRound ??= round + 1;
    return progress.round >= progress.farewellRound;
  }

  #begin(): Progress {
    return {
      match: 0,
      next: this.#log.last.at + 1,
      round: 0,
      heardAt: this.#host.clock.monotonic(),
      isCopying: false,
      wasMember: false,
      leavesAt: undefined,
    };
  }
}
