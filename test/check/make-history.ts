import type { HistoryEvent, Value } from '../../src/history/event.js';
import type { History } from '../../src/history/operation.js';
import { pair } from '../../src/history/pair.js';

/** An operation in the short form of tests; times are small numbers. */
export interface Draft {
  readonly process: number;
  readonly f: string;
  readonly key?: string;
  /** The value that was written or read. */
  readonly value: Value;
  /** The argument; absent for a write, whose argument is its value, and if there is none. */
  readonly input?: Value;
  readonly invoked: number;
  /** Time of the completion; absent if there is none. */
  readonly ended?: number;
  /** Type of the completion. Default: `ok`. */
  readonly type?: 'ok' | 'fail' | 'info';
  readonly node?: string;
  readonly user?: string;
  readonly final?: true;
}

/** Returns a write. `w(1, 'x', 7, 0, 5)`: process 1 writes 7 to x between times 0 and 5. */
export function w(process: number, key: string, value: Value, invoked: number, ended?: number): Draft {
  return { process, f: 'write', key, value, invoked, ...(ended !== undefined && { ended }) };
}

/** Returns a read that returned this value, with the arguments of `w`. */
export function r(process: number, key: string, value: Value, invoked: number, ended: number): Draft {
  return { process, f: 'read', key, value, invoked, ended };
}

/** Returns a multi-key read that returned these values. */
export function m(process: number, value: { [key: string]: Value }, invoked: number, ended: number): Draft {
  return { process, f: 'multi-read', value, invoked, ended };
}

/** Returns a final inspection of a replica that stores these values. */
export function inspect(
  node: string,
  values: { [key: string]: Value },
  invoked: number,
  ended: number,
): Draft {
  const value = Object.fromEntries(
    Object.entries(values).map(([key, held]) => [key, { value: held, version: '1@n1' }]),
  );
  return { process: 1000 + invoked, f: 'inspect', value, invoked, ended, node, final: true };
}

/**
 * Returns the events of these operations. At equal times invocations come first, so that operations that only touch
 * count as concurrent, unless they belong to one process.
 */
export function eventsOf(drafts: readonly Draft[]): HistoryEvent[] {
  const events: { -readonly [K in keyof HistoryEvent]: HistoryEvent[K] }[] = [];
  const add = (draft: Draft, type: HistoryEvent['type'], value: Value, time: number): void => {
    const { process, f, key, node, user, final } = draft;
    const event: (typeof events)[number] = { index: 0, process, f, type, value, time };
    if (key !== undefined) event.key = key;
    if (node) event.node = node;
    if (user !== undefined) event.user = user;
    if (final) event.final = final;
    events.push(event);
  };
  for (const draft of drafts) {
    const { f, value, invoked, ended, type = 'ok', input = f === 'write' ? value : null } = draft;
    add(draft, 'invoke', input, invoked);
    if (ended !== undefined) add(draft, type, value, ended);
  }
  // The sort is stable, so operations that begin and end at the same time, or belong to one process, keep their order.
  const order = ({ type }: HistoryEvent): number => (type === 'invoke' ? 0 : 1);
  events.sort((a, b) => a.time - b.time || order(a) - order(b));
  for (const [index, event] of events.entries()) event.index = index;
  return events;
}

export function makeHistory(...drafts: readonly Draft[]): History {
  return pair(eventsOf(drafts));
}

/** Returns the part of a history with these operations, which keep their indexes. */
export function restrict(history: History, indexes: Iterable<number>): History {
  const kept = new Set(indexes);
  return { ...history, operations: history.operations.filter(({ index }) => kept.has(index)) };
}
