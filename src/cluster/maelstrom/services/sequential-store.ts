import type { Stream } from '../../../base/random.js';
import type { Value } from '../../../history/event.js';
import { answerTo, isSame, nameOfKey } from './key-value-request.js';
import type { Service } from './service.js';

/** Maximum number of states that a node can see, the present one included. */
const SEEN_STATES = 32;
/** Milliseconds for which a state can still be seen after it was replaced. */
const SEEN_FOR_MS = 3_000;

/** A value of a key, and the number of the state in which it was written. */
interface Version {
  readonly since: number;
  readonly value: Value;
}

/**
 * `seq-kv`: a sequentially consistent key-value store. All requests fit into one order that keeps the order of each
 * node's requests, but a node may see a past state. Requests that do not change that state take effect there: reads, a
 * `cas` that fails, or a write of the present value. Other requests take effect in the latest state, and their node
 * sees no older state afterwards. Old states are forgotten after a few seconds, so that a node that keeps asking sees
 * the latest one.
 * @param nowMs returns the time in milliseconds
 */
export function sequentialStore(random: Stream, nowMs: () => number): Service {
  const versions = new Map<string, Version[]>();
  /**
   * Times at which the states before the latest one were replaced, oldest first. Only states that can still be seen are
   * kept.
   */
  const replacedAt: number[] = [];
  let present = 0;
  const seen = new Map<string, number>();
  const valueIn = (state: number, key: string): Value | undefined =>
    versions.get(key)?.findLast(({ since }) => since <= state)?.value;
  return {
    answer(from, request) {
      const now = nowMs();
      while (replacedAt.length >= SEEN_STATES || (replacedAt[0] ?? now) < now - SEEN_FOR_MS)
        replacedAt.shift();
      const oldest = Math.max(seen.get(from) ?? 0, present - replacedAt.length);
      const state = oldest + Math.floor(random.unit() * (present - oldest + 1));
      const key = nameOfKey(request);
      const held = valueIn(state, key);
      const past = answerTo(request, held);
      if (past.write === undefined || (held !== undefined && isSame(past.write, held))) {
        seen.set(from, state);
        return past.body;
      }
      const { body, write } = answerTo(request, valueIn(present, key));
      if (write !== undefined) {
        replacedAt.push(now);
        const known = versions.get(key) ?? [];
        const first = known.findLastIndex(({ since }) => since <= present - replacedAt.length);
        versions.set(key, [...known.slice(Math.max(0, first)), { since: ++present, value: write }]);
      }
      seen.set(from, present);
      return body;
    },
  };
}
