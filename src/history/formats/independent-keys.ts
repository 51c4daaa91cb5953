import type { Value } from '../event.js';
import { formatJson } from '../format-json.js';
import type { ForeignEvent } from './foreign-event.js';

/** A value of Jepsen's independent tests: the key, and the operation's value for that key. */
export type KeyedValue = readonly [key: Value, value: Value];

/** Returns whether a value is a pair whose first item may be a key. */
export function isKeyedValue(value: Value | undefined): value is KeyedValue {
  return Array.isArray(value) && value.length === 2 && !(typeof value[0] === 'object' && value[0] !== null);
}

/**
 * Returns whether events come from a test of independent keys (`jepsen.independent`), in which each value is `[key
 * value]`. This is so if all clients invoke with pairs, at least one operation (a read) always with `[key nil]`, and
 * all answers are pairs or missing. Histories with only compare-and-sets do not count, nor do those of sets whose
 * elements are pairs.
 */
export function hasIndependentKeys(events: readonly ForeignEvent[]): boolean {
  const asks = new Map<Value, boolean>();
  for (const { type, process, f, key, value } of events) {
    if (process === 'nemesis') continue;
    if (type === 'ok' && value !== undefined && value !== null && !isKeyedValue(value)) return false;
    if (type !== 'invoke') continue;
    if (!isKeyedValue(value) || (key !== undefined && key !== null)) return false;
    asks.set(f ?? null, value[1] === null && asks.get(f ?? null) !== false);
  }
  return [...asks.values()].includes(true);
}

/**
 * Returns the pair of an operation that was invoked with no pair, but answered with one: `nil → [key value]`, or `key →
 * [key value]`.
 */
export function answeredPair(input: Value | undefined, output: Value | undefined): KeyedValue | undefined {
  const isOpen = input === undefined || input === null;
  return isKeyedValue(output) && (isOpen || isSameKey(input, output[0])) ? output : undefined;
}

const isSameKey = (one: Value, other: Value): boolean => formatJson(one) === formatJson(other);

/** Returns the events with `[key nil]` as the value of each invocation of which only the answer is such a pair. */
export function withKeysOfAnswers(events: readonly ForeignEvent[]): readonly ForeignEvent[] {
  const found = [...events];
  const open = new Map<Value | undefined, number>();
  for (const [index, { type, process, value }] of events.entries()) {
    const begun = open.get(process);
    if (type === 'invoke') open.set(process, index);
    else if (begun !== undefined) {
      const asked = events[begun] as ForeignEvent;
      const pair = answeredPair(asked.value, value);
      if (pair) found[begun] = { ...asked, value: [pair[0], null] };
    }
  }
  return found;
}
