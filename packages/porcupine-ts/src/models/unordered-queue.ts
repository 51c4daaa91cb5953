import { decideBag } from '../bag.js';
import { impossibleTake } from '../impossible-take.js';
import type { Model } from '../model.js';
import { UNKNOWN } from '../operation.js';
import { unseenPuts } from '../unseen-puts.js';
import type { QueueInput } from '../inputs.js';

/**
 * Makes a model of a queue that returns its items in any order. A `dequeue` answers one, or `null` if there is none.
 */
export function unorderedQueue<Value extends string | number | bigint>(): Model<
  readonly Value[],
  QueueInput<Value>,
  Value | null
> {
  return {
    name: 'unordered queue',
    init: () => [],
    // States are sorted, so that the same items give the same state in whatever order they came.
    step(state, input, output) {
      if (input.f === 'enqueue') return [insert(state, input.value)];
      if (output === UNKNOWN) {
        const different = [...new Set(state)];
        return different.length === 0 ? [state] : different.map((value) => without(state, value));
      }
      if (output === null) return state.length === 0 ? [state] : [];
      return state.includes(output) ? [without(state, output)] : [];
    },
    decide: decideBag,
    impossible: (operations) => impossibleTake(operations, putOf),
    unseen: (operations) => unseenPuts(operations, putOf),
    values: (input, output) => (input.f === 'enqueue' ? [input.value] : output === UNKNOWN ? [] : [output]),
    describeOperation: (input, output) =>
      input.f === 'enqueue' ? `enqueue ${input.value}` : `dequeue → ${output === UNKNOWN ? '?' : output}`,
    describeState: (state) => `{${state.join(', ')}}`,
  };
}

function insert<Value extends string | number | bigint>(state: readonly Value[], value: Value): Value[] {
  const index = state.findIndex((other) => value < other);
  return index < 0 ? [...state, value] : state.toSpliced(index, 0, value);
}

const without = <Value>(state: readonly Value[], value: Value): readonly Value[] =>
  state.toSpliced(state.indexOf(value), 1);

const putOf = <Value>(input: QueueInput<Value>): Value | undefined =>
  input.f === 'enqueue' ? input.value : undefined;
