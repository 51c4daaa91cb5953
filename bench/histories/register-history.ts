import type { RegisterInput, RegisterOutput, TimedOperation } from 'porcupine-ts';
import { stream } from '../../src/base/random.js';
import { closedLoop, type LoopShape } from './closed-loop.js';

type Value = number | null;

/** An operation on one of many registers. */
export type RegisterOperation = TimedOperation<
  { readonly key: string; readonly input: RegisterInput<Value> },
  RegisterOutput<Value>
>;

/** The parameters of a history of registers that are initially `null`. */
export interface RegisterShape extends LoopShape {
  /**
   * The fractions of reads and writes; the rest are compare-and-sets. A compare-and-set usually expects the current
   * value, and otherwise the last one that its client saw. If `values` is set, it expects a random value.
   */
  readonly reads: number;
  readonly writes: number;
  readonly keys?: number;
  /** Number of distinct values. If absent, every written value is unique. */
  readonly values?: number;
  /** Number of indeterminate writes. None is near the end of the history, and about half take effect. */
  readonly unknown?: number;
}

/** Probability that a compare-and-set expects the current value. */
const CAS_HIT_RATE = 0.7;

/**
 * The part of the history that may contain indeterminate writes, as fractions of its length. It leaves room for later
 * reads to observe them.
 */
const UNKNOWN_FROM = 0.05;
const UNKNOWN_TO = 0.6;

/** Returns a register history that is linearizable by construction. */
export function registerHistory(shape: RegisterShape): RegisterOperation[] {
  const { seed, operations, clients, reads, writes, keys = 1, values, unknown = 0 } = shape;
  const { unit } = stream(seed, 'registers');
  const content = new Map<string, Value>();
  const lastSeen = Array.from({ length: clients }, () => new Map<string, Value>());
  const unknownFrom = Array.from(
    { length: unknown },
    () => operations * (UNKNOWN_FROM + (UNKNOWN_TO - UNKNOWN_FROM) * unit()),
  ).sort((a, b) => b - a);
  let written = 0;
  const newValue = (): number => (values === undefined ? ++written : Math.floor(unit() * values));
  const seenBy = (client: number): Map<string, Value> => lastSeen[client] as Map<string, Value>;
  return closedLoop<RegisterOperation['input'], RegisterOutput<Value>>(shape, {
    call(client) {
      const key = `k${Math.floor(unit() * keys)}`;
      const kind = unit();
      if (kind < reads) return { key, input: { f: 'read' } };
      if (kind < reads + writes) return { key, input: { f: 'write', value: newValue() } };
      const expected =
        values !== undefined
          ? newValue()
          : ((unit() < CAS_HIT_RATE ? content : seenBy(client)).get(key) ?? null);
      return { key, input: { f: 'cas', expected, value: newValue() } };
    },
    apply({ key, input }, client) {
      const before = content.get(key) ?? null;
      seenBy(client).set(key, before);
      if (input.f === 'read') return before;
      if (input.f === 'cas' && before !== input.expected) return undefined;
      content.set(key, input.value);
      seenBy(client).set(key, input.value);
      return input.f === 'cas' ? true : null;
    },
    isUnknown({ input }, position) {
      if (input.f !== 'write' || position < (unknownFrom.at(-1) ?? Infinity)) return undefined;
      unknownFrom.pop();
      return { happens: unit() < 0.5 };
    },
  });
}

/** Returns the same operations for a model of a single register. */
export function withoutKeys(
  history: readonly RegisterOperation[],
): TimedOperation<RegisterInput<Value>, RegisterOutput<Value>>[] {
  // Copy field by field, as the importers do. Objects created by spreading are slower to read.
  return history.map(({ input: { input }, output, call, return: end, outcome }) => ({
    input,
    output,
    call,
    return: end,
    outcome,
  }));
}

/**
 * Makes a read near the end of the history stale: it returns the latest value that was definitely overwritten before
 * the read started.
 * @throws Error if the history has no suitable read
 */
export function withStaleRead(history: readonly RegisterOperation[]): RegisterOperation[] {
  const byReturn = history
    .filter(({ outcome, input }) => outcome === 'ok' && input.input.f !== 'read')
    .sort((a, b) => (b.return as number) - (a.return as number));
  const late = Math.floor(history.length * 0.9);
  for (let i = late; i < history.length; i++) {
    const read = history[i] as RegisterOperation;
    if (read.outcome !== 'ok' || read.input.input.f !== 'read') continue;
    const past = byReturn.filter(
      ({ input, return: end }) => input.key === read.input.key && (end as number) < read.call,
    );
    for (const overwriter of past.slice(0, 50)) {
      const stale = past.find(({ return: end, input }) => {
        if (input.input.f === 'read' || (end as number) >= overwriter.call) return false;
        return !mayHaveBeenWrittenSince(history, input.key, input.input.value, overwriter.call, read);
      });
      if (!stale || stale.input.input.f === 'read') continue;
      return history.map((operation, index) =>
        index === i ? { ...read, output: (stale.input.input as { value: Value }).value } : operation,
      );
    }
  }
  throw new Error('This history has no read that can be made stale.');
}

/** Returns whether a value may have been written between a time and the return of a read. */
function mayHaveBeenWrittenSince(
  history: readonly RegisterOperation[],
  key: string,
  value: Value,
  time: number,
  read: RegisterOperation,
): boolean {
  return history.some(
    ({ input, call, return: end = Infinity, outcome }) =>
      outcome !== 'fail' &&
      input.key === key &&
      input.input.f !== 'read' &&
      input.input.value === value &&
      end >= time &&
      call <= (read.return as number),
  );
}
