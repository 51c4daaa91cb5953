// Models of FIFO and unordered queues, which are decided in O(n log n) if their values are unique.

import { countBelow } from '../core/arrays.js';
import { type Decision, type Model, type Operations, UNKNOWN, violation } from '../core/model.js';
import {
  container,
  type ContainerValue,
  contentsOf,
  falselyEmpty,
  type Item,
  withUnknownTakes,
} from './container.js';

/** Operations of a queue. A `dequeue` returns a value, or `null` if the queue is empty. */
export type QueueInput<Value> = { readonly f: 'enqueue'; readonly value: Value } | { readonly f: 'dequeue' };

type QueueModel<Value> = Model<readonly Value[], QueueInput<Value>, Value | null>;

/** Returns a model of a FIFO queue. */
export function queue<Value extends ContainerValue>(): QueueModel<Value> {
  return {
    ...container<Value>(),
    name: 'queue',
    step(state, input, output) {
      if (input.f === 'enqueue') return [[...state, input.value]];
      return output === UNKNOWN || output === (state[0] ?? null) ? [state.slice(1)] : [];
    },
    decide: decideQueueOrder,
  };
}

/** Returns a model of a queue that may return its items in any order. */
export function unorderedQueue<Value extends ContainerValue>(): QueueModel<Value> {
  return {
    ...container<Value>(),
    name: 'unordered queue',
    // States are sorted, so that equal multisets are equal states.
    step(state, input, output) {
      if (input.f === 'enqueue') return [insert(state, input.value)];
      if (output === UNKNOWN) {
        const distinct = [...new Set(state)];
        return distinct.length === 0 ? [state] : distinct.map((value) => without(state, value));
      }
      if (output === null) return state.length === 0 ? [state] : [];
      return state.includes(output) ? [without(state, output)] : [];
    },
    decide: decideBag,
    describeState: (state) => `{${state.join(', ')}}`,
  };
}

function insert<Value extends ContainerValue>(state: readonly Value[], value: Value): Value[] {
  const index = state.findIndex((other) => value < other);
  return index < 0 ? [...state, value] : state.toSpliced(index, 0, value);
}

const without = <Value>(state: readonly Value[], value: Value): readonly Value[] =>
  state.toSpliced(state.indexOf(value), 1);

/**
 * Decides an unordered queue with unique values. It suffices that each value is dequeued at most once and not before it
 * is enqueued, and that no dequeue finds the queue empty while some value is definitely present. Returns undefined if a
 * value is enqueued twice.
 */
function decideBag(
  operations: Operations<QueueInput<ContainerValue>, ContainerValue | null>,
): Decision | undefined {
  const contents = contentsOf(operations);
  if (!contents) return undefined;
  const conflict =
    'items' in contents ? falselyEmpty(operations, withUnknownTakes(operations, contents)) : contents;
  return conflict ? violation('bag', conflict) : { linearizable: true, method: 'bag' };
}

/**
 * Decides a FIFO queue with unique values (Gibbons, Bruno and Phillips, "Post-mortem verification of FIFO queues",
 * SPAA 2002; Henzinger, Sezgin and Vafeiadis, "Aspect-oriented linearizability proofs", CONCUR 2013). In addition to
 * the conditions of `decideBag`, no value may overtake another. Returns undefined if a value is enqueued twice.
 *
 * A missing item must be gone before a later item is dequeued or the queue is found empty. Older items therefore
 * always have earlier deadlines, which makes `withUnknownTakes` optimal.
 */
export function decideQueueOrder(
  operations: Operations<QueueInput<ContainerValue>, ContainerValue | null>,
): Decision | undefined {
  const violated = (conflict: readonly number[]): Decision =>
    violation(
      'queue-order',
      conflict.toSorted((a, b) => a - b),
    );
  const matched = contentsOf(operations);
  if (!matched) return undefined;
  if (!('items' in matched)) return violated(matched);
  const contents = withUnknownTakes(operations, matched);
  const conflict = overtaken(contents.items) ?? falselyEmpty(operations, contents);
  return conflict ? violated(conflict) : { linearizable: true, method: 'queue-order' };
}

/** Returns the operations of an item and of one that was enqueued after it but dequeued before it. */
function overtaken(items: readonly Item[]): number[] | undefined {
  const byPut = [...items].sort((a, b) => a.putFrom - b.putFrom);
  // For each suffix of `byPut`, the item that was dequeued first.
  const firstOut = new Int32Array(byPut.length);
  for (let i = byPut.length - 1, first = i; i >= 0; i--) {
    if ((byPut[i] as Item).takeBy < (byPut[first] as Item).takeBy) first = i;
    firstOut[i] = first;
  }
  const puts = Float64Array.from(byPut, ({ putFrom }) => putFrom);
  for (const item of byPut) {
    const overtaker = byPut[firstOut[countBelow(puts, item.putBy, true)] ?? -1];
    if (overtaker && overtaker.takeBy < item.takeFrom)
      return [item.put, item.take, overtaker.put, overtaker.take];
  }
  return undefined;
}
