import type { ConvergenceBound } from 'splitbrain';
import { HEARTBEATS } from './leadership.js';
import type { SingleLeaderOptions } from './options.js';

/** Maximum time for the answer to a heartbeat, in milliseconds, on a network without faults. */
const ANSWER_MS = 20;

/** Maximum duration of an election, in election timeouts: it takes up to two, and votes may be split twice. */
const ELECTION_TIMEOUTS = 6;

/** Returns whether a leader hears from its followers before it would take their silence as a reason to step down. */
export function canStayLeader(
  { demoteMs, electionTimeoutMs }: SingleLeaderOptions,
  roundTripMs: number,
): boolean {
  return demoteMs === 0 || demoteMs > electionTimeoutMs / HEARTBEATS + ANSWER_MS + roundTripMs;
}

/** Returns whether the pre-vote and the vote of an election can finish before the next election begins. */
export const canElect = ({ electionTimeoutMs }: SingleLeaderOptions, roundTripMs: number): boolean =>
  electionTimeoutMs > 2 * roundTripMs;

/** Returns the maximum duration of an election without faults, in milliseconds. */
export const electionMs = ({ electionTimeoutMs }: SingleLeaderOptions): number =>
  ELECTION_TIMEOUTS * electionTimeoutMs;

/** Returns how soon all replicas have all data after faults of these kinds have healed. This needs a leader. */
export function settling(
  options: SingleLeaderOptions,
  faultKinds: readonly string[],
  roundTripMs = 0,
): ConvergenceBound {
  const { failover, demoteMs, electionTimeoutMs, consumers, capture, transactionMs } = options;
  if (failover === 'manual' && (demoteMs > 0 || faultKinds.length > 0)) {
    return {
      withinMs: Infinity,
      because: 'with failover=manual nobody leads after a leader is gone, until an operator says who',
    };
  }
  if (!canElect(options, roundTripMs)) {
    return {
      withinMs: Infinity,
      because: `with electionTimeoutMs=${electionTimeoutMs} an election times out before votes from other regions arrive`,
    };
  }
  if (!canStayLeader(options, roundTripMs)) {
    return {
      withinMs: Infinity,
      because: `with demoteMs=${demoteMs} a leader steps down before its followers can have answered a heartbeat`,
    };
  }
  const captureMs = consumers > 0 && capture !== 'log' ? 2 * transactionMs : 0;
  return {
    withinMs: electionMs(options) + captureMs,
    because: `with electionTimeoutMs=${electionTimeoutMs}${captureMs > 0 ? ` and transactionMs=${transactionMs}` : ''} it may take longer than the run waited until somebody leads and all have caught up`,
  };
}
