import { decideByZones } from '../register-zones.js';
import { impossibleValue } from '../impossible-value.js';
import type { Model, Scalar } from '../model.js';
import { UNKNOWN } from '../operation.js';
import type { TimedOperation } from '../operation.js';
import type { RegisterInput, RegisterOutput } from '../inputs.js';

/** Makes a model of a register of JSON scalars with read, write and compare-and-set, which begins with `initial`. */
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
    // A compare-and-set that found another value had no effect.
    readOnly: ({ f }, output) => f === 'read' || (f === 'cas' && output === false),
    overwrites: ({ f }) => f === 'write',
    unseen,
    decide: (operations) => decideByZones(initial, operations),
    impossible: (operations) => impossibleValue(initial, operations, foundBy, leftBy),
    values(input, output) {
      if (input.f === 'read') return output === UNKNOWN ? [] : [output];
      if (input.f === 'write') return [input.value];
      // If it found another value than it expected, that can have been any value.
      return output === false ? [] : [input.expected, input.value];
    },
    describeOperation(input, output) {
      const answer = output === UNKNOWN ? '?' : String(output);
      switch (input.f) {
        case 'read':
          return `read → ${answer}`;
        case 'write':
          return `write ${String(input.value)}`;
        case 'cas':
          return `cas ${String(input.expected)} → ${String(input.value)}: ${answer}`;
      }
    },
    describeState: String,
  };
}

/** Returns the value that an operation must have found, if it is known. */
function foundBy<Value>({
  input,
  output,
  outcome,
}: TimedOperation<RegisterInput<Value>, RegisterOutput<Value>>): RegisterOutput<Value> | undefined {
  if (input.f === 'read') return outcome === 'ok' ? output : undefined;
  return input.f === 'cas' && !(outcome === 'ok' && output === false) ? input.expected : undefined;
}

/** Returns the value that an operation left if it took effect. */
function leftBy<Value>({
  input,
  output,
  outcome,
}: TimedOperation<RegisterInput<Value>, RegisterOutput<Value>>): Value | undefined {
  if (input.f === 'write') return input.value;
  return input.f === 'cas' && !(outcome === 'ok' && output === false) ? input.value : undefined;
}

/**
 * Returns the writes of unknown outcome whose values no operation read or expected. A compare-and-set that found
 * another value than it expected may have seen any of them.
 */
function unseen<Value>(
  operations: readonly TimedOperation<RegisterInput<Value>, RegisterOutput<Value>>[],
): number[] {
  const seen = new Set<unknown>();
  for (const { input, output, outcome } of operations) {
    if (input.f === 'read' && outcome === 'ok') seen.add(output);
    if (input.f !== 'cas') continue;
    if (outcome === 'ok' && output === false) return [];
    seen.add(input.expected);
  }
  const positions: number[] = [];
  for (const [index, { input, outcome }] of operations.entries()) {
    if (outcome === 'info' && input.f !== 'read' && !seen.has(input.value)) positions.push(index);
  }
  return positions;
}
