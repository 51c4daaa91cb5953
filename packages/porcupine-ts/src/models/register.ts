// Models of single registers.

import { indexesWhere } from '../core/arrays.js';
import { outputText } from '../core/format.js';
import {
  type Model,
  type Operations,
  outputOf,
  type Scalar,
  type TimedOperation,
  UNKNOWN,
} from '../core/model.js';
import type { RegisterInput, RegisterOutput } from './inputs.js';
import { impossibleValue } from './register-refutation.js';
import { decideByZones } from './register-zones.js';

/** Returns a model of a register of JSON scalars with read, write and compare-and-set. */
export function register<Value extends Scalar>(
  initial: Value,
): Model<Value, RegisterInput<Value>, RegisterOutput<Value>> {
  return {
    name: 'register',
    init: () => initial,
    step(state, input, output) {
      switch (input.f) {
        case 'read':
          return output === UNKNOWN || output === state ? [state] : [];
        case 'write':
          return [input.value];
        case 'cas': {
          const written = state === input.expected;
          if (output !== UNKNOWN && output !== written) return [];
          return [written ? input.value : state];
        }
      }
    },
    // A failed compare-and-set has no effect.
    readOnly: ({ f }, output) => f === 'read' || (f === 'cas' && output === false),
    overwrites: ({ f }) => f === 'write',
    unobserved: unobservedWrites,
    decide: (operations) => decideByZones(initial, operations),
    refute: (operations) => impossibleValue(initial, operations, observedBy, writtenBy),
    values(input, output) {
      if (input.f === 'read') return output === UNKNOWN ? [] : [output];
      if (input.f === 'write') return [input.value];
      // A failed compare-and-set may have observed any value.
      return output === false ? [] : [input.expected, input.value];
    },
    describeOperation(input, output) {
      if (input.f === 'read') return `read → ${outputText(output)}`;
      if (input.f === 'write') return `write ${String(input.value)}`;
      return `cas ${String(input.expected)} → ${String(input.value)}: ${outputText(output)}`;
    },
    describeState: String,
  };
}

type RegisterOperation<Value> = TimedOperation<RegisterInput<Value>, RegisterOutput<Value>>;

function observedBy<Value>({ input, output, outcome }: RegisterOperation<Value>): unknown {
  if (input.f === 'read') return outcome === 'ok' ? output : undefined;
  return input.f === 'cas' && !(outcome === 'ok' && output === false) ? input.expected : undefined;
}

function writtenBy<Value>({ input, output, outcome }: RegisterOperation<Value>): unknown {
  if (input.f === 'write') return input.value;
  return input.f === 'cas' && !(outcome === 'ok' && output === false) ? input.value : undefined;
}

/** Returns the indeterminate writes whose values nothing read or expected. A failed compare-and-set may have observed any. */
function unobservedWrites<Value>(operations: readonly RegisterOperation<Value>[]): number[] {
  if (
    operations.some(({ input, output, outcome }) => input.f === 'cas' && outcome === 'ok' && output === false)
  )
    return [];
  const observed = new Set(operations.map(observedBy));
  return indexesWhere(
    operations,
    ({ input, outcome }) => outcome === 'info' && input.f !== 'read' && !observed.has(input.value),
  );
}

/** Operations of a read-modify-write register. A `swap` writes a value and returns the previous one. */
export type ReadModifyWriteInput<Value> =
  | { readonly f: 'read' }
  | { readonly f: 'swap'; readonly value: Value };

/** Returns a model of a register whose writes return the value that they replace. */
export function readModifyWrite<Value extends Scalar>(
  initial: Value,
): Model<Value, ReadModifyWriteInput<Value>, Value> {
  return {
    name: 'read-modify-write',
    init: () => initial,
    step(state, input, output) {
      if (output !== UNKNOWN && output !== state) return [];
      return [input.f === 'swap' ? input.value : state];
    },
    readOnly: ({ f }) => f === 'read',
    overwrites: ({ f }, output) => f === 'swap' && output === UNKNOWN,
    decide(operations) {
      const onRegister = asRegister(operations);
      return onRegister && decideByZones(initial, onRegister);
    },
    refute: (operations) =>
      impossibleValue(
        initial,
        operations,
        ({ outcome, output }) => (outcome === 'ok' ? output : undefined),
        ({ input }) => (input.f === 'swap' ? input.value : undefined),
      ),
    unobserved: unobservedSwaps,
    values: (input, output) => [
      ...(output === UNKNOWN ? [] : [output]),
      ...(input.f === 'swap' ? [input.value] : []),
    ],
    describeOperation: (input, output) =>
      `${input.f === 'read' ? 'read' : `swap ${String(input.value)}`} → ${outputText(output)}`,
    describeState: String,
  };
}

function unobservedSwaps<Value>(operations: Operations<ReadModifyWriteInput<Value>, Value>): number[] {
  const observed = new Set(operations.map(outputOf));
  return indexesWhere(
    operations,
    ({ input, outcome }) => outcome === 'info' && input.f === 'swap' && !observed.has(input.value),
  );
}

/**
 * Converts each completed swap to a compare-and-set. Returns undefined if an indeterminate swap was observed, because
 * the value that it replaced is unknown.
 */
function asRegister<Value>(
  operations: Operations<ReadModifyWriteInput<Value>, Value>,
): RegisterOperation<Value>[] | undefined {
  const indeterminate = operations.filter(({ input, outcome }) => input.f === 'swap' && outcome !== 'ok');
  if (indeterminate.length > unobservedSwaps(operations).length) return undefined;
  return operations.map(({ input, output, call, return: end, outcome }) => {
    if (input.f === 'read') return { input, output, call, return: end, outcome };
    const { value } = input;
    const write: RegisterInput<Value> =
      outcome === 'ok' ? { f: 'cas', expected: output as Value, value } : { f: 'write', value };
    return { input: write, output: true, call, return: end, outcome };
  });
}
