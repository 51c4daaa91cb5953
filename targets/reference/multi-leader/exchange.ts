import type { Body } from 'splitbrain/replica';
import type { VersionVector, WriteId } from '../parts/version-vector.js';
import type { Write } from './write.js';

/** Keeps a leader's writes and exchanges them with the other leaders. */
export interface Exchange {
  /** All writes that have been applied here, and those that their leaders had seen. */
  readonly seen: VersionVector;
  /** Number of this leader's last write when it started; 0 if there was none. */
  readonly lastNumber: number;
  /** Makes a write of this leader durable and applies it, then calls back. Others get it afterwards. */
  take(write: Write, done: () => void): void;
  /** Handles a message of another leader; returns false if it is about something else. */
  receive(from: string, body: Body): boolean;
  /** Chooses the paths anew, for these leaders. */
  connect(members: readonly string[]): void;
  /** Returns whether all leaders to which this one sends its writes have said that they have this one. */
  isEverywhere(write: WriteId): boolean;
}
