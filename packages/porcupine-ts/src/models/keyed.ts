import { jsonText } from '../core/format.js';
import type { Model, TimedOperation } from '../core/model.js';

/** An input for one of many independent objects. */
export interface Keyed<Input> {
  readonly key: string;
  readonly input: Input;
}

/**
 * Returns a model of many independent objects, each of which is checked separately. For example,
 * `keyed(register(null))` is a store of registers.
 */
export function keyed<State, Input, Output>(
  model: Model<State, Input, Output>,
): Model<State, Keyed<Input>, Output> {
  return {
    name: `keyed ${model.name}`,
    init: () => model.init(),
    step: (state, { input }, output) => model.step(state, input, output),
    partition: ({ key, input }) => (model.partition ? `${key} ${model.partition(input)}` : key),
    readOnly: ({ input }, output) => model.readOnly?.(input, output) ?? false,
    overwrites: ({ input }, output) => model.overwrites?.(input, output) ?? false,
    decide: (operations) => model.decide?.(operations.map(withoutKey)),
    refute: (operations) => model.refute?.(operations.map(withoutKey)),
    unobserved: (operations) => model.unobserved?.(operations.map(withoutKey)) ?? [],
    values: ({ input }, output) => model.values?.(input, output) ?? [],
    describeOperation: ({ key, input }, output) =>
      `${key}: ${model.describeOperation?.(input, output) ?? jsonText(input)}`,
    ...(model.hash && { hash: model.hash.bind(model) }),
    ...(model.equal && { equal: model.equal.bind(model) }),
    ...(model.describeState && { describeState: model.describeState.bind(model) }),
  };
}

function withoutKey<Input, Output>(
  operation: TimedOperation<Keyed<Input>, Output>,
): TimedOperation<Input, Output> {
  // An object spread would be ten times slower.
  const { input, output, call, return: end, outcome } = operation;
  return { input: input.input, output, call, return: end, outcome };
}
