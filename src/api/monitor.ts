// Measurements of what faults did to a cluster, from which the nemesis decides whether each one had an effect.

/** A value that the simulator returns synchronously and a real cluster asynchronously. */
export type Measured<Result> = Result | Promise<Result>;

/** The state of a node's processes. A node is `running` if any of them is. */
export type ProcessState = 'running' | 'paused' | 'down';

/** The traffic on some links since the cluster started. */
export interface LinkCounters {
  /** What is counted: `messages` by a router, `packets` by a packet filter, and `segments` of data by a proxy. */
  readonly unit: 'messages' | 'packets' | 'segments';
  /** All traffic that entered the links, whether or not a fault affected it. */
  readonly sent: number;
  /** Traffic that a partition or packet loss dropped, or that a proxy held back in their place. */
  readonly dropped: number;
  /** Traffic that a clogged or slow link delayed. */
  readonly delayed: number;
  readonly corrupted: number;
  /** The number of connections that were reset. */
  readonly resets: number;
}

/** What faults have done to a node's disk since the cluster started. */
export interface DiskCounters {
  /** Writes, fsyncs and renames since the first operation. Counted only where a node could keep its data elsewhere. */
  readonly calls?: number;
  /** Writes and fsyncs that returned an injected error. */
  readonly failedCalls: number;
  readonly delayedSyncs: number;
  /** Fsyncs that reported success without making anything durable. */
  readonly ignoredSyncs: number;
  /** Unsynced writes and directory changes that were lost, wholly or in part. */
  readonly discardedWrites: number;
  /** Power failures that happened inside a write, fsync or rename. */
  readonly crashPoints: number;
  /** Files that were deleted, corrupted or replaced with an older version. */
  readonly damagedFiles: number;
}

/** The commands of an existing cluster whose effect another command can verify. */
export type VerifiableFault = 'kill' | 'pause' | 'partition' | 'setClock' | 'fillDisk';

/**
 * Observes a cluster independently of the commands that inject its faults. Each method returns undefined if the cluster
 * cannot observe that aspect.
 */
export interface FaultMonitor {
  process(node: string): Measured<ProcessState | undefined>;
  /** Returns the error of the wall clock in milliseconds, as the node's process reads it. Undefined while it is down. */
  clock(node: string): Measured<number | undefined>;
  /** Returns the counters that are available for a node's disk. */
  disk(node: string): Measured<Partial<DiskCounters> | undefined>;
  /** Returns the totals of directed links, each of which connects two nodes, or a node and `CLIENTS`. */
  links(links: readonly (readonly [from: string, to: string])[]): Measured<LinkCounters | undefined>;
  /**
   * Returns the connections on which faults cannot act, because they bypass a proxy. Each is a pair of nodes, or only the
   * node that accepted it if the other is unknown.
   */
  bypasses?(): Measured<readonly (readonly string[])[] | undefined>;
  /** Returns whether the user's own check finds a fault on a node, or on the link to it from the node `from`. */
  confirm?(fault: VerifiableFault, node: string, from?: string): Measured<boolean | undefined>;
}
