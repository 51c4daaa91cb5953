import type { RegisterInput, RegisterOutput, TimedOperation } from 'porcupine-ts';
import { stream } from '../../src/base/random.js';
import { closedLoop, type LoopShape } from './closed-loop.js';

type Value = number | null;

/** An operation on one of many registers. */
export type RegisterOperation = TimedOperation<
  { readonly key: string; readonly input: RegisterInput<Value> },
  RegisterOutput<Value>
>;

/** The behaviour of clients of registers whose initial value is `null`. */
export interface RegisterShape extends LoopShape {
  /**
   * Shares of reads and of writes; the rest are compare-and-sets. These mostly expect the current value, otherwise the
   * one that their client saw last; where `values` is given, they expect any value.
   */
  readonly reads: number;
  readonly writes: number;
  readonly keys?: number;
  /** Number of different values. Without it each written value is unique. */
  readonly values?: number;
  /**
   * Number of writes with an unknown outcome. They are not among the last operations, and about half of them take effect.
   */
  readonly unknown?: number;
}

/** Probability that a compare-and-set expects the current value. */
const WELL_INFORMED = 0.7;

/**
 * Range of the history in which outcomes may be unknown, as shares of its length. Reads must follow that may have seen
 * these writes.
 */
const UNKNOWN_FROM = 0.05;
const UNKNOWN_TO = 0.6;

/** Returns a history of registers. It is linearizable, because it was recorded from real registers. */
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
          : ((unit() < WELL_INFORMED ? content : seenBy(client)).get(key) ?? null);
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
  // Field by field, as in histories that are read from files: copies made by spreading are slower to read.
  return history.map(({ input: { input }, output, call, return: end, outcome }) => ({
    input,
    output,
    call,
    return: end,
    outcome,
  }));
}

/**
 * Changes one late read so that it returns a value that had certainly been overwritten before the read began, whatever
 * the order of the other operations. It is the last such read, with the value that was overwritten last.
 * @throws Error when the history has no such read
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
      return history.map((one, place) =>
        place === i ? { ...read, output: (stale.input.input as { value: Value }).value } : one,
      );
    }
  }
  throw new Error('No read of this history is late enough to be stale.');
}

/** Returns whether a value may have been written between a time and the return of a read. */
function mayHaveBeenWrittenSince(
  history: readonly RegisterOperation[],
  key: string,
  value: Value,
  moment: number,
  read: RegisterOperation,
): boolean {
  return history.some(
    ({ input, call, return: end = Infinity, outcome }) =>
      outcome !== 'fail' &&
      input.key === key &&
      input.input.f !== 'read' &&
      input.input.value === value &&
      end >= moment &&
      call <= (read.return as number),
  );
}
