import { jsonText } from '../json-text.js';
import { impossibleValue } from '../impossible-value.js';
import type { Model, Scalar } from '../model.js';
import { UNKNOWN } from '../operation.js';
import type { TimedOperation } from '../operation.js';

/** A step of a transaction: a register is read or written. */
export type MicroOperation<Value> = readonly ['r', string] | readonly ['w', string, Value];

/** Operations on several registers at once. */
export type MultiRegisterInput<Value> =
  | { readonly f: 'read'; readonly keys: readonly string[] }
  | { readonly f: 'write'; readonly values: Readonly<Record<string, Value>> }
  | { readonly f: 'txn'; readonly steps: readonly MicroOperation<Value>[] };

/**
 * Answers of several registers: to a `read` the values by key, to a `txn` a value for each of its steps (`null` for a
 * write), to a `write` nothing.
 */
export type MultiRegisterOutput<Value> = Readonly<Record<string, Value>> | readonly (Value | null)[] | null;

/** Values of registers, except for those with their initial value, so that equal contents have equal states. */
type Registers<Value> = ReadonlyMap<string, Value>;

/**
 * Makes a model of registers that are read and written together, and begin with `initial`. Every operation is atomic.
 */
export function multiRegister<Value extends Scalar>(
  initial: Value,
): Model<Registers<Value>, MultiRegisterInput<Value>, MultiRegisterOutput<Value>> {
  return {
    name: 'multi-register',
    init: () => new Map(),
    step(state, input, output) {
      switch (input.f) {
        case 'read': {
          if (output === UNKNOWN) return [state];
          const read = output as Readonly<Record<string, Value>>;
          return input.keys.every((key) => read[key] === valueOf(state, key, initial)) ? [state] : [];
        }
        case 'write':
          return [written(state, Object.entries(input.values), initial)];
        case 'txn':
          return run(
            state,
            input.steps,
            output === UNKNOWN ? undefined : (output as readonly Value[]),
            initial,
          );
      }
    },
    readOnly: (input) =>
      input.f === 'read' || (input.f === 'txn' && input.steps.every(([kind]) => kind === 'r')),
    impossible: (operations) => impossible(initial, operations),
    unseen,
    describeOperation(input, output) {
      const answer = output === UNKNOWN ? '?' : jsonText(output);
      switch (input.f) {
        case 'read':
          return `read ${input.keys.join()} → ${answer}`;
        case 'write':
          return `write ${jsonText(input.values)}`;
        case 'txn':
          return `txn ${input.steps.map((step) => step.join(' ')).join(', ')} → ${answer}`;
      }
    },
    describeState: (state) => describeValues(state, initial),
  };
}

/** Describes the values of several objects by key. Objects that are not in the map have the initial value. */
export const describeValues = (values: ReadonlyMap<string, unknown>, initial: unknown): string =>
  values.size === 0
    ? `all ${String(initial)}`
    : Array.from(values, ([key, value]) => `${key}=${String(value)}`)
        .sort()
        .join(', ');

function valueOf<Value>(state: Registers<Value>, key: string, initial: Value): Value {
  return state.has(key) ? (state.get(key) as Value) : initial;
}

function written<Value>(
  state: Registers<Value>,
  entries: readonly (readonly [string, Value])[],
  initial: Value,
): Registers<Value> {
  const after = new Map(state);
  for (const [key, value] of entries) {
    if (value === initial) after.delete(key);
    else after.set(key, value);
  }
  return after;
}

function run<Value extends Scalar>(
  before: Registers<Value>,
  steps: readonly MicroOperation<Value>[],
  answers: readonly (Value | null)[] | undefined,
  initial: Value,
): Registers<Value>[] {
  let state = before;
  for (const [index, step] of steps.entries()) {
    if (step[0] === 'w') state = written(state, [[step[1], step[2]]], initial);
    else if (answers && answers[index] !== valueOf(state, step[1], initial)) return [];
  }
  return [state];
}

/** Returns the operations of unknown outcome whose written values no read showed. */
function unseen<Value extends Scalar>(
  operations: readonly TimedOperation<MultiRegisterInput<Value>, MultiRegisterOutput<Value>>[],
): number[] {
  const seen = new Map<string, Set<unknown>>();
  const see = (key: string, value: unknown): void => {
    const values = seen.get(key);
    if (values) values.add(value);
    else seen.set(key, new Set([value]));
  };
  for (const { input, output, outcome } of operations) {
    if (outcome !== 'ok' || input.f === 'write') continue;
    if (input.f === 'read')
      for (const key of input.keys) see(key, (output as Readonly<Record<string, Value>>)[key]);
    else
      for (const [index, [kind, key]] of input.steps.entries())
        if (kind === 'r') see(key, (output as readonly Value[])[index]);
  }
  return [...operations.keys()].filter((position) => {
    const { input, outcome } = operations[position] as (typeof operations)[number];
    if (outcome !== 'info' || input.f === 'read') return false;
    const writes =
      input.f === 'write'
        ? Object.entries(input.values)
        : input.steps.flatMap((step) => (step[0] === 'w' ? [[step[1], step[2]] as const] : []));
    return !writes.some(([key, value]) => seen.get(key)?.has(value));
  });
}

/** The effect of an operation on one of the registers. */
interface Touch<Value> extends TimedOperation<unknown, unknown> {
  readonly at: number;
  found?: Value | undefined;
  left?: Value | undefined;
}

/** Searches each register separately for an impossible answer. */
function impossible<Value extends Scalar>(
  initial: Value,
  operations: readonly TimedOperation<MultiRegisterInput<Value>, MultiRegisterOutput<Value>>[],
): readonly number[] | undefined {
  const byKey = new Map<string, Touch<Value>[]>();
  for (const [index, { input, output, outcome, call, return: end }] of operations.entries()) {
    const touch = (key: string): Touch<Value> => {
      const touches = byKey.get(key) ?? [];
      byKey.set(key, touches);
      const last = touches.at(-1);
      if (last?.at === index) return last;
      touches.push({ at: index, input, call, return: end, outcome });
      return touches.at(-1) as Touch<Value>;
    };
    const isKnown = outcome === 'ok';
    if (input.f === 'write') {
      for (const [key, value] of Object.entries(input.values)) touch(key).left = value;
    } else if (input.f === 'read') {
      for (const key of input.keys)
        if (isKnown) touch(key).found = (output as Readonly<Record<string, Value>>)[key];
    } else {
      for (const [place, step] of input.steps.entries()) {
        const touched = touch(step[1]);
        if (step[0] === 'w') touched.left = step[2];
        // Reads after the transaction's own write say nothing about other operations.
        else if (isKnown && touched.left === undefined) touched.found = (output as readonly Value[])[place];
      }
    }
  }
  for (const touches of byKey.values()) {
    const conflict = impossibleValue(
      initial,
      touches,
      ({ found }) => found,
      ({ left }) => left,
    );
    if (conflict) return conflict.map((place) => (touches[place] as Touch<Value>).at);
  }
  return undefined;
}
