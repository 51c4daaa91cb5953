import type { Claim } from 'splitbrain';
import { RECOVERY_MS, withImplied } from 'splitbrain/checkers';
import { replicaCount } from './consumers.js';
import { HEARTBEATS } from './leadership.js';
import { quorumSize, type SingleLeaderOptions, votesNeeded } from './options.js';
import { canElect, canStayLeader, electionMs } from './settling.js';

/**
 * Returns the guarantees that the store promises. They all rest on one order, the log of the leaders. There is only one
 * such order if only one node can lead in a term, no node leads without all acknowledged writes, and acknowledged
 * writes are never rolled back. If keys are spread over several logs, each key still has a single one. So guarantees
 * about single keys hold, and with them linearizability, which is local (Herlihy and Wing, TOPLAS 1990).
 */
export function claims(
  options: SingleLeaderOptions,
  n: number,
  _workload?: string,
  roundTripMs = 0,
): readonly Claim[] {
  return withImplied(ownClaims(options, replicaCount(options, n), roundTripMs));
}

function ownClaims(options: SingleLeaderOptions, n: number, roundTripMs: number): readonly Claim[] {
  const { acks } = options;
  const votes = votesNeeded(options, n);
  const kept: Claim[] = [
    {
      guarantee: 'integrity',
      because: 'the log has only what a client wrote, and a refused write is not in it',
    },
  ];
  const isOneHistory =
    options.fencing === 'epochs' &&
    options.rejoin === 'truncate' &&
    votes > n / 2 &&
    options.firstChange === 'current-term' &&
    options.ackOn === 'fsync' &&
    isSameEverywhere(options, n) &&
    consumersMissNothing(options) &&
    (options.snapshots === 'exact' || options.snapshots === 'fuzzy') &&
    options.appliedIndex === 'atomic';
  // With commitRule=replica-count a new leader appends no entry of its own. Until a client writes, nothing truncates a follower's
  // longer log, so the follower may keep showing entries that the leader lacks.
  if (isOneHistory && options.commitRule === 'current-term') {
    kept.push({
      guarantee: 'convergence',
      because:
        'one leader for each term, whom all others follow, and who goes back to the last common (term, position) takes the rest from it',
    });
  }
  if (isOneHistory && options.ids === 'epoch') {
    kept.push(...uniqueIds('one leader for each term gives out the ids that begin with it'));
  }
  const quorum = quorumSize(options, n);
  if (
    isOneHistory &&
    quorum !== undefined &&
    canBeFresh(options, roundTripMs) &&
    recoversSoon(options, roundTripMs)
  ) {
    kept.push({
      guarantee: 'liveness',
      because: `any ${quorum} of ${n} nodes elect a leader, who needs no more of them, and followers say who it is`,
    });
  }
  const isDurable =
    isOneHistory &&
    options.candidate === 'newest' &&
    options.commitRule === 'current-term' &&
    options.degradeMs === 0 &&
    options.synchronousCommit === 'always' &&
    votes + acks > n;
  if (!isDurable) return kept;

  const overlap = `a write is acknowledged when it is on the disks of ${acks} of ${n} nodes, and ${votes} must agree to a new leader: one of them has it, and lets nobody lead who has not`;
  kept.push(
    { guarantee: 'durability', because: overlap },
    { guarantee: 'write-quorum', copies: acks, because: overlap },
  );
  kept.push(...objectClaims(options, overlap));
  if (options.leaderVisibility !== 'committed' || options.followerVisibility !== 'committed') return kept;

  const prefix = 'every node shows what a beginning of the one log makes of the data';
  kept.push({ guarantee: 'log-prefix', because: prefix });
  // With several logs each node shows a prefix of each, but these prefixes need not have existed together. The same is
  // true of single keys.
  if (!(options.partitions > 1) && (options.apply !== 'parallel' || options.reads === 'leader')) {
    kept.push({
      guarantee: 'consistent-prefix',
      because: `${prefix}, and reads several keys at one place`,
    });
  }
  return [...kept, ...readClaims(options, overlap)];
}

/**
 * Returns the guarantees for objects other than registers. They follow from a log that loses nothing and whose entries
 * are executed exactly once.
 */
function objectClaims(
  { ids, lockTtlMs, resource, leaderVisibility, followerVisibility }: SingleLeaderOptions,
  because: string,
): Claim[] {
  return [
    { guarantee: 'counter-total', because },
    // An element that a read has shown must stay, but an entry that is shown before it commits may be rolled back.
    ...(leaderVisibility === 'appended' || followerVisibility === 'received'
      ? []
      : [{ guarantee: 'set-full' as const, because }]),
    { guarantee: 'record-total', because },
    ...(ids === 'counter' ? uniqueIds(because) : []),
    ...(lockTtlMs === 0
      ? [{ guarantee: 'mutual-exclusion' as const, because: `${because}; locks do not time out` }]
      : []),
    ...(resource === 'fenced'
      ? [{ guarantee: 'fencing' as const, because: `${because}; the resource refuses older tokens` }]
      : []),
  ];
}

/**
 * Returns the guarantees of ids that are never given out twice. A second system that remembers ids for longer can then
 * never confuse two rows.
 */
function uniqueIds(because: string): Claim[] {
  return [
    { guarantee: 'unique-ids', because },
    { guarantee: 'own-row', because },
  ];
}

/** Returns the guarantees that hold if reads are answered by a node that has all acknowledged writes. */
function linearizable(because: string): Claim[] {
  return [
    { guarantee: 'linearizability', because },
    { guarantee: 'counter-bounds', because },
    { guarantee: 'set-recency', because },
  ];
}

