// The guarantees that the leaderless store claims under each combination of options.
//
// Intersecting quorums (w + r > n) are not enough for linearizability. A read must also leave its value on enough
// replicas that no later read misses it, and versions must respect real time, which wall clocks do not. Linearizability
// is local (Herlihy and Wing, TOPLAS 1990), so if it holds for each register, the causal guarantees across keys follow.

import type { Claim } from 'splitbrain';
import { withImplied } from 'splitbrain/checkers';
import { maxMembers } from './membership.js';
import { type LeaderlessOptions, replicasPerKey } from './options.js';

/** Allowance for a round trip within a region. A coordinator with a shorter timeout may never see a response. */
const LOCAL_ROUND_TRIP_MS = 100;

/** The workloads whose keys have siblings. All others use registers. */
const siblingWorkloads = ['counter', 'cart', 'wiki'];

/** Returns the number of replicas that are guaranteed to have a value once a read has returned it. */
const replicasAfterRead = ({ repair, w, r }: LeaderlessOptions): number =>
  ({ 'write-back': w, responders: r, async: 1, none: 1 })[repair];

/** Returns whether anti-entropy eventually synchronizes every key. */
const hasFullAntiEntropy = ({
  antiEntropyMs,
  antiEntropyKeys,
  spares,
  tombstoneMs,
}: LeaderlessOptions): boolean =>
  antiEntropyMs > 0 && antiEntropyKeys >= 100 && spares === 0 && tombstoneMs === 0;

/** Returns the guarantees that the store claims for a workload. */
export function claims(
  options: LeaderlessOptions,
  nodeCount: number,
  workload = '',
  roundTripMs = 0,
): readonly Claim[] {
  const { w, r, quorums, handoff, versions, spares, hintTtlMs, phaseTimeoutMs, antiEntropyMs } = options;
  const n = replicasPerKey(options, nodeCount);
  const hasSiblings = siblingWorkloads.includes(workload);
  const claimed = hasSiblings ? [] : registerClaims(options, nodeCount, workload === 'records');
  const hasUniqueDots = versions !== 'counter' && !(workload === 'wiki' && versions === 'client-ids');
  const isTimeoutSufficient = phaseTimeoutMs >= LOCAL_ROUND_TRIP_MS + roundTripMs;
  // A sloppy read that gives up on the replicas too soon is served by fallback nodes, which are empty after the handoff.
  const readsReplicas = handoff !== 'sloppy-quorum' || n === nodeCount || isTimeoutSufficient;
  const losesNoUpdates = quorums === 'all' && w + r > n && hintTtlMs === 0 && spares === 0 && readsReplicas;
  if (hasSiblings && hasUniqueDots && losesNoUpdates) claimed.push(...siblingClaims(options, n, workload));
  if (spares === 0 && isTimeoutSufficient && quorums === 'all') {
    claimed.push({
      guarantee: 'liveness',
      because: `a coordinator contacts all replicas and needs only max(w, r) = ${Math.max(w, r)} of them`,
    });
  }
  if (hasFullAntiEntropy(options) && (!hasSiblings || hasUniqueDots)) {
    claimed.push({
      guarantee: 'convergence',
      because: `anti-entropy synchronizes each replica with a peer every ${antiEntropyMs} ms`,
    });
  }
  return withImplied(claimed);
}

/** Returns the claims about counters, pages and carts, provided that no acknowledged update is lost. */
function siblingClaims(options: LeaderlessOptions, n: number, workload: string): Claim[] {
  if (workload === 'counter') {
    return [
      { guarantee: 'counter-total', because: 'each replica increments only its own entry of a G-counter' },
    ];
  }
  if (workload === 'wiki') {
    const because =
      'a save supersedes only the versions that its client has read, and the rest remain as siblings';
    return [{ guarantee: 'informed-overwrites', because }];
  }
  const because = 'a removal affects only the adds that it observed, and replicas merge their states';
  const claimed: Claim[] = options.carts === 'union' ? [] : [{ guarantee: 'set-total', because }];
  // Final reads must find every element that an earlier read returned, even if its add was never acknowledged.
  if (replicasAfterRead(options) > n - options.r || hasFullAntiEntropy(options)) {
    claimed.push({ guarantee: 'set-full', because });
  }
  return claimed;
}

function registerClaims(options: LeaderlessOptions, nodeCount: number, hasDeletes: boolean): Claim[] {
  const { w, r, order, quorums, handoff } = options;
  const isFullyReplicated = replicasPerKey(options, nodeCount) === nodeCount;
  const n = Math.min(replicasPerKey(options, nodeCount), maxMembers(options, nodeCount));
  const claimed: Claim[] = [
    {
      guarantee: 'integrity',
      because: 'replicas store only values that clients wrote, and a rejected write reaches no replica',
    },
  ];
  // After purging a tombstone, a replica accepts any version, however old.
  if (hasDeletes && options.tombstoneMs > 0) return claimed;
  // A node that is not a replica purges a key after the handoff.
  if (handoff === 'none' || isFullyReplicated) {
    claimed.push({
      guarantee: 'strong-eventual-consistency',
      because: 'versions are totally ordered, and each replica keeps the newest one that it has received',
    });
  }
  if (quorums !== 'all' || (handoff === 'sloppy-quorum' && !isFullyReplicated)) return claimed;

  const intersect = `w + r = ${w} + ${r} > n = ${n}, so every read quorum intersects every write quorum`;
  const repaired = replicasAfterRead(options);
  const isReadStable = repaired > n - r;
  const stable = `a read leaves its value on ${repaired} ≥ n − r + 1 = ${n - r + 1} replicas, so no later read misses it`;
  if (w + r > n) claimed.push({ guarantee: 'terry-read-your-writes', because: intersect });
  if (isReadStable) claimed.push({ guarantee: 'terry-monotonic-reads', because: stable });
  if (order !== 'counter' || w + r <= n) return claimed;

  const ordered = `${intersect}, and a write first queries a read quorum for the newest version`;
  claimed.push(
    { guarantee: 'read-your-writes', because: ordered },
    { guarantee: 'safe-register', because: ordered },
    { guarantee: 'regular-register', because: ordered },
    {
      guarantee: 'durability',
      because: `an acknowledged write is on the disks of ${w} replicas, and later writes get newer versions`,
    },
    {
      guarantee: 'record-total',
      because: `${ordered}; a tombstone is therefore newer than the record it deletes`,
    },
    {
      guarantee: 'write-quorum',
      copies: w,
      because: `a write is acknowledged after ${w} replicas have fsynced it`,
    },
  );
  if (!isReadStable) return claimed;

  claimed.push(
    { guarantee: 'monotonic-reads', because: stable },
    { guarantee: 'linearizability', because: `${ordered}; ${stable}` },
  );
  if (options.snapshot === 'double-collect') {
    claimed.push({
      guarantee: 'consistent-prefix',
      because: 'a multi-key read returns only after two consecutive passes over linearizable registers agree',
    });
  }
  return claimed;
}
