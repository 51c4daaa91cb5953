// Finds the longest partial linearizations of a counterexample, as Porcupine's visualization shows them.

import { indexesWhere, pick } from './core/arrays.js';
import { canonicalText, outputText } from './core/format.js';
import { type Model, type Operations, outputOf, returnTime, type TimedOperation } from './core/model.js';
import { encode } from './partition.js';
import { Transitions } from './search/transitions.js';

/** A legal order of a subset of the operations that cannot be extended. */
export interface PartialLinearization<Input, Output> {
  readonly order: Operations<Input, Output>;
  /** Descriptions of the initial state and of the state after each operation. */
  readonly states: readonly string[];
  /** The operations that could come next in real time, none of which is legal in the last state. */
  readonly blocked: Operations<Input, Output>;
}

/** Maximum number of configurations to explore. */
const MAX_VISITED = 20_000;
const MAX_RESULTS = 5;
const MAX_STATES = 100;

/** Describes an operation using the model's `describeOperation`, or else by its input and output. */
export function describeOperation<State, Input, Output>(
  model: Model<State, Input, Output>,
  operation: TimedOperation<Input, Output>,
): string {
  const { input } = operation;
  const output = outputOf(operation);
  if (model.describeOperation) return model.describeOperation(input, output);
  return `${canonicalText(input)} → ${outputText(output, canonicalText)}`;
}

/**
 * Returns up to five longest partial linearizations, which differ in their operations or their final state.
 * @param context operations that may take effect between their call and return, but do not have to
 * @param fromAnyState true to start from every reachable state, not just from the initial one
 */
export function longestPartialLinearizations<State, Input, Output>(
  model: Model<State, Input, Output>,
  needed: Operations<Input, Output>,
  context: Operations<Input, Output>,
  fromAnyState: boolean,
): PartialLinearization<Input, Output>[] {
  const operations = [...needed, ...context];
  const transitions = new Transitions(model);
  const steps = operations.map((operation) => encode(model, transitions, operation).step);
  const first = (fromAnyState && transitions.closure(MAX_STATES)) || [0];
  const found = new Map<string, { order: readonly number[]; states: readonly number[] }>();
  const visited = new Set<string>();
  const neededIn = (order: readonly number[]): number[] => order.filter((index) => index < needed.length);
  const keyOf = (order: readonly number[], state: number): string =>
    `${order.toSorted((a, b) => a - b).join()} ${state}`;
  const explore = (order: readonly number[], states: readonly number[]): void => {
    const state = states.at(-1) as number;
    const key = keyOf(order, state);
    if (visited.has(key) || visited.size >= MAX_VISITED) return;
    visited.add(key);
    const end = keyOf(neededIn(order), state);
    const known = found.get(end);
    if (!known || known.order.length > order.length) found.set(end, { order, states });
    for (const index of possibleNext(operations, order, needed.length)) {
      for (const after of transitions.next(state, steps[index] as number))
        explore([...order, index], [...states, after]);
    }
  };
  for (const state of first) explore([], [state]);

  const describeState = (state: number): string =>
    model.describeState?.(transitions.stateOf(state)) ?? canonicalText(transitions.stateOf(state));
  const longest = Math.max(...Array.from(found.values(), ({ order }) => neededIn(order).length));
  return [...found.values()]
    .filter(({ order }) => neededIn(order).length === longest)
    .slice(0, MAX_RESULTS)
    .map(({ order, states }) => ({
      order: pick(operations, order),
      states: states.map(describeState),
      blocked: pick(operations, neededIn(possibleNext(operations, order, needed.length))),
    }));
}

/** Returns the operations that real-time order allows next. The first `needed` operations must take effect. */
function possibleNext(operations: Operations, order: readonly number[], needed: number): number[] {
  const remaining = operations.slice(0, needed).filter((_, index) => !order.includes(index));
  const earliestReturn = Math.min(...remaining.map(returnTime));
  const latestCall = Math.max(...pick(operations, order).map(({ call }) => call));
  return indexesWhere(
    operations,
    (operation, index) =>
      !order.includes(index) && operation.call <= earliestReturn && returnTime(operation) >= latestCall,
  );
}
