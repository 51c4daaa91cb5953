import { stream } from '../../../base/random.js';
import { lastWriteWinsStore } from './last-write-wins-store.js';
import { linearizableStore } from './linearizable-store.js';
import { sequentialStore } from './sequential-store.js';
import type { Service } from './service.js';
import { timestampOracle } from './timestamp-oracle.js';

/**
 * Returns Maelstrom's services for a run, by name. The weak stores draw their stale answers from the seed.
 * @param nowMs returns the time in milliseconds
 */
export function allServices(seed: string, nowMs: () => number): ReadonlyMap<string, Service> {
  return new Map([
    ['lin-kv', linearizableStore()],
    ['seq-kv', sequentialStore(stream(seed, 'service/seq-kv'), nowMs)],
    ['lww-kv', lastWriteWinsStore(stream(seed, 'service/lww-kv'), nowMs)],
    ['lin-tso', timestampOracle()],
  ]);
}
