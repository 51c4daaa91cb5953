// The conversion shared by the formats of isolation checkers (Plume, DBCop, AWDIT), which list transactions by
// session and have no timestamps.

import { groupBy } from '../../base/collections.js';
import type { Value } from '../event.js';
import { parseNumber } from '../numbers.js';
import type { ForeignEvent } from './foreign-event.js';

/** A read or write in Elle's notation: `["r", key, value]` or `["w", key, value]`. */
export type Step = readonly [name: 'r' | 'w', key: Value, value: Value];

/** A transaction of a session. */
export interface SessionTransaction {
  /** One-based number of its first line. */
  readonly line: number;
  readonly session: Value;
  /** False if it was aborted. */
  readonly isCommitted: boolean;
  readonly steps: readonly Step[];
}

/** Parses a nonnegative integer without rounding. */
export const parseInteger = (digits: string): Value =>
  digits.length < 16 ? Number(digits) : (parseNumber(digits) ?? digits);

/**
 * Converts transactions to untimed events, with one process per session. Sessions are interleaved round-robin, which
 * makes the most readable timeline.
 *
 * As in DBCop, PolySI and Plume, keys initially contain 0. A read of 0 that no committed transaction wrote therefore
 * becomes a read of `null`.
 */
export function eventsOfSessions(transactions: readonly SessionTransaction[]): ForeignEvent[] {
  const writtenZero = new Set<Value>();
  const sessions = groupBy(transactions, ({ session }) => session);
  for (const { isCommitted, steps } of transactions) {
    if (!isCommitted) continue;
    for (const [name, key, value] of steps) if (name === 'w' && value === 0) writtenZero.add(key);
  }
  const events: ForeignEvent[] = [];
  let running = [...sessions.values()];
  for (let round = 0; running.length > 0; round++) {
    const current = running.map((session) => session[round] as SessionTransaction);
    for (const { line, session, steps } of current) {
      const value = steps.map((step): Step => (step[0] === 'r' ? ['r', step[1], null] : step));
      events.push({ line, type: 'invoke', process: session, f: 'txn', value });
    }
    for (const { line, session, isCommitted, steps } of current) {
      const value = steps.map((step): Step => {
        const isInitial = step[0] === 'r' && step[2] === 0 && !writtenZero.has(step[1]);
        return isInitial ? ['r', step[1], null] : step;
      });
      events.push({ line, type: isCommitted ? 'ok' : 'fail', process: session, f: 'txn', value });
    }
    running = running.filter(({ length }) => length > round + 1);
  }
  const [first] = events;
  if (first) events[0] = { ...first, isUntimed: true };
  return events;
}
