// Checks a history and returns a verdict. Checking is pure, and consists of five stages:
//
//   1. Detect the data type.       ambiguities.ts, ../data-types/
//   2. Resolve ambiguities.        ambiguities.ts
//   3. Run the checkers.           run-checkers.ts, custom-checkers.ts, registry.ts
//   4. Infer along the hierarchy.  hierarchy.ts
//   5. Derive the verdict.         verdict.ts, evidence.ts
//
// A run knows its workload, so `checkClaims` starts at stage 3. `checkHistory` takes a history of unknown origin through
// all five. `check-object.ts` and `breakdown.ts` are variants for `check --model` and `check --by`.
//
// Invariants: a violation comes with a counterexample, a guarantee never holds without evidence, and no claim is dropped
// silently. Results that contradict each other or the ground truth raise a `ContradictionError` instead of a verdict.
//
// Directories import only downward: `core`, then `data-types` and `register`, then the checkers of the other data types,
// then `object`, then this one.

import {
  beforeDeadline,
  type Checker,
  type Guarantee,
  type ParameterValues,
  unsupportedOperations,
} from '../../api/checker.js';
import type { Claim, Verdict } from '../../api/verdict.js';
import type { History } from '../../history/operation.js';
import { type EventInput, pair } from '../../history/pair.js';
import { explainUnrecognized } from '../data-types/data-types.js';
import { withInitialCounts } from '../data-types/initial-values.js';
import { withIndependentKeys } from '../data-types/normalize.js';
import { crossCheckTransactions } from '../ground-truth/commit-order.js';
import { crossCheckRegisters } from '../ground-truth/cross-check.js';
import { availability } from '../system/availability.js';
import {
  type HistoryOptions,
  interpret,
  type Interpretation,
  planChecks,
  resolveAmbiguities,
} from './ambiguities.js';
import { withEvidence } from './evidence.js';
import { assertConsistent, weakerThan, withCounterparts } from './hierarchy.js';
import {
  checkers as builtInCheckers,
  guaranteesNamed,
  hasRequiredParameters,
  isBuiltIn,
  parametersIn,
} from './registry.js';
import {
  checkInTime,
  checksRegisters,
  inferAlongHierarchy,
  type PipelineOptions,
  runCheckers,
  withAtomicReads,
} from './run-checkers.js';
import { countOutcomes, type Evaluation, joinVerdicts, verdictOf } from './verdict.js';

/**
 * Checks a history against claims. Violations of other guarantees are reported, but do not make the verdict false.
 * @throws HistoryError if the history is malformed
 * @throws ContradictionError if checkers contradict each other or the ground truth
 */
export function checkClaims(history: History, options: PipelineOptions): Verdict {
  return verdictOf(evaluate(history, options));
}

/** Stages 3 and 4. */
function evaluate(given: History, options: PipelineOptions): Evaluation {
  const { deadline, groundTruth } = options;
  // Checkers cache indexes per history object. An interrupted checker must not corrupt those of a later check.
  const history = deadline ? { ...given } : given;
  const checked = runCheckers(history, options);
  const results = inferAlongHierarchy(history, checked, options);

  assertConsistent(results);
  if (groundTruth) {
    beforeDeadline(deadline, () => {
      if (checksRegisters(options)) crossCheckRegisters(history, results, groundTruth, weakerThan);
      crossCheckTransactions(history, results, groundTruth, weakerThan);
    });
  }
  return { history, options, results };
}

/** A verdict and the normalized history that it refers to. */
export interface CheckedHistory {
  readonly verdict: Verdict;
  readonly history: History;
}

/**
 * Checks a history of unknown origin against the requested built-in guarantees, or all that apply to its data type.
 * @throws UnknownNameError if a data type or guarantee does not exist
 * @throws AmbiguousHistoryError if the verdict depends on something that only the user knows
 * @throws HistoryError if the history is malformed
 */
export function checkHistory(source: History, given: HistoryOptions = {}): CheckedHistory {
  const options = { ...given, guarantees: given.guarantees && guaranteesNamed(given.guarantees) };
  const detected = interpret((options.independent && withIndependentKeys(source)) || source, options);
  const evaluation = resolveAmbiguities(source, detected, options, (candidate) =>
    evaluateInterpretation(candidate, options),
  );
  const { dataType, history } = detected;
  const verdict = {
    ...verdictOf(evaluation),
    ...(dataType && { dataType: { name: dataType.name, title: dataType.title } }),
    operations: countOutcomes(history),
  };
  return { history, verdict };
}

/** Above this number of operations, a guarantee is not checked if a stronger one holds. */
const LARGE_HISTORY = 100_000;

