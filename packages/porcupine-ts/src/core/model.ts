// The two inputs of a linearizability check: a concurrent history, and a sequential specification (the model).

/** Passed to a model as the output of an operation whose outcome is unknown. */
export const UNKNOWN: unique symbol = Symbol('unknown outcome');

/** The output of an operation, or `UNKNOWN`. */
export type Outcome<Output> = Output | typeof UNKNOWN;

/**
 * An operation of a concurrent history. It precedes another operation if it returns before the other is called.
 * Operations with equal times are concurrent.
 *
 * - `ok`: it returned `output`.
 * - `info`: its outcome is unknown. It may take effect at any time after its call, or never, and `output` and `return`
 *   are ignored.
 * - `fail`: it definitely had no effect, and is ignored.
 */
export interface TimedOperation<Input, Output> {
  readonly input: Input;
  readonly output?: Output | undefined;
  /** Time of the call, in any unit as long as all operations use the same one. */
  readonly call: number;
  readonly return?: number | undefined;
  readonly outcome: 'ok' | 'info' | 'fail';
}

/** The operations of a history or of one partition. */
export type Operations<Input = unknown, Output = unknown> = readonly TimedOperation<Input, Output>[];

/** Returns the output of an operation, or `UNKNOWN`. */
export const outputOf = <Output>({ outcome, output }: TimedOperation<unknown, Output>): Outcome<Output> =>
  outcome === 'ok' ? (output as Output) : UNKNOWN;

/** Returns the return time of an operation, or `Infinity` if its outcome is unknown. */
export const returnTime = ({ outcome, return: end }: TimedOperation<unknown, unknown>): number =>
  outcome === 'ok' ? (end as number) : Infinity;

/** A call or a return. In a list of events, positions take the place of times. */
export type HistoryEvent<Input, Output> =
  | { readonly kind: 'call'; readonly id: number; readonly input: Input }
  | { readonly kind: 'return'; readonly id: number; readonly output: Output }
  | { readonly kind: 'fail'; readonly id: number };

/**
 * Pairs calls and returns into operations. A call without a return becomes `info`.
 * @throws Error if an ID is called twice, or returns without a pending call
 */
export function operationsOf<Input, Output>(
  events: readonly HistoryEvent<Input, Output>[],
): TimedOperation<Input, Output>[] {
  const operations: TimedOperation<Input, Output>[] = [];
  const indexById = new Map<number, number>();
  for (const [time, event] of events.entries()) {
    const index = indexById.get(event.id);
    if (event.kind === 'call') {
      if (index !== undefined) throw new Error(`Event ${time}: operation ${event.id} is called twice.`);
      indexById.set(event.id, operations.length);
      operations.push({ input: event.input, call: time, outcome: 'info' });
      continue;
    }
    const pending = index === undefined ? undefined : operations[index];
    if (index === undefined || pending?.outcome !== 'info') {
      throw new Error(`Event ${time}: operation ${event.id} returns, but is not pending.`);
    }
    const { input, call } = pending;
    operations[index] =
      event.kind === 'fail'
        ? { input, call, return: time, outcome: 'fail' }
        : { input, call, output: event.output, return: time, outcome: 'ok' };
  }
  return operations;
}

/** A value that can be compared with `===`. */
export type Scalar = string | number | bigint | boolean | null;

/** The result of a specialized decision procedure. */
export interface Decision {
  readonly linearizable: boolean;
  /** Name of the procedure. */
  readonly method: string;
  /** Indexes of a few operations that contradict each other. */
  readonly conflict?: readonly number[];
}

/** Returns a negative decision. Duplicate and negative indexes are dropped from the conflict. */
export const violation = (method: string, conflict: readonly number[]): Decision => ({
  linearizable: false,
  method,
  conflict: [...new Set(conflict.filter((index) => index >= 0))],
});

/**
 * A sequential specification: the behavior of an object when it is used by one thread.
 *
 * States are immutable. The optional functions that take `operations` receive those of one partition, excluding
 * failed ones. A model that overrides the `step` of another must also override or remove `decide` and `refute`.
 */
export interface Model<State, Input, Output> {
  readonly name: string;
  /** Returns the initial state. */
  init(): State;
  /**
   * Returns the possible states after an operation with this input and output. An empty result means that the output
   * is illegal, and several states mean that the model is nondeterministic. For `UNKNOWN`, returns the states after
   * any output.
   */
  step(state: State, input: Input, output: Outcome<Output>): readonly State[];
  /** Returns a hash of a state. Without it, states must be plain data and are compared structurally. */
  hash?(state: State): string | number | bigint;
  /** Compares states with the same hash. Without it, such states are considered equal. */
  equal?(a: State, b: State): boolean;
  /** Returns the name of the independent partition that an operation belongs to (P-compositionality). */
  partition?(input: Input): string;
  /** Returns true for operations that never change the state. The search linearizes them as soon as they are legal. */
  readOnly?(input: Input, output: Outcome<Output>): boolean;
  /**
   * Returns true for blind writes: operations that are always legal, and whose resulting state does not depend on the
   * previous one.
   */
  overwrites?(input: Input, output: Outcome<Output>): boolean;
  /**
   * Returns the indexes of operations with an unknown outcome that can be ignored, because no other operation can
   * have observed them.
   */
  unobserved?(operations: Operations<Input, Output>): readonly number[];
  /**
   * Decides a history with an exact procedure that is faster than the search. Returns undefined if it does not apply.
   */
  decide?(operations: Operations<Input, Output>): Decision | undefined;
  /**
   * Returns the indexes of a few operations that contradict each other regardless of all others, such as a read of a
   * value that was never written. This quick test precedes the search, and returns undefined if it finds nothing.
   */
  refute?(operations: Operations<Input, Output>): readonly number[] | undefined;
  /**
   * Returns the values that an operation involves, provided that removing all operations on a value preserves
   * linearizability, as it does for the items of a queue. `explain` uses it to shrink a history.
   */
  values?(input: Input, output: Outcome<Output>): readonly Scalar[];
  /** Describes an operation briefly: `write 3`. */
  describeOperation?(input: Input, output: Outcome<Output>): string;
  /** Describes a state briefly. */
  describeState?(state: State): string;
}
