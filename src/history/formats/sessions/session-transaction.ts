import type { Value } from '../../event.js';
import type { ForeignEvent } from '../foreign-event.js';
import { numberOf } from '../number-of.js';

/** A read or write of a transaction, as in Elle: `["r", key, value]` or `["w", key, value]`. */
export type Step = readonly [name: 'r' | 'w', key: Value, value: Value];

/** A transaction in a file that lists the transactions of each session, and no times. */
export interface SessionTransaction {
  /** Number of its first line, from 1. */
  readonly line: number;
  readonly session: Value;
  /** False if it was aborted. */
  readonly isCommitted: boolean;
  readonly steps: readonly Step[];
}

/** Returns the exact value of the digits of a key or value. */
export const wholeOf = (digits: string): Value =>
  digits.length < 16 ? Number(digits) : (numberOf(digits) ?? digits);

/**
 * Converts transactions to events without real times; a session is a process. The first transactions of all sessions come
 * first, then the second ones, and so on, because that is how timelines show them best.
 *
 * Keys hold 0 at first: a read of 0 that no committed transaction wrote becomes a read of `null`. The tools that have
 * these formats (DBCop, PolySI, Plume) judge it so.
 */
export function eventsOfSessions(transactions: readonly SessionTransaction[]): ForeignEvent[] {
  const zeros = new Set<Value>();
  const sessions = new Map<Value, SessionTransaction[]>();
  for (const transaction of transactions) {
    const { session, isCommitted, steps } = transaction;
    const others = sessions.get(session);
    if (others) others.push(transaction);
    else sessions.set(session, [transaction]);
    if (!isCommitted) continue;
    for (const [name, key, value] of steps) if (name === 'w' && value === 0) zeros.add(key);
  }
  const events: ForeignEvent[] = [];
  let running = [...sessions.values()];
  for (let turn = 0; running.length > 0; turn++) {
    const now = running.map((session) => session[turn] as SessionTransaction);
    for (const { line, session, steps } of now) {
      const value = steps.map((step): Step => (step[0] === 'r' ? ['r', step[1], null] : step));
      events.push({ line, type: 'invoke', process: session, f: 'txn', value });
    }
    for (const { line, session, isCommitted, steps } of now) {
      const value = steps.map((step): Step => {
        const isInitial = step[0] === 'r' && step[2] === 0 && !zeros.has(step[1]);
        return isInitial ? ['r', step[1], null] : step;
      });
      events.push({ line, type: isCommitted ? 'ok' : 'fail', process: session, f: 'txn', value });
    }
    running = running.filter(({ length }) => length > turn + 1);
  }
  const [first] = events;
  if (first) events[0] = { ...first, isUntimed: true };
  return events;
}