function evaluateInterpretation(interpretation: Interpretation, options: HistoryOptions): Evaluation {
  const { dataType, initialValues } = interpretation;
  if (!dataType) {
    return evaluate(interpretation.history, {
      ...request(options.guarantees ?? [], {}),
      guarantees: [],
      notCheckable: explainUnrecognized(interpretation.history),
      whyUnsupported: () => 'The data type of the history has no checkers.',
    });
  }

  const { history, guarantees, ...plan } = planChecks(dataType, interpretation.history, initialValues);
  const wanted = options.guarantees ?? guarantees.filter((name) => hasRequiredParameters(name, options));
  const requested = request(wanted, options, parametersIn(options));
  const claims = withCounterparts(requested.claims, guarantees);
  const evaluation = evaluate(history, {
    ...requested,
    ...plan,
    claims,
    guarantees: claims.map(({ guarantee }) => guarantee).filter((name) => guarantees.includes(name)),
    whyUnsupported: () =>
      'It does not apply to the data type of this history. Omit --require to check every guarantee that does.',
    isSurvey: options.guarantees === undefined,
    skipImplied: history.operations.length > LARGE_HISTORY,
  });

  let { results } = evaluation;
  if (plan.model === undefined) results = withAtomicReads(results, history, options.deadline);
  if (initialValues && dataType.name === 'counter') results = withInitialCounts(results, initialValues);
  return { ...evaluation, results };
}

/**
 * Returns the pipeline options for guarantees that a user requested.
 * @param values the values of the guarantees' parameters
 */
export function request(
  guarantees: readonly Guarantee[],
  { minEvidence = 1, maxAnomalies = 20, deadline }: HistoryOptions,
  values: ParameterValues = {},
): PipelineOptions {
  const claims = guarantees.map((guarantee): Claim => ({ guarantee, because: 'requested', ...values }));
  return { claims, guarantees, requested: true, minEvidence, maxAnomalies, deadline };
}

/** A history, or the events from which to build one. */
export type HistoryOrEvents = History | readonly EventInput[];

/**
 * Returns a history unchanged, or pairs events into one.
 * @throws HistoryError if the events cannot be paired
 */
export const historyOf = (given: HistoryOrEvents): History => ('operations' in given ? given : pair(given));

/** Options for `check`. */
export interface CheckOptions extends HistoryOptions {
  /** Custom checkers, created with `defineChecker`. */
  readonly checkers?: readonly Checker[] | undefined;
}

/**
 * Checks a history like `splitbrain check`, and additionally runs every given custom checker.
 * @throws CheckerError if a custom checker throws or returns invalid findings; otherwise like `checkHistory`
 */
export function check(given: HistoryOrEvents, options: CheckOptions = {}): Verdict {
  return checkAll(historyOf(given), options, () => true).verdict;
}

/**
 * Implements `splitbrain check`. It runs the requested custom checkers or, by default, those that support every operation
 * in the history and find something to check.
 * @throws like `check`
 */
export function checkExternal(history: History, options: CheckOptions): CheckedHistory {
  const { guarantees, deadline } = options;
  const checkers = options.checkers?.filter(({ guarantee }) => guarantees?.includes(guarantee) ?? true);
  return checkAll(history, { ...options, checkers }, (checker) => {
    if (guarantees) return true;
    if (!checker.operations || unsupportedOperations(checker.operations, history).length > 0) return false;
    const settings = { ...parametersIn(options, [checker]), minEvidence: 1, maxAnomalies: 1, deadline };
    const { evidence, reason } = checkInTime(checker, history, settings);
    return evidence.checked > 0 || reason?.kind === 'timeout';
  });
}

/** Runs the built-in checkers and then the custom ones, whose speed is unknown. */
function checkAll(
  source: History,
  options: CheckOptions,
  applies: (checker: Checker) => boolean,
): CheckedHistory {
  const candidates = (options.checkers ?? []).filter(({ guarantee }) => !isBuiltIn(guarantee));
  const guarantees =
    options.guarantees &&
    guaranteesNamed(options.guarantees, [...builtInCheckers, ...candidates]).filter(isBuiltIn);
  const isCustomOnly = candidates.length > 0 && guarantees?.length === 0;
  const builtIn = isCustomOnly ? undefined : checkHistory(source, { ...options, guarantees });

  const checkers = candidates.filter(applies);
  if (builtIn && checkers.length === 0) {
    return { ...builtIn, verdict: withRequirements(builtIn.verdict, builtIn.history, options) };
  }
  const names = checkers.map(({ guarantee }) => guarantee);
  const custom = checkClaims(source, {
    ...request(names, options, parametersIn(options, checkers)),
    checkers,
  });
  // It is not a gap in the evidence if only custom checkers understand the history.
  const { history, verdict } =
    builtIn && (guarantees || builtIn.verdict.results.length > 0)
      ? { ...builtIn, verdict: joinVerdicts(builtIn.verdict, custom) }
      : { history: source, verdict: custom };
  return { history, verdict: withRequirements(verdict, history, options) };
}

/** Applies the requirements that every data type shares to a verdict: minimum availability, and evidence thresholds. */
export function withRequirements(verdict: Verdict, history: History, options: HistoryOptions): Verdict {
  const { guarantee } = availability;
  const { minAvailability } = options;
  if (minAvailability === undefined || verdict.results.some((result) => result.guarantee === guarantee)) {
    return withEvidence(verdict, history, options);
  }
  const available = checkClaims(history, request([guarantee], {}, { minAvailability }));
  return withEvidence(joinVerdicts(verdict, available), history, options);
}
