import { stream } from '../../src/base/random.js';
import type { Value } from '../../src/history/event.js';
import type { History, Operation } from '../../src/history/operation.js';

/** The size of the history and the behavior of its clients and replicas. */
export interface LagShape {
  readonly seed: string;
  readonly operations: number;
  readonly keys: number;
  readonly sessions: number;
  /** The exclusive upper bound on a replica's lag, in log entries. */
  readonly maxLag: number;
}

/**
 * Returns a history of a store with a single write log, where each session reads from a lagging replica that catches
 * up before the session writes. The history is sequentially consistent but not linearizable.
 */
export function laggingHistory({ seed, operations: count, keys, sessions, maxLag }: LagShape): History {
  const { unit } = stream(seed, 'lagging');
  const log: { readonly key: string; readonly value: number }[] = [];
  const replicas = Array.from({ length: sessions }, () => ({
    applied: 0,
    content: new Map<string, number>(),
  }));
  const operations: Operation[] = [];
  for (let i = 0; i < count; i++) {
    const process = Math.floor(unit() * sessions);
    const replica = replicas[process] as (typeof replicas)[number];
    const key = `k${Math.floor(unit() * keys)}`;
    const isWrite = unit() < 0.5;
    const upTo = isWrite ? log.length : Math.max(replica.applied, log.length - Math.floor(unit() * maxLag));
    for (; replica.applied < upTo; replica.applied++) {
      const entry = log[replica.applied] as (typeof log)[number];
      replica.content.set(entry.key, entry.value);
    }
    if (isWrite) {
      log.push({ key, value: i });
      replica.content.set(key, i);
      replica.applied++;
    }
    operations.push(operationOf(i, process, key, isWrite, isWrite ? i : (replica.content.get(key) ?? null)));
  }
  return { operations, faults: [], endedAt: 2 * count, events: 2 * count };
}

/** Returns an operation. Operations never overlap, so sessions differ only in what they read. */
function operationOf(
  position: number,
  process: number,
  key: string,
  isWrite: boolean,
  value: Value,
): Operation {
  return {
    index: 2 * position,
    process,
    f: isWrite ? 'write' : 'read',
    key,
    input: isWrite ? value : null,
    output: value,
    type: 'ok',
    invokedAt: 2 * position,
    completedAt: 2 * position + 1,
    completedIndex: 2 * position + 1,
    endedAt: 2 * position + 1,
  };
}
