import { majorityOf } from '../parts/cluster.js';
import type { SingleLeaderBug } from './bugs.js';
import type { optionsFor } from './options-schema.js';

/** The options of the single-leader store, with all defaults filled in. */
export type SingleLeaderOptions = ReturnType<ReturnType<typeof optionsFor>['parse']>;

/**
 * Returns how many of `m` members must store a write, where `copies` refers to all `n` nodes. If `copies` is a majority
 * of all nodes, each node that is not a member lowers it by one, but never below a majority of the members.
 */
export function copiesNeeded({ acks }: SingleLeaderOptions, m: number, n: number): number {
  return acks < majorityOf(n) ? Math.min(acks, m) : Math.max(majorityOf(m), acks - (n - m));
}

/** Returns how many of `m` members, of `n` nodes in all, must vote for a new leader. */
export function votesNeeded(options: SingleLeaderOptions, m: number, n = m): number {
  switch (options.votes) {
    case 'self':
      return 1;
    case 'majority':
      return majorityOf(m);
    case 'intersecting':
      return Math.max(majorityOf(m), m - copiesNeeded(options, m, n) + 1);
  }
}

/**
 * Returns how many members prove by their answers that no other leader has been elected yet, not even by nodes that
 * already know of one member more or less.
 */
export function holdersNeeded(options: SingleLeaderOptions, m: number, n = m): number {
  const others = m - votesNeeded(options, m, n) + 1;
  return whyFixed(options, n) === undefined ? Math.max(others, majorityOf(m)) : others;
}

/**
 * Returns why the members of a store with these options cannot change; undefined if they can. Changing one node at a
 * time is safe if all quorums of two successive configurations overlap, and the leader always has the newest
 * configuration.
 */
export function whyFixed(options: SingleLeaderOptions, n: number): string | undefined {
  const { topology, votes, acks, candidate, partitions } = options;
  if (partitions > 1) return 'an operator speaks of the nodes, and each partition has members of its own';
  if (topology === 'chain') return 'a chain has the members that it began with';
  if (candidate !== 'newest') return `with candidate=${candidate} a leader need not know the newest members`;
  if (votes === 'intersecting' && acks < majorityOf(n)) {
    return `with copies=${acks}, less than a majority, and votes that meet them, quorums before and after a change need not meet`;
  }
  return undefined;
}

/** Returns the version of the storage format that a node writes and reads. The last nodes are upgraded first. */
export function storageVersion(
  { upgraded }: Pick<SingleLeaderOptions, 'upgraded'>,
  { id, nodes }: { readonly id: string; readonly nodes: readonly string[] },
): number {
  return nodes.indexOf(id) >= nodes.length - upgraded ? 2 : 1;
}

/** Returns whether any node answers reads because of a lease. */
export function usesLeases({ leaderReads, reads, topology, tailReads }: SingleLeaderOptions): boolean {
  if (reads === 'tail' && topology === 'chain') return tailReads === 'lease';
  return leaderReads === 'lease';
}

/**
 * Returns how many nodes suffice to elect a leader that clients find and that can write and read; undefined if the
 * store claims no such number.
 */
export function quorumSize(options: SingleLeaderOptions, n: number): number | undefined {
  const { acks, failover, followers, votes, fencing, rejoin, upgraded, consumers, spares } = options;
  // The quorum is a number of nodes, not certain ones, but consumers and spares do not count.
  if (consumers > 0 || spares > 0) return undefined;
  const isSound = votes !== 'self' && fencing === 'epochs' && rejoin === 'truncate' && upgraded === 0;
  if (!isSound || failover !== 'automatic' || followers !== 'redirect') return undefined;
  return Math.max(acks, votesNeeded(options, n), holdersNeeded(options, n));
}

/** Options with which a replica is started. */
export type ReplicaOptions = SingleLeaderOptions & { readonly bugs: readonly SingleLeaderBug[] };
