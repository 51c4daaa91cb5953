// A linear-time fast path for long histories that are sequentially consistent.

import { zeros } from '../../base/int-list.js';
import { memoize } from '../../base/memoize.js';
import type { Registers } from '../register/registers.js';
import { type Trace, traceOf, versionsOf } from './trace.js';

/**
 * Minimum number of events for the fast path. Shorter histories take only milliseconds to analyze in full, which lets
 * the causal checkers cross-check each other.
 */
const MIN_EVENTS = 20_000;

/**
 * Returns true if a long history fits the first-seen order, in which case all causal guarantees hold. False proves
 * nothing.
 */
export const passesFastPath = memoize(
  (registers: Registers): boolean =>
    registers.reads.length + registers.versions.length >= MIN_EVENTS &&
    fitsFirstSeenOrder(traceOf(registers)),
);

/**
 * Returns whether a history is sequentially consistent when each key's writes are ordered by when they were first
 * acknowledged or read. For a given write order, this takes linear time regardless of the number of sessions (Gibbons
 * and Korach, "Testing shared memories", SIAM J. Comput. 1997): each session runs until its next event is blocked.
 */
export function fitsFirstSeenOrder(trace: Trace): boolean {
  const { events, keys, sessionStart, isWrite, key, impossible } = trace;
  if (impossible.length > 0) return false;
  const { versionOf, current, unread } = versionsOf(trace);
  const replaced = replacedVersions(trace);
  const next = sessionStart.slice(0, -1);
  /** For each version, a linked list of the sessions that wait for it to be written or fully read. */
  const firstWaiting = zeros(events + keys).fill(-1);
  const nextWaiting = zeros(next.length);
  const ready = [...next.keys()];
  let left = events;
  for (let session = ready.pop(); session !== undefined; session = ready.pop()) {
    let event = next[session] as number;
    for (; event < (sessionStart[session + 1] as number); event++, left--) {
      const needed = isWrite[event] ? (replaced[event] as number) : versionOf(event);
      if (current[key[event] as number] !== needed || (isWrite[event] && unread[needed] !== 0)) {
        nextWaiting[session] = firstWaiting[needed] as number;
        firstWaiting[needed] = session;
        break;
      }
      if (isWrite[event]) current[key[event] as number] = event;
      else if (--(unread[needed] as number) > 0) continue;
      const changed = isWrite[event] ? event : needed;
      for (let waiter = firstWaiting[changed] as number; waiter >= 0; waiter = nextWaiting[waiter] as number)
        ready.push(waiter);
      firstWaiting[changed] = -1;
    }
    next[session] = event;
  }
  return left === 0;
}

/** Returns the version that each write overwrites in the first-seen order. */
function replacedVersions({ events, keys, key, writesByFirstSeen }: Trace): Int32Array {
  const replaced = zeros(events);
  const last = Int32Array.from({ length: keys }, (_, index) => events + index);
  for (const write of writesByFirstSeen()) {
    replaced[write] = last[key[write] as number] as number;
    last[key[write] as number] = write;
  }
  return replaced;
}
