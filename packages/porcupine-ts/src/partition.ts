import type { SearchOperation } from './layers.js';
import type { Model } from './model.js';
import { isOnlyOrderLegal } from './only-order.js';
import { answerOf, type TimedOperation } from './operation.js';
import { search, type SearchLimits } from './search.js';
import { Transitions } from './transitions.js';

/** The result for one independent part of the object. */
export interface PartitionResult<Input, Output> {
  /** Name of the partition; empty if the model has none. */
  readonly partition: string;
  readonly verdict: boolean | 'unknown';
  /**
   * The method that decided it: `only-order`, `depth-first` or `breadth-first` search, or the name of a faster method.
   */
  readonly method: string;
  /** The operations that were judged: those of this partition that may have had an effect or returned a result. */
  readonly operations: readonly TimedOperation<Input, Output>[];
  /**
   * An order that explains the operations, or the longest beginning of one; empty if a faster method of the model
   * decided.
   */
  readonly linearization: readonly TimedOperation<Input, Output>[];
  /** A few operations that contradict each other; only from a faster method. */
  readonly conflict?: readonly TimedOperation<Input, Output>[];
  /**
   * The operation before whose return every order ended. Present after a search and for an impossible answer, unless
   * the verdict is true.
   */
  readonly stuckAt?: TimedOperation<Input, Output>;
  /** Number of configurations that the search visited. */
  readonly configurations: number;
  /** True if the search was stopped, because another partition is known not to be linearizable. */
  readonly isCutShort?: true;
}

/** The result of one turn of a partition. */
export interface SearchedPartition<Input, Output> extends PartitionResult<Input, Output> {
  /** True if the turn was too short to decide. */
  readonly isPaused?: true;
}

/** The method for a partition with an answer that is impossible, whatever other operations took effect. */
export const IMPOSSIBLE_ANSWER = 'impossible-answer';

/**
 * Maximum number of operations in a small partition, for which the order of methods is different. The cheapest method
 * for most of these comes first. Small partitions are first tried for their only order, which for many operations would
 * make many large states. And they are searched before they are examined for an impossible answer, which is unnecessary
 * if the search ends soon.
 */
const MAX_OF_SMALL = 200;

/** Decides one partition that `partitionsOf` returned. */
export function checkPartition<State, Input, Output>(
  model: Model<State, Input, Output>,
  partition: string,
  operations: readonly TimedOperation<Input, Output>[],
  limits: SearchLimits,
): PartitionResult<Input, Output> {
  return (
    decidePartition(model, partition, operations) ?? searchPartition(model, partition, operations, limits)
  );
}

/**
 * Decides one partition without a search: by its only order, by the model's own fast method, or, unless it is small, by
 * an answer that is impossible whatever the other operations did. Returns undefined if none of these applies.
 */
export function decidePartition<State, Input, Output>(
  model: Model<State, Input, Output>,
  partition: string,
  operations: readonly TimedOperation<Input, Output>[],
): PartitionResult<Input, Output> | undefined {
  const isSmall = operations.length <= MAX_OF_SMALL;
  if (isSmall && isOnlyOrderLegal(model, operations)) {
    const [verdict, method, linearization] = [true, 'only-order', operations] as const;
    return { partition, verdict, method, operations, linearization, configurations: 0 };
  }
  const decision = model.decide?.(operations);
  if (!decision) return isSmall ? undefined : refute(model, partition, operations);
  const { linearizable, method, conflict } = decision;
  return {
    partition,
    verdict: linearizable,
    method,
    operations,
    linearization: [],
    ...(conflict && {
      conflict: conflict.map((index) => operations[index] as TimedOperation<Input, Output>),
    }),
    configurations: 0,
  };
}

/**
 * Returns the result for a partition with an answer that is impossible whatever the other operations did; undefined if
 * none is found.
 */
export function refute<State, Input, Output>(
  model: Model<State, Input, Output>,
  partition: string,
  operations: readonly TimedOperation<Input, Output>[],
): PartitionResult<Input, Output> | undefined {
  const conflict = model
    .impossible?.(operations)
    ?.map((index) => operations[index] as TimedOperation<Input, Output>);
  return (
    conflict && {
      partition,
      verdict: false,
      method: IMPOSSIBLE_ANSWER,
      operations,
      linearization: [],
      conflict,
      // No order gets beyond this operation.
      stuckAt: conflict.at(-1) as TimedOperation<Input, Output>,
      configurations: 0,
    }
  );
}

/**
 * Decides one partition by searching for an order. A small partition is examined for an impossible answer when the
 * search first checks its limits, because most searches end before.
 */
export function searchPartition<State, Input, Output>(
  model: Model<State, Input, Output>,
  partition: string,
  operations: readonly TimedOperation<Input, Output>[],
  limits: SearchLimits,
): SearchedPartition<Input, Output> {
  if (operations.length > MAX_OF_SMALL) return findOrder(model, partition, operations, limits);
  let hasLooked = false;
  let refuted: PartitionResult<Input, Output> | undefined;
  const isOver = (): boolean => {
    if (!hasLooked) refuted = refute(model, partition, operations);
    hasLooked = true;
    return refuted !== undefined || limits.isOver();
  };
  const found = findOrder(model, partition, operations, { ...limits, isOver });
  return refuted ?? found;
}

function findOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  partition: string,
  operations: readonly TimedOperation<Input, Output>[],
  limits: SearchLimits,
): SearchedPartition<Input, Output> {
  const unseen = new Set(model.unseen?.(operations));
  const seen = unseen.size === 0 ? operations : operations.filter((_, index) => !unseen.has(index));
  const transitions = new Transitions(model);
  const { linearization, stuckAt, ...found } = search(
    seen.map((operation) => encode(model, transitions, operation)),
    transitions,
    limits,
  );
  const at = (position: number) => seen[position] as TimedOperation<Input, Output>;
  return {
    partition,
    ...found,
    operations,
    linearization: linearization.map(at),
    ...(stuckAt !== undefined && { stuckAt: at(stuckAt) }),
  };
}

/** Encodes an operation for the search. */
export function encode<State, Input, Output>(
  model: Model<State, Input, Output>,
  transitions: Transitions<State, Input, Output>,
  operation: TimedOperation<Input, Output>,
): SearchOperation {
  const { input, call, return: end, outcome } = operation;
  const answer = answerOf(operation);
  return {
    call,
    return: outcome === 'ok' ? (end as number) : Infinity,
    step: transitions.operation(input, answer),
    role: model.readOnly?.(input, answer)
      ? 'reader'
      : model.overwrites?.(input, answer)
        ? 'overwriter'
        : 'updater',
  };
}
