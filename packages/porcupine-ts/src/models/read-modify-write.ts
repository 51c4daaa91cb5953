import { impossibleValue } from '../impossible-value.js';
import type { Model, Scalar } from '../model.js';
import { type Outcome, UNKNOWN } from '../operation.js';
import type { TimedOperation } from '../operation.js';
import { decideByZones } from '../register-zones.js';
import type { RegisterInput, RegisterOutput } from '../inputs.js';

/**
 * Operations of this register. A `swap` writes a value and answers the one that it replaced; a `read` answers the
 * current value.
 */
export type ReadModifyWriteInput<Value> =
  | { readonly f: 'read' }
  | { readonly f: 'swap'; readonly value: Value };

/** Makes a model of a register on which every write is also a read, because it answers the value that it replaced. */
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
    impossible: (operations) =>
      impossibleValue(
        initial,
        operations,
        ({ outcome, output }) => (outcome === 'ok' ? output : undefined),
        ({ input }) => (input.f === 'swap' ? input.value : undefined),
      ),
    unseen,
    values: (input, output) => valuesOf(input, output),
    describeOperation(input, output) {
      const answer = output === UNKNOWN ? '?' : String(output);
      return input.f === 'read' ? `read → ${answer}` : `swap ${String(input.value)} → ${answer}`;
    },
    describeState: String,
  };
}

function valuesOf<Value extends Scalar>(
  input: ReadModifyWriteInput<Value>,
  output: Outcome<Value>,
): readonly Value[] {
  const answer = output === UNKNOWN ? [] : [output];
  return input.f === 'read' ? answer : [...answer, input.value];
}

/** Returns the swaps of unknown outcome whose values no operation answered. */
function unseen<Value extends Scalar>(
  operations: readonly TimedOperation<ReadModifyWriteInput<Value>, Value>[],
): number[] {
  const seen = new Set<unknown>();
  for (const { output, outcome } of operations) if (outcome === 'ok') seen.add(output);
  const positions: number[] = [];
  for (const [index, { input, outcome }] of operations.entries()) {
    if (outcome === 'info' && input.f === 'swap' && !seen.has(input.value)) positions.push(index);
  }
  return positions;
}

/**
 * Converts operations to those of a register. A swap with an answer is a compare-and-set of that answer. For one
 * without an answer whose value was seen, the old value is unknown.
 */
function asRegister<Value extends Scalar>(
  operations: readonly TimedOperation<ReadModifyWriteInput<Value>, Value>[],
): TimedOperation<RegisterInput<Value>, RegisterOutput<Value>>[] | undefined {
  const free = new Set(unseen(operations));
  const onRegister: TimedOperation<RegisterInput<Value>, RegisterOutput<Value>>[] = [];
  for (const [index, { input, output, call, return: end, outcome }] of operations.entries()) {
    if (input.f === 'swap' && outcome !== 'ok' && !free.has(index)) return undefined;
    const same: RegisterInput<Value> =
      input.f === 'read'
        ? input
        : outcome === 'ok'
          ? { f: 'cas', expected: output as Value, value: input.value }
          : { f: 'write', value: input.value };
    onRegister.push({ input: same, output: input.f === 'read' ? output : true, call, return: end, outcome });
  }
  return onRegister;
}
