// Staleness metrics of a history of registers. `check/staleness` computes them.

/** The quorums of a leaderless store: of `n` replicas, `w` must acknowledge a write, and `r` must respond to a read. */
export interface Quorum {
  readonly n: number;
  readonly w: number;
  readonly r: number;
}

/** Bounds on the smallest k. They are equal if it is known exactly. */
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

/** Reads that began a similar time after the latest write was acknowledged. */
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

/** Staleness as clients observed it, excluding final reads. */
export interface Distributions {
  readonly reads: number;
  /** Number of reads that missed at least one newer write. */
  readonly stale: number;
  /** A histogram of reads by the number of newer acknowledged writes that they missed, without empty buckets. */
  readonly missed: readonly MissedBucket[];
  /** A histogram of reads by the time since the latest write to their key was acknowledged, without empty buckets. */
  readonly visibility: readonly VisibilityBucket[];
  /**
   * Percentiles of the time from the acknowledgment of the first missed write to the start of a stale read, in
   * milliseconds. Absent if no read was stale.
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
  /** Δ-atomicity: the number of milliseconds by which every read must start earlier to make the key linearizable. */
  readonly deltaMs: number;
  /** Γ-atomicity: the number of milliseconds by which every operation must be extended to make the key linearizable. */
  readonly gammaMs: number;
}

/** The staleness that probabilistically bounded staleness (PBS) predicts for the target's quorums. */
export interface Prediction extends Quorum {
  /**
   * The probabilities that a read misses at least 1, 2, … of the latest writes, assuming that writes reach only their
   * quorum.
   */
  readonly missAtLeast: readonly number[];
  /** The predicted fraction of stale reads in each bucket of `visibility`, given this run's message latencies. */
  readonly staleShares: readonly number[];
}

/** The staleness of the reads in a history. */
export interface Staleness extends Omit<KeyStaleness, 'key'>, Distributions {
  /** The keys that are not linearizable, worst first. The list may be truncated. */
  readonly keys: readonly KeyStaleness[];
  /** Number of keys that are not linearizable. */
  readonly staleKeys: number;
  /** The number of reads whose value no write could have produced. All other metrics exclude them. */
  readonly impossibleReads: number;
  readonly prediction?: Prediction;
}
