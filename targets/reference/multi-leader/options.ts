import type { MultiLeaderBug } from './bugs.js';
import type { ConflictRuleName } from './objects/conflict-rules.js';

/** The options of the multi-leader store, with all defaults filled in. */
export type MultiLeaderOptions = {
  /** Paths on which writes travel between leaders. */
  readonly topology: 'all-to-all' | 'ring' | 'star' | 'tree';
  /** Number of followers of each leader: the nodes after it in its place, which take no writes. */
  readonly followers: number;
  /** Content of the messages between leaders: single writes, or all that a leader holds. */
  readonly exchange: 'writes' | 'states';
  /** Order in which a leader applies the writes of others. */
  readonly delivery: 'causal' | 'arrival';
  /** Whether writes name the nodes that they have passed. */
  readonly tags: 'on' | 'off';
  /** Clock by which writes are ordered. */
  readonly clock: 'hybrid' | 'wall';
  /** Leader that takes the writes of a key. */
  readonly writes: 'anywhere' | 'home' | 'home-with-failover' | 'unanimous';
  /** Where clients read: at their own node, or at the leader that is home to the key. */
  readonly reads: 'local' | 'home';
  /** Rule for several writes of a register that did not know of each other. */
  readonly conflicts: 'last-write-wins' | 'last-arrival' | ConflictRuleName;
  /** Whether a leader takes a save whose client has not seen the newest version. */
  readonly staleSaves: 'accepted' | 'rejected';
  /** Rule for an element that is added and removed at the same time. */
  readonly sets: 'add-wins' | 'remove-wins' | 'last-write-wins' | 'union';
  /** Time after which the removal of an element is forgotten; 0 for never. */
  readonly tombstoneMs: number;
  /** Content of a counter's write: the total of its leader, or one addition. */
  readonly counters: 'totals' | 'deltas';
  /** How typed letters find their place. */
  readonly texts: 'fugue' | 'logoot' | 'transformed';
  /** How rows get their ids. */
  readonly ids: 'interleaved' | 'sequential';
  /** Leaders at which a trigger counts each inserted row. */
  readonly triggers: 'none' | 'origin' | 'everywhere';
  /** Maximum pause, in milliseconds, between two attempts to reach another leader. */
  readonly retryMs: number;
};

/** Options with which a replica is started. */
export type ReplicaOptions = MultiLeaderOptions & { readonly bugs: readonly MultiLeaderBug[] };
