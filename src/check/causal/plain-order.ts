import { zeros } from '../../base/int-list.js';
import { memoize } from '../../base/memoize.js';
import type { Registers } from '../register/registers.js';
import { INITIAL, type Trace, traceOf } from './trace.js';

/**
 * Minimum number of events for which the plain order is tried. Shorter histories are analysed in full within milliseconds, so
 * that the causal checkers go on checking each other there.
 */
const MANY_EVENTS = 20_000;

/** Returns true if a long history fits the plain order, so that all causal guarantees hold. False proves nothing. */
export const isPlainlySequential = memoize(
  (registers: Registers): boolean =>
    registers.reads.length + registers.versions.length >= MANY_EVENTS && fitsPlainOrder(traceOf(registers)),
);

/**
 * Returns whether a history is sequentially consistent with the _plain order_ of each key's writes: that in which they were first
 * seen, by an acknowledgement or a read. With a given order of writes the question takes linear time,
 * however many sessions there are (Gibbons and Korach, "Testing shared memories", SIAM J. Comput. 1997): each session goes on until
 * its next event has to wait for another one.
 */
export function fitsPlainOrder(trace: Trace): boolean {
  const { events, keys, sessionStart, isWrite, source, key, impossible } = trace;
  if (impossible.length > 0) return false;
  // A version is the event of its write, or `events + key` for an initial value.
  const versionOf = (read: number): number =>
    source[read] === INITIAL ? events + (key[read] as number) : (source[read] as number);
  const replaced = replacedVersions(trace);
  /** For each version, the number of its reads that have not happened yet. */
  const unread = zeros(events + keys);
  for (let event = 0; event < events; event++) if (!isWrite[event]) (unread[versionOf(event)] as number)++;
  const holds = Int32Array.from({ length: keys }, (_, one) => events + one);
  const next = sessionStart.slice(0, -1);
  /** For each version, a linked list of the sessions that wait until it is written, or read by all. */
  const firstWaiting = zeros(events + keys).fill(-1);
  const nextWaiting = zeros(next.length);
  const ready = [...next.keys()];
  let left = events;
  for (let session = ready.pop(); session !== undefined; session = ready.pop()) {
    let event = next[session] as number;
    for (; event < (sessionStart[session + 1] as number); event++, left--) {
      const needed = isWrite[event] ? (replaced[event] as number) : versionOf(event);
      if (holds[key[event] as number] !== needed || (isWrite[event] && unread[needed] !== 0)) {
        nextWaiting[session] = firstWaiting[needed] as number;
        firstWaiting[needed] = session;
        break;
      }
      if (isWrite[event]) holds[key[event] as number] = event;
      else if (--(unread[needed] as number) > 0) continue;
      const changed = isWrite[event] ? event : needed;
      for (let one = firstWaiting[changed] as number; one >= 0; one = nextWaiting[one] as number)
        ready.push(one);
      firstWaiting[changed] = -1;
    }
    next[session] = event;
  }
  return left === 0;
}

/** Returns, for the event of each write, the version before it in the plain order. */
function replacedVersions({ events, keys, key, writesBySight }: Trace): Int32Array {
  const replaced = zeros(events);
  const last = Int32Array.from({ length: keys }, (_, one) => events + one);
  for (const write of writesBySight()) {
    replaced[write] = last[key[write] as number] as number;
    last[key[write] as number] = write;
  }
  return replaced;
}
