import { canonicalText } from './canonical-text.js';
import { encode } from './partition.js';
import type { Model } from './model.js';
import { UNKNOWN } from './operation.js';
import { answerOf, type TimedOperation } from './operation.js';
import { Transitions } from './transitions.js';

/** The beginning of an order of operations that the object allows, after which no further operation is possible. */
export interface Attempt<Input, Output> {
  readonly order: readonly TimedOperation<Input, Output>[];
  /** Descriptions of the state before the first operation of the order, and after each. */
  readonly states: readonly string[];
  /** The operations that would have to come next, none of which the last state allows. */
  readonly blocked: readonly TimedOperation<Input, Output>[];
}

/** Maximum number of beginnings examined; there are many if many operations are concurrent. */
const MAX_LOOKED_AT = 20_000;
const MAX_ATTEMPTS = 5;
const MAX_STATES = 100;

/** Describes an operation: as the model does, or by its input and output. */
export function describeOperation<State, Input, Output>(
  model: Model<State, Input, Output>,
  operation: TimedOperation<Input, Output>,
): string {
  const { input } = operation;
  const answer = answerOf(operation);
  if (model.describeOperation) return model.describeOperation(input, answer);
  return `${canonicalText(input)} → ${answer === UNKNOWN ? '?' : canonicalText(answer)}`;
}

/**
 * Returns the longest beginnings of an order of a few operations, which show why these cannot be linearized. There are
 * at most five, each with other operations or another final state.
 *
 * @param context operations that may take effect while they run, but need not
 * @param fromAnyState true if the order may begin in any state that the operations lead to, not only in the initial
 *   one
 */
export function longestAttempts<State, Input, Output>(
  model: Model<State, Input, Output>,
  needed: readonly TimedOperation<Input, Output>[],
  context: readonly TimedOperation<Input, Output>[],
  fromAnyState: boolean,
): Attempt<Input, Output>[] {
  const operations = [...needed, ...context];
  const transitions = new Transitions(model);
  const steps = operations.map((operation) => encode(model, transitions, operation).step);
  const first = (fromAnyState && transitions.closure(MAX_STATES)) || [0];
  const found = new Map<string, { order: readonly number[]; states: readonly number[] }>();
  const met = new Set<string>();
  const explore = (order: readonly number[], states: readonly number[]): void => {
    const state = states.at(-1) as number;
    const placed = new Set(order);
    const key = `${[...placed].sort((a, b) => a - b).join()} ${state}`;
    if (met.has(key) || met.size >= MAX_LOOKED_AT) return;
    met.add(key);
    const end = `${order
      .filter((at) => at < needed.length)
      .sort((a, b) => a - b)
      .join()} ${state}`;
    const known = found.get(end);
    if (!known || known.order.length > order.length) found.set(end, { order, states });
    for (const index of possibleNext(operations, placed, needed.length)) {
      for (const after of transitions.next(state, steps[index] as number))
        explore([...order, index], [...states, after]);
    }
  };
  for (const state of first) explore([], [state]);

  const get = (index: number) => operations[index] as TimedOperation<Input, Output>;
  const describeState = (state: number): string =>
    model.describeState?.(transitions.stateOf(state)) ?? canonicalText(transitions.stateOf(state));
  const countNeeded = (order: readonly number[]): number => order.filter((at) => at < needed.length).length;
  const most = Math.max(...Array.from(found.values(), ({ order }) => countNeeded(order)));
  return [...found.values()]
    .filter(({ order }) => countNeeded(order) === most)
    .slice(0, MAX_ATTEMPTS)
    .map(({ order, states }) => ({
      order: order.map(get),
      states: states.map(describeState),
      blocked: possibleNext(operations, new Set(order), needed.length)
        .filter((at) => at < needed.length)
        .map(get),
    }));
}

/**
 * Returns the operations that may come next. No operation that must take effect has returned before they were called,
 * and no operation that was called after their return has taken effect.
 */
function possibleNext<Input, Output>(
  operations: readonly TimedOperation<Input, Output>[],
  placed: ReadonlySet<number>,
  needed: number,
): number[] {
  const get = (index: number) => operations[index] as TimedOperation<Input, Output>;
  const endOf = ({ outcome, return: end }: TimedOperation<Input, Output>): number =>
    outcome === 'ok' ? (end ?? Infinity) : Infinity;
  const left = [...operations.keys()].filter((at) => !placed.has(at));
  const earliestEnd = Math.min(...left.filter((at) => at < needed).map((at) => endOf(get(at))));
  const latestCall = Math.max(...Array.from(placed, (at) => get(at).call));
  return left.filter((at) => get(at).call <= earliestEnd && endOf(get(at)) >= latestCall);
}
