import type { LeaderlessBug } from './bugs.js';

/** The options of the leaderless store, with all defaults filled in. */
export type LeaderlessOptions = {
  /** Number of replicas of each key; 0: every node has every key. */
  readonly replicationFactor: number;
  /** Number of replicas that must have stored a write before it is acknowledged. */
  readonly w: number;
  /** Number of replicas that must answer a read, and the query phase of a write. */
  readonly r: number;
  /** The replicas that count: all, those in the coordinator's place, or for writes `w` in each place. */
  readonly quorums: 'all' | 'local' | 'each';
  /** Nodes that take a write in the place of replicas that do not answer. */
  readonly handoff: 'none' | 'hints' | 'sloppy-quorum';
  /** Time after which a hint is thrown away, in milliseconds; 0 for never. */
  readonly hintTtlMs: number;
  /** Pause between two comparisons of a replica with another one, in milliseconds; 0 for none. */
  readonly antiEntropyMs: number;
  /** Maximum number of keys that two replicas send each other at a time. */
  readonly antiEntropyKeys: number;
  readonly coordinator: 'node' | 'client';
  /** The order of versions: by counters, or by the time of the write. */
  readonly order: 'counter' | 'last-write-wins';
  /** Method by which a read repairs replicas that are behind. */
  readonly repair: 'none' | 'async' | 'responders' | 'write-back';
  /** Method by which a read of several keys reads them. */
  readonly snapshot: 'double-collect' | 'single-collect';
  /** Rule by which one version of an object replaces another one. */
  readonly versions: 'dotted' | 'single-vector' | 'counter' | 'client-ids';
  /** Whether a client sends the versions that it has read along with its next write. */
  readonly context: 'sent' | 'omitted';
  /** Who merges carts, and how. */
  readonly carts: 'observed-remove' | 'union' | 'tombstones';
  /** Time after which a replica forgets that a record was deleted, in milliseconds; 0 for never. */
  readonly tombstoneMs: number;
  /** Number of nodes, counted from the last, that are not members at the start. */
  readonly spares: number;
  /**
   * Method by which the members change: one at a time, each copying what a read quorum holds before it counts; or at once.
   */
  readonly join: 'bootstrap' | 'immediate';
  /** Maximum time for which the coordinator waits for a quorum in each phase. */
  readonly phaseTimeoutMs: number;
};

/** Returns the number of replicas of each key. */
export const copiesOn = (
  { replicationFactor }: Pick<LeaderlessOptions, 'replicationFactor'>,
  nodeCount: number,
): number => replicationFactor || nodeCount;

/** Options with which a replica is started. */
export type ReplicaOptions = LeaderlessOptions & { readonly bugs: readonly LeaderlessBug[] };