/** Returns whether a leader is elected and answers again within the time that liveness allows for recovery. */
function recoversSoon(options: SingleLeaderOptions, roundTripMs: number): boolean {
  const { leaderReads, leaseMs, electionTimeoutMs } = options;
  const keepsLease = leaderReads !== 'lease' || leaseMs > electionTimeoutMs / HEARTBEATS + roundTripMs;
  return (
    canElect(options, roundTripMs) &&
    canStayLeader(options, roundTripMs) &&
    keepsLease &&
    electionMs(options) <= RECOVERY_MS
  );
}

/**
 * Returns whether a follower that receives every heartbeat can prove that its data are fresh enough. The age that it
 * can prove is that of one of the last three heartbeats.
 */
function canBeFresh(
  { reads, maxLagMs, electionTimeoutMs }: SingleLeaderOptions,
  roundTripMs: number,
): boolean {
  return reads !== 'fresh' || maxLagMs >= electionTimeoutMs + 2 * roundTripMs;
}

/** Returns whether every entry of the log has the same effect on all nodes, whatever statement it comes from. */
function isSameEverywhere(
  { logFormat, upgraded, rowIdentity, sequences }: SingleLeaderOptions,
  n: number,
): boolean {
  switch (logFormat) {
    case 'rows':
      return rowIdentity === 'key' && sequences === 'shipped';
    case 'pages':
      return upgraded % n === 0;
    // A trigger records the node on which it runs, even if the values of the statement's own functions are fixed.
    case 'statements':
    case 'seeded-statements':
    case 'fixed-statements':
      return false;
  }
}

/** Returns whether consumers of changes take and can read all changes, and get them in an order in which none is skipped. */
function consumersMissNothing({
  consumers,
  capture,
  logFormat,
  consumerPrefix,
}: SingleLeaderOptions): boolean {
  if (consumers > 0 && consumerPrefix !== '') return false;
  return consumers === 0 || capture === 'commit-order' || (capture === 'log' && logFormat === 'rows');
}

/** Returns the guarantees of reads, if every node shows a prefix of one log that is never rolled back. */
function readClaims(options: SingleLeaderOptions, overlap: string): Claim[] {
  // A node that grants a lease elects no other leader for an election timeout.
  const leaseIsSure = options.leaseClock === 'monotonic' && options.leaseMs <= options.electionTimeoutMs;
  const leaderIsSure =
    options.leaderReads === 'read-index' || (options.leaderReads === 'lease' && leaseIsSure);
  switch (options.reads) {
    case 'leader':
      if (!leaderIsSure) return [];
      return linearizable(
        `${overlap}; reads are answered by a leader who makes sure that nobody replaced it`,
      );
    case 'tail':
      // The tail confirms an entry before its workers have made it visible.
      if (options.topology === 'chain' && options.apply !== 'serial') return [];
      if (options.topology === 'chain' ? options.tailReads !== 'lease' || !leaseIsSure : !leaderIsSure)
        return [];
      return linearizable(
        `${overlap}; reads are answered where the log comes last, as long as the leader lets nobody else answer them`,
      );
    case 'central-token':
      if (!leaderIsSure) return [];
      return linearizable(
        `${overlap}; a replica answers a read only when it has all that the leader had committed when the read began`,
      );
    case 'token':
    case 'position-token':
      if (options.partitions > 1 || options.apply === 'parallel') return sessionsKeyByKey(options, overlap);
      return [
        {
          guarantee: 'sequential-consistency',
          because: `${overlap}; a session reads only where all that it has written and seen is there, so it moves forward along one log`,
        },
      ];
    case 'own-writes-at-leader':
      if (!leaderIsSure) return [];
      return [
        {
          guarantee: 'read-your-writes',
          because: `${overlap}; keys that a session has written it reads at the leader`,
        },
      ];
    case 'fresh':
      if (options.lag !== 'echoes') return [];
      return [
        {
          guarantee: 'bounded-staleness',
          maxStaleMs: options.maxLagMs,
          because: `${overlap}; a replica answers only when it shows all that was acknowledged ${options.maxLagMs} ms ago, by its own clock alone`,
        },
      ];
    case 'any':
    case 'leader-after-write':
    case 'wall-clock-token':
    case 'sticky':
      return [];
  }
}

/**
 * Returns the guarantees of sessions with positions if nodes do not show a prefix of one log. This is so if there are
 * several logs, or if a follower shows an entry before earlier ones of other keys.
 *
 * Each key is in one log, and the session never goes back in it: an answer says up to which position its rows include
 * the log. So guarantees about single keys hold. Guarantees about several keys also need that a session's token
 * includes what the writers of the rows that it read had seen. The order in which leaders appended entries, over all
 * logs, is then consistent with causality. But a session need not see the writes of others in that order, so neither
 * sequential consistency nor causal memory follows.
 */
function sessionsKeyByKey({ dependencies, apply }: SingleLeaderOptions, overlap: string): Claim[] {
  const forward = `${overlap}; a session reads each partition only where all that it has written and seen there is`;
  const claimed: Claim[] = [
    { guarantee: 'read-your-writes', because: forward },
    { guarantee: 'monotonic-reads', because: forward },
  ];
  if (dependencies !== 'tracked' || apply === 'parallel') return claimed;
  return [
    ...claimed,
    {
      guarantee: 'causal-convergence',
      because: `${forward}, and what was seen by those who wrote what it has read`,
    },
  ];
}
