/** A stamp of a node's monotonic clock. It can only be compared with others of the same life of that node. */
export interface Stamp {
  readonly life: number;
  readonly atMs: number;
}

/** Maximum number of entries in one message. */
export const BATCH = 64;

/** The progress of a follower, as its leader knows it. */
export interface Progress {
  /** Index up to which its log certainly equals the leader's. */
  match: number;
  /** Index of the next entry to send. */
  next: number;
  /** The newest round that it has answered. */
  round: number;
  /** Time at which it was last heard, by the leader's monotonic clock. */
  heardAt: number;
  /** Its newest stamp for leases, if it sends any. */
  stamp?: Stamp;
  /** Its newest stamp for measuring lag, if it sends any. */
  echo?: Stamp;
  /** True if it was a member when the followers were last reviewed. */
  wasMember: boolean;
  /** Index of the entry that ended its membership. */
  leavesAt: number | undefined;
  /** Round whose answer proves that a removed member knows that its removal is committed. */
  farewellRound?: number;
  /** True while a snapshot is being copied for it. */
  isCopying: boolean;
}

/**
 * Returns the greatest value that at least `count` nodes have reached: the leader, which is at `own`, and its
 * followers.
 */
export function reachedBy(
  count: number,
  own: number,
  followers: readonly Progress[],
  what: 'match' | 'round',
): number {
  // A leader calls this for every answer, so no list is made and sorted.
  let greatest = 0;
  for (let i = -1; i < followers.length; i++) {
    const candidate = i < 0 ? own : valueOf(followers[i] as Progress, what);
    if (candidate <= greatest) continue;
    let reached = own >= candidate ? 1 : 0;
    for (const follower of followers) if (valueOf(follower, what) >= candidate) reached++;
    if (reached >= count) greatest = candidate;
  }
  return count > 0 ? greatest : 0;
}

const valueOf = (follower: Progress, what: 'match' | 'round'): number =>
  what === 'match' ? follower.match : follower.round;
