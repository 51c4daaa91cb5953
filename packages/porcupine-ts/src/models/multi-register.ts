// The model of transactions on several registers.

import { appendTo, indexesWhere, pick } from '../core/arrays.js';
import { jsonText, outputText } from '../core/format.js';
import {
  type Model,
  type Operations,
  type Outcome,
  outputOf,
  type Scalar,
  type TimedOperation,
  UNKNOWN,
} from '../core/model.js';
import { impossibleValue } from './register-refutation.js';

/** A step of a transaction, which reads or writes one register. */
export type MicroOperation<Value> = readonly ['r', string] | readonly ['w', string, Value];

/** Atomic operations on several registers. */
export type MultiRegisterInput<Value> =
  | { readonly f: 'read'; readonly keys: readonly string[] }
  | { readonly f: 'write'; readonly values: Readonly<Record<string, Value>> }
  | { readonly f: 'txn'; readonly steps: readonly MicroOperation<Value>[] };

/** The values by key for a `read`, one value per step for a `txn` (`null` for writes), and `null` for a `write`. */
export type MultiRegisterOutput<Value> = Readonly<Record<string, Value>> | readonly (Value | null)[] | null;

/** The registers that differ from their initial value, so that equal contents are equal states. */
type Registers<Value> = ReadonlyMap<string, Value>;

/** Returns a model of registers that are read and written atomically. */
export function multiRegister<Value extends Scalar>(
  initial: Value,
): Model<Registers<Value>, MultiRegisterInput<Value>, MultiRegisterOutput<Value>> {
  return {
    name: 'multi-register',
    init: () => new Map(),
    step(before, input, output) {
      let state = before;
      for (const { key, isWrite, value } of accessesOf(input, output)) {
        if (isWrite) state = withValue(state, key, value as Value, initial);
        else if (output !== UNKNOWN && value !== (state.has(key) ? state.get(key) : initial)) return [];
      }
      return [state];
    },
    readOnly: (input) =>
      input.f === 'read' || (input.f === 'txn' && input.steps.every(([kind]) => kind === 'r')),
    refute: (operations) => refuteByKey(initial, operations),
    unobserved: unobservedTransactions,
    describeOperation(input, output) {
      const result = outputText(output, jsonText);
      switch (input.f) {
        case 'read':
          return `read ${input.keys.join()} → ${result}`;
        case 'write':
          return `write ${jsonText(input.values)}`;
        case 'txn':
          return `txn ${input.steps.map((step) => step.join(' ')).join(', ')} → ${result}`;
      }
    },
    describeState: (state) => describeValues(state, initial),
  };
}

/** Describes a map of the values that differ from an initial value. */
export const describeValues = (values: ReadonlyMap<string, unknown>, initial: unknown): string =>
  values.size === 0
    ? `all ${String(initial)}`
    : Array.from(values, ([key, value]) => `${key}=${String(value)}`)
        .sort()
        .join(', ');

/** Returns a copy of a state with one value changed. */
export function withValue<Value>(
  state: Registers<Value>,
  key: string,
  value: Value,
  initial: Value,
): Registers<Value> {
  const after = new Map(state);
  if (value === initial) after.delete(key);
  else after.set(key, value);
  return after;
}

/** Returns the reads and writes of an operation in order. Reads have no value if the output is unknown. */
function accessesOf<Value>(
  input: MultiRegisterInput<Value>,
  output: Outcome<MultiRegisterOutput<Value>>,
): { key: string; isWrite: boolean; value: Value | undefined }[] {
  if (input.f === 'write')
    return Object.entries(input.values).map(([key, value]) => ({ key, isWrite: true, value }));
  const results =
    output === UNKNOWN ? undefined : (output as Readonly<Record<string | number, Value>> | null);
  if (input.f === 'read') return input.keys.map((key) => ({ key, isWrite: false, value: results?.[key] }));
  return input.steps.map(([kind, key, value], index) => ({
    key,
    isWrite: kind === 'w',
    value: kind === 'w' ? value : results?.[index],
  }));
}

type Transactions<Value> = Operations<MultiRegisterInput<Value>, MultiRegisterOutput<Value>>;

/** Returns the indeterminate operations none of whose writes was read. */
function unobservedTransactions<Value>(operations: Transactions<Value>): number[] {
  const observed = new Map<string, Set<unknown>>();
  for (const operation of operations) {
    for (const { key, isWrite, value } of accessesOf(operation.input, outputOf(operation))) {
      if (!isWrite) observed.set(key, (observed.get(key) ?? new Set()).add(value));
    }
  }
  return indexesWhere(operations, ({ input, outcome }) => {
    if (outcome !== 'info' || input.f === 'read') return false;
    return !accessesOf(input, UNKNOWN).some(
      ({ key, isWrite, value }) => isWrite && observed.get(key)?.has(value),
    );
  });
}

/** An operation projected onto one register. Its input is the index of the operation. */
interface Projection extends TimedOperation<number, never> {
  observed?: unknown;
  written?: unknown;
}

/** Looks for an impossible read of each register separately. */
function refuteByKey<Value>(initial: Value, operations: Transactions<Value>): readonly number[] | undefined {
  const byKey = new Map<string, Projection[]>();
  for (const [index, operation] of operations.entries()) {
    const { input, outcome, call, return: end } = operation;
    for (const { key, isWrite, value } of accessesOf(input, outputOf(operation))) {
      let projection = byKey.get(key)?.at(-1);
      if (projection?.input !== index) {
        projection = { input: index, call, return: end, outcome };
        appendTo(byKey, key, projection);
      }
      // A read after the transaction's own write says nothing about other operations.
      if (isWrite) projection.written = value;
      else if (projection.written === undefined) projection.observed = value;
    }
  }
  for (const projections of byKey.values()) {
    const conflict = impossibleValue(
      initial,
      projections,
      ({ observed }) => observed,
      ({ written }) => written,
    );
    if (conflict) return pick(projections, conflict).map(({ input }) => input);
  }
  return undefined;
}
