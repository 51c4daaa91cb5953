import type { Body } from './message.js';
import type { Metrics } from './metrics.js';

/** A timer that can be cancelled until it fires. */
export interface Timer {
  cancel(): void;
}

/** The two clocks of a machine, in milliseconds (with fractions). */
export interface Clock {
  /** Returns the time of day. It can be wrong: jump, drift, run backwards. */
  wall(): number;
  /** Returns the time since an arbitrary start. It never runs backwards, whatever happens to the wall clock. */
  monotonic(): number;
}

/** A line of a file that holds a record. It becomes text only when something needs the text. */
export interface RecordLine {
  /** The record. It must not change any more. */
  readonly record: unknown;
  /** Returns the text of the line. */
  toString(): string;
}

/**
 * Files that survive a crash as far as they were synced. They hold text, and can only be appended to. So a crash can
 * have only one effect: what follows the last finished `sync` may be missing or cut off in the middle.
 */
export interface Disk {
  /** Returns the whole text of a file; empty if there is none. */
  read(file: string): string;
  /**
   * Appends text to a file. It is durable once a `sync` that began later has finished.
   * @throws Error when the disk refuses, for example because it is full; a replica that does not catch it ends
   */
  append(file: string, text: string): void;
  /**
   * Cuts the file to its first `length` characters of ASCII text, for example to remove a torn tail during recovery.
   */
  truncate(file: string, length: number): void;
  /**
   * Makes everything appended so far durable, then calls back, in the order of the calls. If that fails, it calls
   * `failed`; without `failed`, the replica ends.
   */
  sync(file: string, done: () => void, failed?: () => void): void;
  /**
   * Appends a record as `append` does its text. Only simulated disks have this: they need the text only when a crash
   * tears it, a bit flips, or the file is read, and making it takes a tenth of a simulation.
   */
  appendLine?(file: string, line: RecordLine): void;
  /** Returns the lines of a file; undefined if some of it is plain text, or was damaged, and so must be read. */
  lines?(file: string): readonly RecordLine[] | undefined;
}

/** The arrival of a write at a replica. The replica either stored it, or ignored it because it has something newer. */
export interface AppliedWrite {
  readonly key: string;
  /**
   * Position of the write in the order of the key's versions, which is the same on all replicas. It is compared part by
   * part.
   */
  readonly version: readonly (number | string)[];
  /** The value that was written. */
  readonly value: unknown;
  /** The value that the replica shows from now on. */
  readonly holds: unknown;
}

/**
 * The only interface between a replica and the rest of the world. It makes the same replica run in a simulation, as a
 * process and in a container: a replica uses no globals, no I/O, no other clock and no other source of randomness.
 *
 * Everything is a callback and runs to completion; a replica has no threads and uses no promises.
 */
export interface Host {
  /** Name of this node, such as `n1`. */
  readonly id: string;
  /** Names of all nodes of the cluster, this one included, in a fixed order. */
  readonly nodes: readonly string[];
  readonly clock: Clock;
  readonly disk: Disk;
  /** Runs `action` once, after `delayMs` on the monotonic clock. */
  after(delayMs: number, action: () => void): Timer;
  /**
   * Sends a message to a node, or an answer to a client. Messages may be lost, delayed, duplicated or reordered.
   * Damaged ones are dropped before they are received (see `hearsDamaged`).
   */
  send(to: string, body: Body): void;
  /** Returns a random number, uniform in [0, 1), from the run's seed. */
  random(): number;
  /** Writes a line to the node's log. */
  log(text: string): void;
  /**
   * Reports a write that the replica has just received, also during recovery. Only simulations listen, to check the
   * checkers. The replica's behaviour must not depend on it.
   */
  record?(arrival: AppliedWrite): void;
  /**
   * Marks that a rare state was reached, one of the target's `probes`: a campaign that never reached it has not tested
   * it. The replica's behaviour must not depend on it.
   */
  probe?(name: string): void;
  /**
   * Reports metrics of the replica. Each is valid until it is reported again; a replica that starts again reports all
   * of them. `leads` is the term in which the replica believes to be the leader, or null. `position` is its position in
   * a log that all nodes share. A target can add others, such as `hints`. Reports show them along time. A node with
   * several replicas names the replica before a dot: `p2.leads`. The replica's behaviour must not depend on it.
   */
  metrics?(metrics: Metrics): void;
}

/** A running replica, which receives messages from other nodes and from clients. */
export interface Replica {
  receive(from: string, body: Body): void;
  /**
   * True if the replica checks no checksums, and so receives messages that were damaged on the way. Only a simulation
   * damages messages. By default damaged messages are dropped.
   */
  readonly hearsDamaged?: boolean;
}

/** Starts a replica on a host, and recovers its state from the host's disk. Called again after every crash. */
export type StartReplica<Options = Record<string, unknown>> = (host: Host, options: Options) => Replica;
