// Decides whether a concurrent history is linearizable (Herlihy and Wing, TOPLAS 1990).
//
// The history is split into independent partitions (Horn and Kroening, "Faster linearizability checking via
// P-compositionality", FORTE 2015). Each is decided by a specialized procedure of the model if one applies, and
// otherwise by just-in-time linearization. Every method is exact: the verdict is `unknown` only if a limit is
// reached.
//
// Reading order: core/model.ts, this file, partition.ts, search/search.ts, explain.ts, parallel.ts, and then any
// model.

import { appendTo } from './core/arrays.js';
import {
  type HistoryEvent,
  type Model,
  type Operations,
  operationsOf,
  returnTime,
  type TimedOperation,
  UNKNOWN,
} from './core/model.js';
import {
  decidePartition,
  type PartitionResult,
  type SearchedPartition,
  searchPartition,
} from './partition.js';
import { LIMIT_CHECK_INTERVAL, type SearchLimits } from './search/search.js';

/** Resource limits of a check. */
export interface CheckOptions {
  /** Time limit for all partitions together, in milliseconds. */
  readonly timeoutMs?: number;
  /** Approximate memory limit for the search of one partition, in MiB. */
  readonly maxMemoryMb?: number;
  /**
   * Approximate limit on the configurations of all searches together. Unlike a time limit, it is deterministic.
   * Default: unlimited.
   */
  readonly maxConfigurations?: number;
}

/** The result of a check. */
export interface CheckResult<Input, Output> {
  /** `false` if any partition is not linearizable, otherwise `unknown` if any reached a limit, otherwise `true`. */
  readonly verdict: boolean | 'unknown';
  readonly partitions: readonly PartitionResult<Input, Output>[];
}

/** Default of `CheckOptions.timeoutMs`. */
export const DEFAULT_TIMEOUT_MS = 60_000;
/** Default of `CheckOptions.maxMemoryMb`. */
export const DEFAULT_MEMORY_MB = 1_024;

/**
 * Decides whether a history is linearizable with respect to a model.
 * @throws TypeError if an operation lacks a time, or returns before its call
 */
export function checkOperations<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: Operations<Input, Output>,
  options: CheckOptions = {},
): CheckResult<Input, Output> {
  const {
    timeoutMs = DEFAULT_TIMEOUT_MS,
    maxMemoryMb = DEFAULT_MEMORY_MB,
    maxConfigurations = Infinity,
  } = options;
  const deadline = performance.now() + timeoutMs;
  let configurations = 0;
  const shouldStop = (): boolean => {
    configurations += LIMIT_CHECK_INTERVAL;
    return configurations > maxConfigurations || performance.now() > deadline;
  };
  const scheduler = new Scheduler(model, operations);
  scheduler.searchAll({ maxBytes: maxMemoryMb * 2 ** 20, shouldStop });
  return scheduler.result();
}

/** Like `checkOperations`, but takes a list of calls and returns. */
export function checkEvents<State, Input, Output>(
  model: Model<State, Input, Output>,
  events: readonly HistoryEvent<Input, Output>[],
  options?: CheckOptions,
): CheckResult<Input, Output> {
  return checkOperations(model, operationsOf(events), options);
}

/** Groups operations by partition, dropping failed operations and reads with an unknown outcome. */
function partitionsOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: Operations<Input, Output>,
): Map<string, Operations<Input, Output>> {
  const partitions = new Map<string, TimedOperation<Input, Output>[]>();
  for (const operation of operations) {
    const { input, call, return: end, outcome } = operation;
    // Negated, so that NaN is rejected too.
    if (!(call <= returnTime(operation))) {
      const expected = outcome === 'ok' ? 'numbers with call <= return' : 'a numeric call';
      throw new TypeError(
        `Operation ${operations.indexOf(operation)} has outcome ${outcome}, call ${call} and return ${end}; expected ${expected}. Use outcome info for an operation that never returned.`,
      );
    }
    if (outcome === 'fail' || (outcome === 'info' && model.readOnly?.(input, UNKNOWN))) continue;
    appendTo(partitions, model.partition?.(input) ?? '', operation);
  }
  return partitions;
}

