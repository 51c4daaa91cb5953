import { stream } from '../../src/base/random.js';
import type { Value } from '../../src/history/event.js';
import type { History, Operation } from '../../src/history/operation.js';

/** The size of the history, and the behaviour of clients and copies. */
export interface LagShape {
  readonly seed: string;
  readonly operations: number;
  readonly keys: number;
  readonly sessions: number;
  /** Maximum number of log entries, exclusive, that a session's copy lags behind. */
  readonly maxLag: number;
}

/**
 * Returns a history of a store with one log of writes, in which each session reads from a copy that lags behind. Before a
 * session writes, its copy catches up. The history is sequentially consistent, with everything that this implies, but not
 * linearizable.
 */
export function laggingHistory({ seed, operations: count, keys, sessions, maxLag }: LagShape): History {
  const { unit } = stream(seed, 'lagging');
  const log: { readonly key: string; readonly value: number }[] = [];
  const copies = Array.from({ length: sessions }, () => ({ applied: 0, content: new Map<string, number>() }));
  const operations: Operation[] = [];
  for (let i = 0; i < count; i++) {
    const process = Math.floor(unit() * sessions);
    const copy = copies[process] as (typeof copies)[number];
    const key = `k${Math.floor(unit() * keys)}`;
    const isWrite = unit() < 0.5;
    const upTo = isWrite ? log.length : Math.max(copy.applied, log.length - Math.floor(unit() * maxLag));
    for (; copy.applied < upTo; copy.applied++) {
      const entry = log[copy.applied] as (typeof log)[number];
      copy.content.set(entry.key, entry.value);
    }
    if (isWrite) {
      log.push({ key, value: i });
      copy.content.set(key, i);
      copy.applied++;
    }
    operations.push(operationOf(i, process, key, isWrite, isWrite ? i : (copy.content.get(key) ?? null)));
  }
  return { operations, faults: [], endedAt: 2 * count, events: 2 * count };
}

/** Returns an operation. They run one after the other: sessions differ in what they read, not in time. */
function operationOf(at: number, process: number, key: string, isWrite: boolean, value: Value): Operation {
  return {
    index: 2 * at,
    process,
    f: isWrite ? 'write' : 'read',
    key,
    input: isWrite ? value : null,
    output: value,
    type: 'ok',
    invokedAt: 2 * at,
    completedAt: 2 * at + 1,
    completedIndex: 2 * at + 1,
    endedAt: 2 * at + 1,
  };
}
