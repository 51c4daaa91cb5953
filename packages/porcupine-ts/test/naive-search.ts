import { type Model, type TimedOperation, UNKNOWN } from '../src/core/model.js';

interface Configuration<State> {
  readonly state: State;
  /** Sorted indexes of the pending operations that have taken effect. */
  readonly taken: readonly number[];
}

/**
 * Returns whether a history is linearizable, for histories too long for brute force. It tracks every possible state
 * of the object, with every possible set of pending operations that have taken effect, from return to return. It has
 * no optimizations, so only a few operations may be concurrent. States must be plain values, maps or
 * sets.
 * @param most maximum number of configurations from one return to the next
 * @returns undefined if there are more
 */
export function isLinearizableByConfigurations<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly TimedOperation<Input, Output>[],
  most = Infinity,
): boolean | undefined {
  const operations = history.filter(({ outcome }) => outcome !== 'fail');
  const operationAt = (position: number) => operations[position] as TimedOperation<Input, Output>;
  const returns = [...operations.keys()]
    .filter((position) => operationAt(position).outcome === 'ok')
    .sort((a, b) => (operationAt(a).return as number) - (operationAt(b).return as number));
  let configurations: Configuration<State>[] = [{ state: model.init(), taken: [] }];
  const returned = new Set<number>();
  for (const returning of returns) {
    const end = operationAt(returning).return as number;
    const underWay = [...operations.keys()].filter(
      (position) => operationAt(position).call <= end && !returned.has(position),
    );
    const met = new Map<string, Configuration<State>>();
    const pending = [...configurations];
    for (let item = pending.pop(); item; item = pending.pop()) {
      const key = JSON.stringify(item, withContents);
      if (met.has(key)) continue;
      met.set(key, item);
      if (met.size > most) return undefined;
      const { state, taken } = item;
      for (const position of underWay.filter((candidate) => !taken.includes(candidate))) {
        const { input, output, outcome } = operationAt(position);
        for (const after of model.step(state, input, outcome === 'ok' ? (output as Output) : UNKNOWN))
          pending.push({ state: after, taken: [...taken, position].sort((a, b) => a - b) });
      }
    }
    configurations = [...met.values()]
      .filter(({ taken }) => taken.includes(returning))
      .map(({ state, taken }) => ({ state, taken: taken.filter((position) => position !== returning) }));
    if (configurations.length === 0) return false;
    returned.add(returning);
  }
  return true;
}

/** Converts data that JSON omits: the contents of maps and sets, in a fixed order. */
const withContents = (_: string, value: unknown): unknown =>
  value instanceof Map || value instanceof Set
    ? Array.from(value, (item) => JSON.stringify(item, withContents)).sort()
    : value;