/** The first turn of a partition may visit this many configurations, plus a few per operation. */
const FIRST_CONFIGURATIONS = 1_000;
const CONFIGURATIONS_PER_OPERATION = 4;
/** Factor by which the limit grows with each turn, so that restarting the search adds little to the total cost. */
const GROWTH = 8;

/** One attempt to search a partition. */
export interface Turn<Input = unknown, Output = unknown> {
  readonly partition: string;
  readonly operations: Operations<Input, Output>;
  /** Number of configurations after which the search yields to other partitions. */
  readonly maxConfigurations: number;
}

/**
 * Schedules the searches of all partitions round-robin, smallest first and with a growing budget, so that a hard
 * partition does not delay the others. The first partition that is not linearizable ends the check.
 */
export class Scheduler<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #partitions: ReadonlyMap<string, Operations<Input, Output>>;
  readonly #results = new Map<string, PartitionResult<Input, Output>>();
  /** The partitions that still need a search. */
  readonly queue: Turn<Input, Output>[] = [];
  /** True if a partition is known not to be linearizable. */
  isIllegal = false;

  /** Partitions a history, and decides all partitions that need no search. */
  constructor(model: Model<State, Input, Output>, history: Operations<Input, Output>) {
    this.#model = model;
    this.#partitions = partitionsOf(model, history);
    for (const [partition, operations] of this.#partitions) {
      const decided = decidePartition(model, partition, operations);
      const maxConfigurations = FIRST_CONFIGURATIONS + CONFIGURATIONS_PER_OPERATION * operations.length;
      if (decided) this.#results.set(partition, decided);
      else this.queue.push({ partition, operations, maxConfigurations });
      if (decided?.verdict === false) this.isIllegal = true;
    }
    this.queue.sort((a, b) => a.operations.length - b.operations.length);
  }

  /** Returns the next turn, or undefined if the check is over. The last partition gets an unlimited budget. */
  next(): Turn<Input, Output> | undefined {
    if (this.isIllegal) return undefined;
    const turn = this.queue.shift();
    return turn && this.queue.length === 0 ? { ...turn, maxConfigurations: Infinity } : turn;
  }

  /** Records the result of a turn, and schedules another turn if the budget ran out. */
  record(turn: Turn<Input, Output>, { isPaused, ...result }: SearchedPartition<Input, Output>): void {
    const previous = this.#results.get(turn.partition);
    // A turn that timed out may have made less progress than the previous one.
    const isWorse = result.verdict === 'unknown' && result.configurations < (previous?.configurations ?? 0);
    if (!isWorse) this.#results.set(turn.partition, result);
    if (result.verdict === false) this.isIllegal = true;
    if (isPaused) this.queue.push({ ...turn, maxConfigurations: GROWTH * turn.maxConfigurations });
  }

  /** Gives each queued partition one turn in this thread. */
  searchOnce(limits: SearchLimits): void {
    for (const turn of this.queue.splice(0)) if (!this.isIllegal) this.#search(turn, limits);
  }

  /** Searches in this thread until the check is over. */
  searchAll(limits: SearchLimits): void {
    for (let turn = this.next(); turn; turn = this.next()) this.#search(turn, limits);
  }

  #search(turn: Turn<Input, Output>, limits: SearchLimits): void {
    const { partition, operations, maxConfigurations } = turn;
    this.record(turn, searchPartition(this.#model, partition, operations, { ...limits, maxConfigurations }));
  }

  /** Returns the result of the check, with the partitions in order of first appearance. */
  result(): CheckResult<Input, Output> {
    const partitions = Array.from(
      this.#partitions,
      ([partition, operations]): PartitionResult<Input, Output> => {
        const result = this.#results.get(partition);
        if (result && (result.verdict !== 'unknown' || !this.isIllegal)) return result;
        const unsearched = { partition, verdict: 'unknown', method: 'depth-first', operations } as const;
        return { ...unsearched, linearization: [], configurations: 0, ...result, isCanceled: true };
      },
    );
    if (this.isIllegal) return { verdict: false, partitions };
    return { verdict: partitions.every(({ verdict }) => verdict === true) || 'unknown', partitions };
  }
}
