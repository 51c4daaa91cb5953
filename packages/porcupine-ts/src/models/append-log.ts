import { jsonText } from '../json-text.js';
import { decideLogOrder } from '../log-order.js';
import { impossibleContent } from '../impossible-content.js';
import type { Model, Scalar } from '../model.js';
import { UNKNOWN } from '../operation.js';
import type { TimedOperation } from '../operation.js';
import type { AppendLogInput } from '../inputs.js';

/** Makes a model of an append-only log, or of a list-append register. */
export function appendLog<Value extends Scalar>(): Model<
  readonly Value[],
  AppendLogInput<Value>,
  readonly Value[] | number | null
> {
  return {
    name: 'append log',
    init: () => [],
    step(state, input, output) {
      if (input.f === 'append') {
        return output === UNKNOWN || output === null || output === state.length
          ? [[...state, input.value]]
          : [];
      }
      if (output === UNKNOWN) return [state];
      const from = input.from ?? 0;
      const read = output as readonly Value[];
      const fits = read.length === Math.max(0, state.length - from);
      return fits && read.every((value, index) => value === state[from + index]) ? [state] : [];
    },
    readOnly: ({ f }) => f === 'read',
    decide: decideLogOrder,
    impossible: (operations) =>
      impossibleContent(
        operations,
        (input) => (input.f === 'append' ? input.value : undefined),
        (output) => output as readonly Value[],
      ),
    unseen,
    describeOperation(input, output) {
      const answer = output === UNKNOWN ? '?' : jsonText(output);
      if (input.f === 'append')
        return `append ${String(input.value)}${output === null ? '' : ` → ${answer}`}`;
      return `read${input.from === undefined ? '' : ` from ${input.from}`} → ${answer}`;
    },
    describeState: (state) => `[${state.map(String).join(', ')}]`,
  };
}

/**
 * Returns the appends of unknown outcome whose entries no read showed. A position that was answered, or at which a read
 * began, also proves that entries exist, without saying which.
 */
function unseen<Value extends Scalar>(
  operations: readonly TimedOperation<AppendLogInput<Value>, readonly Value[] | number | null>[],
): number[] {
  const seen = new Set<unknown>();
  for (const { input, output, outcome } of operations) {
    if (outcome !== 'ok') continue;
    if (input.f === 'append' ? typeof output === 'number' : (input.from ?? 0) > 0) return [];
    if (input.f === 'read') for (const value of output as readonly Value[]) seen.add(value);
  }
  const positions: number[] = [];
  for (const [index, { input, outcome }] of operations.entries()) {
    if (outcome === 'info' && input.f === 'append' && !seen.has(input.value)) positions.push(index);
  }
  return positions;
}
