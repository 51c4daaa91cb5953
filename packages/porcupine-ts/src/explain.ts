// Shrinks a history that is not linearizable to a small counterexample.
//
// Removing operations can make a linearizable history illegal, so an operation is only dropped if the remaining ones
// are illegal whether or not it took effect.

import { appendTo, deltaDebug } from './core/arrays.js';
import {
  type Model,
  type Operations,
  outputOf,
  returnTime,
  type Scalar,
  type TimedOperation,
} from './core/model.js';
import { longestPartialLinearizations, type PartialLinearization } from './partial-linearizations.js';
import { checkPartition, encode, IMPOSSIBLE_OUTPUT, type PartitionResult, refute } from './partition.js';
import type { SearchOperation } from './search/layers.js';
import { search, type SearchLimits } from './search/search.js';
import { Transitions } from './search/transitions.js';

/** An explanation of why a partition is not linearizable. */
export interface Explanation<Input, Output> {
  /** A few operations that cannot be linearized regardless of all others, in call order. */
  readonly operations: Operations<Input, Output>;
  /** Other operations on the same values. They do not affect the verdict, but show where the values came from. */
  readonly context: Operations<Input, Output>;
  /** True if the operations are illegal from every state, not just from the initial one. */
  readonly fromAnyState: boolean;
  /** True if no operation can be removed, and false if the time limit was reached first. */
  readonly isMinimal: boolean;
  /** The longest partial linearizations of the operations and their context. */
  readonly partialLinearizations: readonly PartialLinearization<Input, Output>[];
}

/** Options for `explain`. */
export interface ExplainOptions {
  /** Time limit for shrinking, in milliseconds. */
  readonly timeoutMs?: number;
}

const DEFAULT_TIMEOUT_MS = 10_000;

/** Memory limit for checking one candidate. A search that needs more is not worth its time. */
const BYTES_PER_CHECK = 64 * 2 ** 20;
/** Maximum number of states for `fromAnyState`. A model with more is always checked from its initial state. */
const MAX_STATES = 1_000;
const MAX_CONTEXT = 12;
/** Maximum size of a conflict from `refute` that is used without shrinking. */
const MAX_UNSHRUNK_CONFLICT = 4;

/** A shrunk history. */
interface Counterexample<Input, Output> {
  readonly needed: Operations<Input, Output>;
  readonly others: Operations<Input, Output>;
  readonly fromAnyState: boolean;
}

/**
 * Explains why a partition is not linearizable, using as few of its operations as possible.
 * @param result a partition from `checkOperations` with the same model
 * @throws Error if the verdict of the partition is not false
 */
export function explain<State, Input, Output>(
  model: Model<State, Input, Output>,
  result: PartitionResult<Input, Output>,
  { timeoutMs = DEFAULT_TIMEOUT_MS }: ExplainOptions = {},
): Explanation<Input, Output> {
  if (result.verdict !== false) {
    throw new Error(`Only a verdict of false can be explained; this one is ${result.verdict}.`);
  }
  const deadline = performance.now() + timeoutMs;
  const shouldStop = () => performance.now() > deadline;
  // An impossible output is a shorter explanation than the point at which a search got stuck.
  const refuted = result.conflict ? undefined : refute(model, result.partition, result.operations);
  const shrinker = new Shrinker(model, refuted ?? result, shouldStop);
  const { needed, others, fromAnyState } = shrinker.shrink();
  const operations = needed.toSorted((a, b) => a.call - b.call);
  const context = shrinker.contextOf(operations, others).sort((a, b) => a.call - b.call);
  const partialLinearizations = longestPartialLinearizations(model, operations, context, fromAnyState);
  return { operations, context, fromAnyState, isMinimal: !shouldStop(), partialLinearizations };
}

