import type { Stream } from '../../../base/random.js';
import type { Value } from '../../../history/event.js';
import { answerTo, nameOfKey } from './key-value-request.js';
import type { Service } from './service.js';

const REPLICAS = 5;
/** Milliseconds between two exchanges of the replicas' entries while no request comes. */
const EXCHANGE_MS = 100;
/** Maximum number of exchanges after a pause. After so many, all replicas are almost certainly equal. */
const MAX_EXCHANGES = 200;

interface Entry {
  readonly value: Value;
  /**
   * Timestamp of a Lamport clock, so that either of two writes at different replicas may be the later one. All
   * timestamps differ.
   */
  readonly writtenAt: number;
}

interface Replica {
  readonly number: number;
  clock: number;
  readonly entries: Map<string, Entry>;
}

/**
 * `lww-kv`: replicas that answer on their own and exchange their entries from time to time. Of two values of a key, the
 * one with the later timestamp stays, so acknowledged writes can be lost.
 * @param nowMs returns the time in milliseconds
 */
export function lastWriteWinsStore(random: Stream, nowMs: () => number): Service {
  const replicas = Array.from({ length: REPLICAS }, (_, number): Replica => ({
    number,
    clock: 0,
    entries: new Map(),
  }));
  const any = (): Replica => replicas[Math.floor(random.unit() * REPLICAS)] as Replica;
  let exchangedAt = nowMs();
  return {
    answer(_from, request) {
      const due = Math.min(MAX_EXCHANGES, Math.floor((nowMs() - exchangedAt) / EXCHANGE_MS));
      for (let exchange = 0; exchange <= due; exchange++) merge(any(), any());
      exchangedAt = nowMs();
      const replica = any();
      const key = nameOfKey(request);
      const { body, write } = answerTo(request, replica.entries.get(key)?.value);
      if (write !== undefined) {
        const writtenAt = replica.clock++ * REPLICAS + replica.number;
        replica.entries.set(key, { value: write, writtenAt });
      }
      return body;
    },
  };
}

function merge(into: Replica, from: Replica): void {
  into.clock = Math.max(into.clock, from.clock);
  for (const [key, entry] of from.entries) {
    if (entry.writtenAt > (into.entries.get(key)?.writtenAt ?? -1)) into.entries.set(key, entry);
  }
}
