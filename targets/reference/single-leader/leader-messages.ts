import type { Body } from 'splitbrain/replica';
import type { Position } from '../parts/position.js';
import type { Stamp } from './progress.js';
import type { Entry } from './replicated-log.js';
import type { Snapshot } from './snapshot.js';
import type { ChainNews } from './topology.js';

/** Fields of all messages of a leader. They also say how far the log is committed, and that the leader still leads. */
export interface LeaderRequest extends Body, ChainNews {
  readonly term: number;
  readonly commit: number;
  /**
   * Time, by the leader's wall clock, at which its last confirmed round of messages began: no other leader had been
   * elected before. 0 if it does not know all acknowledged writes yet.
   */
  readonly wallMs: number;
  /** The follower's last stamp of its own clock before that, if lag is measured by echoes. */
  readonly echo?: Stamp;
  /**
   * Number of the leader's round of messages. An answer proves that no other leader was elected before the round began.
   */
  readonly round: number;
  /** Name of the leader, if another follower passes its message on. */
  readonly leader?: string;
}

/** The entries that follow `prev` in the leader's log. */
export interface AppendRequest extends LeaderRequest {
  readonly type: 'append';
  readonly prev: Position;
  readonly entries: readonly Entry[];
}

/** A snapshot for a follower that lacks entries which the leader's log no longer has. */
export interface SnapshotRequest extends LeaderRequest {
  readonly type: 'snapshot';
  readonly snapshot: Snapshot;
}

/** A follower's answer. */
export interface AppendAnswer extends Body {
  readonly type: 'append_ok';
  readonly term: number;
  readonly round: number;
  /** Index up to which its log equals the leader's; absent if the entries did not fit. */
  readonly match?: number;
  /** Index from which the leader should try next, if the entries did not fit; 0 if it needs a snapshot. */
  readonly retry?: number;
  /** The follower's clock when it answered; a lease to answer reads counts from then. */
  readonly stamp?: Stamp;
  /** The follower's clock when it answered, which the leader sends back if lag is measured by echoes. */
  readonly echo?: Stamp;
}
