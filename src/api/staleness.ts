/** The quorums of a leaderless store: of `n` replicas `w` must acknowledge a write, and `r` must answer a read. */
export interface Quorum {
  readonly n: number;
  readonly w: number;
  readonly r: number;
}

/** Bounds of the smallest k; equal if it is known exactly. */
export interface Bounds {
  readonly atLeast: number;
  readonly atMost: number;
}

/** Reads that missed a similar number of newer acknowledged writes. */
export interface MissedBucket {
  readonly from: number;
  /** Maximum number of missed writes (inclusive). */
  readonly to: number;
  readonly reads: number;
}

/** Reads that were invoked a similar time after the acknowledgement of the newest write before them. */
export interface VisibilityBucket {
  readonly fromMs: number;
  /** Maximum time (exclusive), in milliseconds. */
  readonly toMs: number;
  /** Mean time of these reads, in milliseconds. */
  readonly meanMs: number;
  readonly reads: number;
  /** Number of reads that returned a version older than that write. */
  readonly stale: number;
}

/**
 * Staleness as clients observed it. Reads of the final phase are left out, because the harness made them after all
 * faults had healed.
 */
export interface Distributions {
  readonly reads: number;
  /** Number of reads that missed at least one newer write. */
  readonly stale: number;
  /** Reads by the number of newer acknowledged writes that they missed, without empty buckets. */
  readonly missed: readonly MissedBucket[];
  /**
   * Reads by the time since the newest write of their key was acknowledged, if there was one; without empty buckets.
   */
  readonly visibility: readonly VisibilityBucket[];
  /**
   * For stale reads, the time from the acknowledgement of the first write that they missed until they were invoked, in
   * milliseconds; absent if no read was stale.
   */
  readonly staleForMs?: {
    readonly p50: number;
    readonly p90: number;
    readonly p99: number;
    readonly max: number;
  };
}

/** The distance of a key from linearizability. */
export interface KeyStaleness {
  readonly key?: string;
  /** Bounds of the smallest k for which the key is k-atomic; 1 is linearizable. */
  readonly k: Bounds;
  /** Milliseconds by which the start of every read must be moved back to make the key linearizable. */
  readonly deltaMs: number;
  /** Milliseconds by which every operation must be extended to make the key linearizable. */
  readonly gammaMs: number;
}

/** The staleness that theory predicts for quorums like the target's. */
export interface Prediction extends Quorum {
  /**
   * Probabilities that a read misses at least 1, 2, … of the latest writes, if no replica outside the write quorum ever
   * gets a write.
   */
  readonly missAtLeast: readonly number[];
  /**
   * For each bucket of the observed visibility, the predicted share of stale reads with messages as slow as in this
   * run.
   */
  readonly staleShares: readonly number[];
}

/** The staleness of the reads in a history. */
export interface Staleness extends Omit<KeyStaleness, 'key'>, Distributions {
  /** The keys that are not linearizable, the worst first. If there are many, some are left out. */
  readonly keys: readonly KeyStaleness[];
  /** Number of keys that are not linearizable. */
  readonly staleKeys: number;
  /** Number of reads whose value no write can have produced; they are left out of all other figures. */
  readonly impossibleReads: number;
  readonly prediction?: Prediction;
}
