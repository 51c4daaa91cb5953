// The leader's view of its followers.

import { majorityOf } from '../parts/cluster.js';
import type { LoggedConfiguration } from './log.js';
import { writeQuorum } from './membership.js';
import type { RaftNode, Timestamp } from './messages.js';

/** The replication state of one follower. */
export interface Progress {
  /** The index up to which its log is known to match the leader's. */
  matchIndex: number;
  /** The index of the next entry to send. */
  nextIndex: number;
  /** The highest heartbeat round that it has acknowledged. */
  round: number;
  /** Monotonic time of its last response. */
  lastContactMs: number;
  /** The timestamps of its last response; see `AppendResponse`. */
  leaseStart?: Timestamp;
  echo?: Timestamp;
  isSnapshotPending?: boolean;
  /** Whether it was a member at the last call of `update`. */
  wasMember?: boolean;
  /** The index of the entry that removed it from the configuration. */
  removalIndex?: number | undefined;
  /** The round whose acknowledgment proves that it knows its removal is committed. */
  finalRound?: number;
}

type Counter = 'matchIndex' | 'round';

/** Returns the highest value of a counter that at least `size` nodes have reached, including the leader. */
export function quorumValue(
  size: number,
  leaderValue: number,
  followers: readonly Pick<Progress, Counter>[],
  counter: Counter,
): number {
  // This runs for every response, so it avoids allocating and sorting a list, and avoids keyed property access.
  const isRound = counter === 'round';
  let highest = 0;
  for (let i = -1; i < followers.length; i++) {
    const candidate = i < 0 ? undefined : followers[i];
    const value = (isRound ? candidate?.round : candidate?.matchIndex) ?? leaderValue;
    if (value <= highest) continue;
    let count = leaderValue >= value ? 1 : 0;
    for (const follower of followers) if ((isRound ? follower.round : follower.matchIndex) >= value) count++;
    if (count >= size) highest = value;
  }
  return size > 0 ? highest : 0;
}

/**
 * Tracks every node that a leader replicates to: members, learners that are catching up before they join, and removed
 * members until they learn of their removal. Only members count toward quorums.
 */
export class ProgressTracker {
  readonly followers = new Map<string, Progress>();
  readonly #node: RaftNode;
  /** The progress of the members of one configuration, cached because every response needs it. */
  #cache: { readonly configuration: LoggedConfiguration; readonly voters: readonly Progress[] } | undefined;
  /** The configuration at the last `update`, if its members were the only followers. */
  #stableConfiguration: LoggedConfiguration | undefined;

  constructor(node: RaftNode) {
    this.#node = node;
    this.update([], 0, 0);
  }

  /** Starts tracking new members and learners, and stops tracking nodes that no longer need the log. */
  update(learners: readonly string[], commitIndex: number, round: number): void {
    const { host, log, membership } = this.#node;
    const { configuration } = membership;
    if (learners.length === 0 && this.#stableConfiguration === configuration) return;
    const wanted = [...configuration.members, ...learners].filter((node) => node !== host.id);
    for (const node of wanted) {
      const progress = this.followers.get(node) ?? {
        matchIndex: 0,
        nextIndex: log.lastIndex + 1,
        round: 0,
        lastContactMs: host.clock.monotonic(),
      };
      progress.wasMember = membership.has(node);
      progress.removalIndex = undefined;
      this.followers.set(node, progress);
    }
    for (const [node, progress] of this.followers) {
      if (wanted.includes(node)) continue;
      if (progress.wasMember) progress.removalIndex = configuration.at;
      progress.wasMember = false;
      if (this.#canDrop(progress, commitIndex, round)) this.followers.delete(node);
    }
    this.#cache = undefined;
    const hasOnlyMembers = [...this.followers.keys()].every((node) => membership.has(node));
    this.#stableConfiguration = hasOnlyMembers ? configuration : undefined;
  }

  matchIndexOf(node: string): number {
    return this.followers.get(node)?.matchIndex ?? 0;
  }

  /** Returns the highest index that is stored on `size` members. */
  replicatedIndex(size: number, leaderIndex: number): number {
    const index = quorumValue(size, this.#ifMember(leaderIndex), this.#countedReplicas(), 'matchIndex');
    return Math.min(index, this.#node.log.lastIndex);
  }

  /**
   * The highest index that is stored on both a write quorum and a majority. Every future leader has it, even if a member is
   * added or removed.
   */
  get majorityIndex(): number {
    const { log, membership } = this.#node;
    const size = Math.max(membership.sizeOf(writeQuorum), majorityOf(membership.members.length));
    return this.replicatedIndex(size, log.durableIndex);
  }

  /** Returns the highest heartbeat round that `size` members have acknowledged. */
  acknowledgedRound(size: number, leaderRound: number): number {
    return quorumValue(size, this.#ifMember(leaderRound), this.#voters(), 'round');
  }

  /** Returns the number of members, including the leader, that have responded since a monotonic time. */
  activeSince(timeMs: number): number {
    return this.#voters().filter(({ lastContactMs }) => lastContactMs > timeMs).length + this.#ifMember(1);
  }

  /** A leader that has removed itself does not count toward quorums. */
  #ifMember(leaderValue: number): number {
    return this.#node.membership.has(this.#node.host.id) ? leaderValue : 0;
  }

  #voters(): readonly Progress[] {
    const { configuration } = this.#node.membership;
    if (this.#cache?.configuration !== configuration) {
      this.#cache = {
        configuration,
        voters: configuration.members.flatMap((node) => this.followers.get(node) ?? []),
      };
    }
    return this.#cache.voters;
  }

  #countedReplicas(): readonly Progress[] {
    const { bugs, membership } = this.#node;
    if (!bugs.has('learner-counts') && !bugs.has('removed-counts')) return this.#voters();
    return [...this.followers].flatMap(([node, progress]) => {
      const isCounted = bugs.has(progress.removalIndex === undefined ? 'learner-counts' : 'removed-counts');
      return isCounted || membership.has(node) ? [progress] : [];
    });
  }

  /** Returns whether a non-member was only a learner, or knows that its removal is committed. */
  #canDrop(progress: Progress, commitIndex: number, round: number): boolean {
    const { removalIndex, matchIndex } = progress;
    if (removalIndex === undefined) return true;
    if (this.#node.bugs.has('removed-counts') || Math.min(matchIndex, commitIndex) < removalIndex)
      return false;
    progress.finalRound ??= round + 1;
    return progress.round >= progress.finalRound;
  }
}
