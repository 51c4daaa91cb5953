import { decideSetOrder } from '../set-order.js';
import { impossibleContent } from '../impossible-content.js';
import type { Model, Scalar } from '../model.js';
import { UNKNOWN } from '../operation.js';
import type { TimedOperation } from '../operation.js';
import type { GrowOnlySetInput } from '../inputs.js';

/** Makes a model of a set to which elements are added, and which is read as a whole. */
export function growOnlySet<Value extends Scalar>(): Model<
  ReadonlySet<Value>,
  GrowOnlySetInput<Value>,
  readonly Value[] | null
> {
  return {
    name: 'grow-only set',
    init: () => new Set(),
    step(state, input, output) {
      if (input.f === 'add') return [state.has(input.value) ? state : new Set([...state, input.value])];
      if (output === UNKNOWN || output === null) return [state];
      const read = new Set(output);
      return read.size === state.size && output.every((value) => state.has(value)) ? [state] : [];
    },
    readOnly: ({ f }) => f === 'read',
    decide: decideSetOrder,
    impossible: (operations) =>
      impossibleContent(
        operations,
        (input) => (input.f === 'add' ? input.value : undefined),
        (output) => new Set(output),
      ),
    unseen,
    describeOperation: (input, output) =>
      input.f === 'add'
        ? `add ${String(input.value)}`
        : `read → ${output === UNKNOWN ? '?' : describe(output ?? [])}`,
    describeState: (state) => describe([...state]),
  };
}

/** Returns the adds of unknown outcome whose elements no read showed. */
function unseen<Value extends Scalar>(
  operations: readonly TimedOperation<GrowOnlySetInput<Value>, readonly Value[] | null>[],
): number[] {
  const seen = new Set<unknown>();
  for (const { output, outcome } of operations)
    if (outcome === 'ok') for (const value of output ?? []) seen.add(value);
  const positions: number[] = [];
  for (const [index, { input, outcome }] of operations.entries()) {
    if (outcome === 'info' && input.f === 'add' && !seen.has(input.value)) positions.push(index);
  }
  return positions;
}

const describe = (values: readonly Scalar[]): string => `{${values.map(String).sort().join(', ')}}`;
