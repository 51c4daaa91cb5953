import { checkOperations, type CheckResult, explain, type PartitionResult } from 'porcupine-ts';
import type { Anomaly } from '../../api/anomaly.js';
import { type Checker, type Deadline, defineChecker, type Findings } from '../../api/checker.js';
import type { History, Operation } from '../../history/operation.js';
import { linearizability } from '../register/linearizability.js';
import { objectModelNamed } from './models.js';
import { type ObjectHistory, objectHistory, type ObjectOptions } from './object-history.js';

/** Limits of the search that do not depend on the machine. */
const LIMITS = { timeoutMs: Infinity, maxMemoryMb: 256, maxConfigurations: 512_000 };
/** Maximum time for reducing an anomaly to fewer operations, in milliseconds. */
const EXPLAIN_MS = 500;
/** Maximum number of objects whose anomalies are explained; others are only counted. */
const MAX_EXPLAINED = 20;

/** The history of an object, and the result of the search for an order. */
export interface SearchedObject {
  readonly object: ObjectHistory;
  readonly result: CheckResult<unknown, unknown>;
  /** Number of answers that could have been wrong. */
  readonly checked: number;
  /** Advice for a search that reached its limit: the options that extend it. */
  readonly advice: string;
  /** The time limit of the search, which also applies to explaining its result. */
  readonly deadline?: Deadline | undefined;
}

/**
 * Returns a checker of linearizability for objects of a model, one for each key. It uses the methods of
 * `porcupine-ts`, and answers unknown if the search reaches its limits.
 * @param name one of `objectModels`
 * @param options known facts about the objects
 * @param searched result of a search with other limits; default: the checker searches itself
 * @throws UnknownNameError when there is no such model
 */
export function linearizableObject(
  name: string,
  options: ObjectOptions = {},
  searched?: SearchedObject,
): Checker {
  const model = objectModelNamed(name);
  const { guarantee, title, meaning } = linearizability;
  return defineChecker({
    guarantee,
    title,
    meaning,
    operations: model.operations.flatMap(({ names }) => names),
    what: searched ? 'answers that could have been wrong' : 'answers after an acknowledged change',
    find(history, settings): Findings {
      const { object, result, checked, advice, deadline } =
        searched ?? search(history, name, options, settings.deadline);
      const parts = result.partitions.filter(({ isCanceled }) => !isCanceled);
      const illegal = parts.filter(({ verdict }) => verdict === false);
      const unknown = parts.filter(({ verdict }) => verdict === 'unknown').length;
      return {
        anomalies: illegal.slice(0, MAX_EXPLAINED).map((part) => contradiction(object, part, deadline)),
        count: illegal.length,
        checked,
        facts: { decidedBy: methodsOf(parts) },
        ...(unknown > 0 && deadline?.remainingMs() === 0 && { timedOut: true }),
        ...(unknown > 0 && {
          why: `The search for an order${parts.length === 1 ? '' : ` of ${unknown} of ${parts.length} objects`} reached its limit. More time or memory may tell: ${advice}.`,
        }),
      };
    },
  });
}

function search(history: History, name: string, options: ObjectOptions, deadline?: Deadline): SearchedObject {
  const object = objectHistory(history, name, options);
  return {
    object,
    result: checkOperations(object.model, object.operations, {
      ...LIMITS,
      ...(deadline && { timeoutMs: deadline.remainingMs() }),
    }),
    deadline,
    checked: answersAfterChange(object),
    advice: `check --model ${name} takes --timeout and --max-memory`,
  };
}

/** Returns the number of objects that each method decided. */
function methodsOf(parts: readonly PartitionResult<unknown, unknown>[]): Readonly<Record<string, number>> {
  const count: Record<string, number> = {};
  for (const { verdict, method } of parts)
    if (verdict !== 'unknown') count[method] = (count[method] ?? 0) + 1;
  return count;
}

function contradiction(
  object: ObjectHistory,
  part: PartitionResult<unknown, unknown>,
  deadline?: Deadline,
): Anomaly {
  const timeoutMs = Math.min(EXPLAIN_MS, deadline?.remainingMs() ?? Infinity);
  const { operations, context, partialLinearizations } = explain(object.model, part, { timeoutMs });
  const sources = (some: typeof operations): readonly Operation[] =>
    some
      .map((one) => object.sourceOf(one))
      // Operations that represent an initial value were not invoked by any client.
      .filter(({ index }) => index >= 0);
  const indexes = (some: typeof operations): readonly number[] => sources(some).map(({ index }) => index);
  const all = sources([...operations, ...context]).toSorted((a, b) => a.index - b.index);
  const key = all[0]?.key;
  const [longest] = [...partialLinearizations].sort((a, b) => b.order.length - a.order.length);
  return {
    kind: 'non-linearizable',
    guarantee: 'linearizability',
    ...(key !== undefined && { key }),
    operations: all.map(({ index }) => index),
    relations: [],
    facts: {
      model: object.model.name,
      ...(longest && {
        longestOrder: indexes(longest.order),
        state: longest.states.at(-1) ?? '',
        cannotFollow: indexes(longest.blocked),
      }),
    },
  };
}

/**
 * Returns the number of answers that could have been wrong, because an operation had certainly changed the object
 * before.
 */
function answersAfterChange({ model, operations, tested }: ObjectHistory): number {
  const changedAt = new Map<string, number>();
  const partOf = (input: unknown): string => model.partition?.(input) ?? '';
  for (const { input, outcome, output, return: end } of operations) {
    if (outcome !== 'ok' || model.readOnly?.(input, output)) continue;
    const part = partOf(input);
    if ((end as number) < (changedAt.get(part) ?? Infinity)) changedAt.set(part, end as number);
  }
  // The operations are in order of invocation. With the answers in that order, too, one walk along both suffices.
  const answers = new Float64Array(tested.map(({ index }) => index)).sort();
  let [next, count] = [0, 0];
  for (const { input, call } of operations) {
    if (call !== answers[next]) continue;
    next++;
    if ((changedAt.get(partOf(input)) ?? Infinity) < call) count++;
  }
  return count;
}
