// Checks linearizability (Herlihy and Wing, TOPLAS 1990) against a sequential specification, using `porcupine-ts`.
//
// The general problem is NP-complete, so the search has limits, and the result is unknown if it reaches one. Each key is
// checked separately, because linearizability is a local property.
//
// Reading order: this file, `object-history.ts`, `model.ts`, `models.ts`. `make-model.ts` also runs in worker threads.

import { checkOperations, type CheckResult, explain, type PartitionResult } from 'porcupine-ts';
import type { Anomaly } from '../../api/anomaly.js';
import { type Checker, type Deadline, defineChecker, type Findings, indexOf } from '../../api/checker.js';
import { groupBy } from '../../base/collections.js';
import type { History } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import { linearizability } from '../register/linearizability.js';
import { objectModelNamed } from './models.js';
import { type ObjectHistory, objectHistory, type ObjectOptions } from './object-history.js';

/** These limits do not depend on the machine's speed, so results are reproducible. */
const LIMITS = { maxMemoryMb: 256, maxConfigurations: 512_000 };
/** The time limit for minimizing one counterexample, in milliseconds. */
const MINIMIZE_MS = 500;
/** The number of objects that get a counterexample. Further violations are only counted. */
const MAX_EXPLAINED = 20;

/** The result of searching for a linearization. */
export interface SearchedObject {
  readonly object: ObjectHistory;
  readonly result: CheckResult<unknown, unknown>;
  /** The number of results that could have been wrong. */
  readonly checked: number;
  /** The options that raise the limits of the search. */
  readonly advice: string;
  /** The time limit of the search, which also applies to minimizing counterexamples. */
  readonly deadline?: Deadline | undefined;
}

/**
 * Returns a linearizability checker for the model with the given name.
 * @param searched the result of a search with other limits, if one has already run
 * @throws UnknownNameError if there is no such model
 */
export function linearizableObject(
  name: string,
  options: ObjectOptions = {},
  searched?: SearchedObject,
): Checker {
  return defineChecker({
    guarantee: linearizability.guarantee,
    meaning: linearizability.meaning,
    operations: objectModelNamed(name).operations.flatMap(({ names }) => names),
    what: searched ? 'results against the model' : 'results after an acknowledged update',
    find(history, settings): Findings {
      const { object, result, checked, advice, deadline } =
        searched ?? search(history, name, options, settings.deadline);
      const parts = result.partitions.filter(({ isCanceled }) => !isCanceled);
      const illegal = parts.filter(({ verdict }) => verdict === false);
      const decided = parts.filter(({ verdict }) => verdict !== 'unknown');
      const byMethod = Array.from(
        groupBy(decided, ({ method }) => method),
        ([method, { length }]) => [method, length] as const,
      );
      const findings = {
        anomalies: illegal.slice(0, MAX_EXPLAINED).map((part) => counterexample(object, part, deadline)),
        count: illegal.length,
        checked,
        facts: { decidedBy: Object.fromEntries(byMethod) },
      };
      if (decided.length === parts.length) return findings;
      const scope =
        parts.length === 1 ? '' : ` for ${parts.length - decided.length} of ${parts.length} objects`;
      const why = `The search for a linearization reached its limit${scope}. More time or memory may help: ${advice}.`;
      return { ...findings, why, ...(deadline?.remainingMs() === 0 && { timedOut: true }) };
    },
  });
}

function search(history: History, name: string, options: ObjectOptions, deadline?: Deadline): SearchedObject {
  const object = objectHistory(history, name, options);
  const limits = { ...LIMITS, timeoutMs: deadline?.remainingMs() ?? Infinity };
  const result = checkOperations(object.model, object.operations, limits);
  const advice = `check --model ${name} takes --timeout and --max-memory`;
  return { object, result, checked: countResultsAfterUpdate(object), advice, deadline };
}

function counterexample(
  object: ObjectHistory,
  part: PartitionResult<unknown, unknown>,
  deadline?: Deadline,
): Anomaly {
  const timeoutMs = Math.min(MINIMIZE_MS, deadline?.remainingMs() ?? Infinity);
  const { operations, context, partialLinearizations } = explain(object.model, part, { timeoutMs });
  // Negative indexes belong to the synthetic writes of initial values.
  const sourcesOf = (timed: typeof operations) =>
    timed.map(object.sourceOf).filter(({ index }) => index >= 0);
  const proof = sourcesOf([...operations, ...context]).sort((a, b) => a.index - b.index);
  const [longest] = partialLinearizations.toSorted((a, b) => b.order.length - a.order.length);
  const progress = longest && {
    longestOrder: sourcesOf(longest.order).map(indexOf),
    state: longest.states.at(-1) ?? '',
    cannotFollow: sourcesOf(longest.blocked).map(indexOf),
  };
  const witness = proof.reduce((all, operation) => all.add(operation), new Witness());
  return witness.anomaly({
    kind: 'non-linearizable',
    register: proof[0] ?? {},
    facts: { model: object.model.name, ...progress },
  });
}

/** Counts the tested operations that were invoked after an update of their object had completed. */
function countResultsAfterUpdate({ model, operations, tested }: ObjectHistory): number {
  const updatedAt = new Map<string, number>();
  const partOf = (input: unknown): string => model.partition?.(input) ?? '';
  for (const { input, outcome, output, return: end } of operations) {
    if (outcome !== 'ok' || model.readOnly?.(input, output)) continue;
    const part = partOf(input);
    if ((end as number) < (updatedAt.get(part) ?? Infinity)) updatedAt.set(part, end as number);
  }
  // Both lists are in invocation order, so a single merge pass suffices.
  const testedCalls = new Float64Array(tested.map(({ index }) => index)).sort();
  let [next, count] = [0, 0];
  for (const { input, call } of operations) {
    if (call !== testedCalls[next]) continue;
    next++;
    if ((updatedAt.get(partOf(input)) ?? Infinity) < call) count++;
  }
  return count;
}