class Shrinker<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #result: PartitionResult<Input, Output>;
  readonly #limits: SearchLimits;

  constructor(
    model: Model<State, Input, Output>,
    result: PartitionResult<Input, Output>,
    shouldStop: () => boolean,
  ) {
    this.#model = model;
    this.#result = result;
    this.#limits = { maxBytes: BYTES_PER_CHECK, shouldStop };
  }

  shrink(): Counterexample<Input, Output> {
    const { method, operations, conflict = [], stuckAt } = this.#result;
    if (method === IMPOSSIBLE_OUTPUT && conflict.length <= MAX_UNSHRUNK_CONFLICT)
      return split(operations, conflict);
    const remaining = this.#dropValues(stuckAt ? this.#prefix(stuckAt.return ?? Infinity) : operations);
    return stuckAt ? this.#shrinkBySearch(remaining) : this.#shrinkByDecision(remaining);
  }

  /** Returns the last few writers among `others` that involve the same values as `needed`. */
  contextOf(
    needed: Operations<Input, Output>,
    others: Operations<Input, Output>,
  ): TimedOperation<Input, Output>[] {
    const values = new Set(needed.flatMap((operation) => this.#valuesOf(operation)));
    return others
      .filter(
        (operation) =>
          !this.#isReadOnly(operation) && this.#valuesOf(operation).some((value) => values.has(value)),
      )
      .slice(-MAX_CONTEXT);
  }

  /** Returns the history up to a time. Writers that are still pending then get an unknown outcome. */
  #prefix(end: number): Operations<Input, Output> {
    return this.#result.operations.flatMap((operation) => {
      if (operation.call > end) return [];
      if (operation.outcome !== 'ok' || returnTime(operation) <= end) return operation;
      return this.#relax(operation);
    });
  }

  /** Drops values together with all operations on them, if the model allows it. */
  #dropValues(operations: Operations<Input, Output>): Operations<Input, Output> {
    const { optional, fixed } = this.#clustersOf(operations);
    if (optional.length < 2) return operations;
    const { conflict, stuckAt } = this.#result;
    const conflictSet = new Set(stuckAt ? [stuckAt] : conflict);
    const clusters = deltaDebug(
      optional,
      optional.filter((cluster) => cluster.some((operation) => conflictSet.has(operation))),
      (rest) => this.#isIllegal([...fixed, ...rest.flat()]),
      this.#limits.shouldStop,
    );
    return [...fixed, ...clusters.flat()];
  }

  /** Groups operations by the connected components of their values, using union-find. */
  #clustersOf(operations: Operations<Input, Output>): {
    optional: Operations<Input, Output>[];
    fixed: Operations<Input, Output>;
  } {
    const parent = new Map<Scalar, Scalar>();
    const rootOf = (value: Scalar): Scalar => {
      let root = value;
      for (let next = parent.get(root); next !== undefined && next !== root; next = parent.get(root))
        root = next;
      parent.set(value, root);
      return root;
    };
    const firstValues = operations.map((operation) => {
      const values = this.#valuesOf(operation);
      for (const value of values) parent.set(rootOf(value), rootOf(values[0] as Scalar));
      return values[0];
    });
    const clusters = new Map<Scalar, TimedOperation<Input, Output>[]>();
    const fixed: TimedOperation<Input, Output>[] = [];
    for (const [index, operation] of operations.entries()) {
      const value = firstValues[index];
      if (value === undefined) fixed.push(operation);
      else appendTo(clusters, rootOf(value), operation);
    }
    return { optional: [...clusters.values()], fixed };
  }

  /** Shrinks a history that a specialized procedure decided, by relaxing as many operations as possible. */
  #shrinkByDecision(operations: Operations<Input, Output>): Counterexample<Input, Output> {
    const conflictSet = new Set(this.#result.conflict);
    const needed = deltaDebug(
      operations.filter(({ outcome }) => outcome === 'ok'),
      operations.filter((operation) => conflictSet.has(operation)),
      (rest) => {
        const kept = new Set(rest);
        return this.#isIllegal(
          operations.flatMap((operation) => (kept.has(operation) ? operation : this.#relax(operation))),
        );
      },
      this.#limits.shouldStop,
    );
    return split(operations, needed);
  }

  /**
   * Shrinks a history that the search decided. It keeps only a suffix if that is illegal from every state, and then
   * drops readers and makes writers optional.
   */
  #shrinkBySearch(operations: Operations<Input, Output>): Counterexample<Input, Output> {
    const transitions = new Transitions(this.#model);
    const all = operations.map((operation) => ({
      ...encode(this.#model, transitions, operation),
      operation,
    }));
    const states = transitions.closure(MAX_STATES);
    const isIllegal = (rest: readonly SearchOperation[], initial: readonly number[] = [0]): boolean =>
      search(rest, transitions, { ...this.#limits, states: initial }).verdict === false;

    const suffix = states && illegalSuffix(all, (window) => isIllegal(window, states));
    const window = suffix ?? all;
    const relaxed = (rest: readonly SearchOperation[]): SearchOperation[] => {
      const kept = new Set(rest);
      return window
        .filter((encoded) => kept.has(encoded) || encoded.role !== 'reader')
        .map((encoded) => (kept.has(encoded) ? encoded : asOptional(encoded)));
    };
    const certain = window.filter((encoded) => encoded.return < Infinity && !encoded.isOptional);
    const needed = deltaDebug(
      certain,
      [],
      (rest) => isIllegal(relaxed(rest), suffix && states),
      this.#limits.shouldStop,
    );
    return {
      needed: needed.map(({ operation }) => operation),
      others: window.filter((encoded) => !needed.includes(encoded)).map(({ operation }) => operation),
      fromAnyState: suffix !== undefined,
    };
  }

  /** Drops a reader, and gives a writer an unknown outcome. */
  #relax(operation: TimedOperation<Input, Output>): TimedOperation<Input, Output>[] {
    return this.#isReadOnly(operation) ? [] : [{ ...operation, outcome: 'info' }];
  }

  #isIllegal(operations: Operations<Input, Output>): boolean {
    return checkPartition(this.#model, this.#result.partition, operations, this.#limits).verdict === false;
  }

  #isReadOnly(operation: TimedOperation<Input, Output>): boolean {
    return this.#model.readOnly?.(operation.input, outputOf(operation)) ?? false;
  }

  #valuesOf(operation: TimedOperation<Input, Output>): readonly Scalar[] {
    return this.#model.values?.(operation.input, outputOf(operation)) ?? [];
  }
}

function split<Input, Output>(
  all: Operations<Input, Output>,
  needed: Operations<Input, Output>,
): Counterexample<Input, Output> {
  const kept = new Set(needed);
  return { needed, others: all.filter((operation) => !kept.has(operation)), fromAnyState: false };
}

const asOptional = <Encoded extends SearchOperation>(operation: Encoded): Encoded => ({
  ...operation,
  isOptional: operation.return < Infinity,
});

/**
 * Returns a short illegal suffix of a history, found by doubling its length. Writers that are pending at its start are
 * optional, because they may have taken effect earlier.
 */
function illegalSuffix<Encoded extends SearchOperation>(
  operations: readonly Encoded[],
  isIllegal: (window: readonly Encoded[]) => boolean,
): readonly Encoded[] | undefined {
  const returns = operations
    .map((operation) => operation.return)
    .filter((end) => end < Infinity)
    .sort((a, b) => b - a);
  for (let size = 8; size < returns.length; size *= 2) {
    const start = returns[size] as number;
    const window = operations
      .filter(({ call, return: end, role }) => end > start && (call > start || role !== 'reader'))
      .map((operation) => (operation.call > start ? operation : asOptional(operation)));
    if (isIllegal(window)) return window;
  }
  return undefined;
}
