// Decides one partition with the cheapest exact method that applies.

import { pick } from './core/arrays.js';
import {
  type Decision,
  type Model,
  type Operations,
  outputOf,
  returnTime,
  type TimedOperation,
} from './core/model.js';
import type { Role, SearchOperation } from './search/layers.js';
import { search, type SearchLimits } from './search/search.js';
import { Transitions } from './search/transitions.js';

/** The result for one partition. */
export interface PartitionResult<Input, Output> {
  /** Name of the partition, or empty if the model does not partition. */
  readonly partition: string;
  readonly verdict: boolean | 'unknown';
  /** The deciding method: `sequential`, `impossible-output`, `depth-first`, `breadth-first`, or one of the model's. */
  readonly method: string;
  /** The operations that were checked, which excludes failed operations and reads with an unknown outcome. */
  readonly operations: Operations<Input, Output>;
  /** A linearization, or the longest partial one. Empty if a specialized procedure decided. */
  readonly linearization: Operations<Input, Output>;
  /** A few operations that contradict each other. Only specialized procedures provide them. */
  readonly conflict?: Operations<Input, Output>;
  /** The first operation whose return no partial linearization gets past. Set by the search and by `refute`. */
  readonly stuckAt?: TimedOperation<Input, Output>;
  /** Number of configurations that the search visited. */
  readonly configurations: number;
  /** True if the search was canceled because another partition is not linearizable. */
  readonly isCanceled?: true;
}

/** The result of one turn of the search. */
export interface SearchedPartition<Input, Output> extends PartitionResult<Input, Output> {
  /** True if the budget ran out. */
  readonly isPaused?: true;
}

/** The method reported if the model's `refute` found a conflict. */
export const IMPOSSIBLE_OUTPUT = 'impossible-output';

/**
 * Maximum number of operations in a small partition. Small partitions are first tested for being sequential, which
 * would create too many large states for big ones. They are also searched before `refute` is tried, because most of
 * their searches end immediately.
 */
const MAX_SMALL_PARTITION = 200;

/** Decides one partition. */
export function checkPartition<State, Input, Output>(
  model: Model<State, Input, Output>,
  partition: string,
  operations: Operations<Input, Output>,
  limits: SearchLimits,
): PartitionResult<Input, Output> {
  return (
    decidePartition(model, partition, operations) ?? searchPartition(model, partition, operations, limits)
  );
}

/** Decides one partition without a search, or returns undefined if that is not possible. */
export function decidePartition<State, Input, Output>(
  model: Model<State, Input, Output>,
  partition: string,
  operations: Operations<Input, Output>,
): PartitionResult<Input, Output> | undefined {
  const isSmall = operations.length <= MAX_SMALL_PARTITION;
  if (isSmall && isSequentiallyLegal(model, operations)) {
    return {
      partition,
      verdict: true,
      method: 'sequential',
      operations,
      linearization: operations,
      configurations: 0,
    };
  }
  const decision = model.decide?.(operations);
  if (decision) return resultOf(decision, partition, operations);
  return isSmall ? undefined : refute(model, partition, operations);
}

/** Returns a negative result if the model's `refute` finds a conflict. */
export function refute<State, Input, Output>(
  model: Model<State, Input, Output>,
  partition: string,
  operations: Operations<Input, Output>,
): PartitionResult<Input, Output> | undefined {
  const conflict = model.refute?.(operations);
  if (!conflict) return undefined;
  const result = resultOf(
    { linearizable: false, method: IMPOSSIBLE_OUTPUT, conflict },
    partition,
    operations,
  );
  return { ...result, stuckAt: result.conflict?.at(-1) as TimedOperation<Input, Output> };
}

function resultOf<Input, Output>(
  { linearizable: verdict, method, conflict }: Decision,
  partition: string,
  operations: Operations<Input, Output>,
): PartitionResult<Input, Output> {
  const result = { partition, verdict, method, operations, linearization: [], configurations: 0 };
  return conflict ? { ...result, conflict: pick(operations, conflict) } : result;
}

/**
 * Decides one partition by searching for a linearization. For a small partition, `refute` runs the first time that
 * the search checks its limits.
 */
export function searchPartition<State, Input, Output>(
  model: Model<State, Input, Output>,
  partition: string,
  operations: Operations<Input, Output>,
  limits: SearchLimits,
): SearchedPartition<Input, Output> {
  if (operations.length > MAX_SMALL_PARTITION) return findLinearization(model, partition, operations, limits);
  let hasTriedRefuting = false;
  let refuted: PartitionResult<Input, Output> | undefined;
  const shouldStop = (): boolean => {
    if (!hasTriedRefuting) refuted = refute(model, partition, operations);
    hasTriedRefuting = true;
    return refuted !== undefined || limits.shouldStop();
  };
  const found = findLinearization(model, partition, operations, { ...limits, shouldStop });
  return refuted ?? found;
}

function findLinearization<State, Input, Output>(
  model: Model<State, Input, Output>,
  partition: string,
  operations: Operations<Input, Output>,
  limits: SearchLimits,
): SearchedPartition<Input, Output> {
  const unobserved = new Set(model.unobserved?.(operations));
  const observed =
    unobserved.size === 0 ? operations : operations.filter((_, index) => !unobserved.has(index));
  const transitions = new Transitions(model);
  const { linearization, stuckAt, ...found } = search(
    observed.map((operation) => encode(model, transitions, operation)),
    transitions,
    limits,
  );
  const stuck = stuckAt === undefined ? undefined : observed[stuckAt];
  return {
    partition,
    ...found,
    operations,
    linearization: pick(observed, linearization),
    ...(stuck && { stuckAt: stuck }),
  };
}

/** Encodes an operation for the search. */
export function encode<State, Input, Output>(
  model: Model<State, Input, Output>,
  transitions: Transitions<State, Input, Output>,
  operation: TimedOperation<Input, Output>,
): SearchOperation {
  const { input, call } = operation;
  const output = outputOf(operation);
  let role: Role = 'updater';
  if (model.readOnly?.(input, output)) role = 'reader';
  else if (model.overwrites?.(input, output)) role = 'overwriter';
  return { call, return: returnTime(operation), step: transitions.operation(input, output), role };
}

/**
 * Returns whether the operations are sequential and legal in that order. A result of false proves nothing, because
 * operations may overlap, have an unknown outcome, or lead to several states.
 */
function isSequentiallyLegal<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: Operations<Input, Output>,
): boolean {
  let state = model.init();
  let end = -Infinity;
  for (const { input, output, outcome, call, return: returned } of operations) {
    if (outcome !== 'ok' || call < end) return false;
    const after = model.step(state, input, output as Output);
    if (after.length !== 1) return false;
    state = after[0] as State;
    end = returned as number;
  }
  return true;
}
