// The voting members and the sizes of their quorums. In the functions below, `m` of the cluster's `n` nodes are members.

import { initialMembers, majorityOf } from '../parts/cluster.js';
import type { LoggedConfiguration, ReplicatedLog } from './log.js';
import type { Context, SingleLeaderOptions } from './options.js';

/**
 * Returns the number of members that must store a write. If `acks` is at least a majority of all nodes, each non-member
 * lowers it by one, down to a majority of the members.
 */
export function writeQuorum({ acks }: SingleLeaderOptions, m: number, n: number): number {
  return acks < majorityOf(n) ? Math.min(acks, m) : Math.max(majorityOf(m), acks - (n - m));
}

/** Returns the number of members that must vote for a new leader. */
export function electionQuorum(options: SingleLeaderOptions, m: number, n: number): number {
  switch (options.votes) {
    case 'self':
      return 1;
    case 'majority':
      return majorityOf(m);
    case 'intersecting':
      return Math.max(majorityOf(m), m - writeQuorum(options, m, n) + 1);
  }
}

/**
 * Returns the number of members whose responses prove that no other leader has been elected, even in a configuration with
 * one member more or less.
 */
export function readQuorum(options: SingleLeaderOptions, m: number, n: number): number {
  const intersecting = m - electionQuorum(options, m, n) + 1;
  return fixedMembershipReason(options, n) === undefined
    ? Math.max(intersecting, majorityOf(m))
    : intersecting;
}

/**
 * Returns why these options rule out membership changes, or undefined if they do not. Single-server changes are safe only
 * if the quorums of consecutive configurations intersect and a leader always has the latest configuration.
 */
export function fixedMembershipReason(options: SingleLeaderOptions, n: number): string | undefined {
  const { topology, votes, acks, candidate, partitions } = options;
  if (partitions > 1) return 'each partition has a separate membership';
  if (topology === 'chain') return 'a chain has a fixed membership';
  if (candidate !== 'newest')
    return `with candidate=${candidate}, a leader may lack the latest configuration`;
  if (votes === 'intersecting' && acks < majorityOf(n)) {
    return `with acks=${acks} and votes=intersecting, quorums of consecutive configurations may not intersect`;
  }
  return undefined;
}

/** One node's view of the membership: the latest configuration in its log, committed or not (Ongaro's thesis, 4.1). */
export class Membership {
  readonly #context: Context;
  readonly #log: ReplicatedLog;
  readonly #initial: LoggedConfiguration;

  constructor(context: Context, log: ReplicatedLog) {
    this.#context = context;
    this.#log = log;
    this.#initial = { members: initialMembers(context.host.nodes, context.options.spares), order: 0, at: 0 };
  }

  get configuration(): LoggedConfiguration {
    return this.#log.configuration ?? this.#initial;
  }

  get members(): readonly string[] {
    return this.configuration.members;
  }

  has(node: string): boolean {
    return this.members.includes(node);
  }

  /**
   * Returns whether this node can be leader. A removed node can until its removal is committed, because it may be the only
   * node that has that entry.
   */
  isEligible(commitIndex: number): boolean {
    const { id } = this.#context.host;
    if (this.has(id)) return true;
    const removalIndex = this.configuration.at;
    const previous = this.#log.configurationAt(removalIndex - 1) ?? this.#initial;
    return removalIndex > commitIndex && previous.members.includes(id);
  }

  /** Returns the current size of a kind of quorum, such as `writeQuorum`. */
  sizeOf(quorum: typeof writeQuorum): number {
    const { host, options, bugs } = this.#context;
    const { members } = bugs.has('stale-quorum-size') ? this.#initial : this.configuration;
    return quorum(options, members.length, host.nodes.length);
  }
}
