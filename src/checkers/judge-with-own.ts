import type { History } from '../history/operation.js';
import { type GivenEvent, pair } from '../history/pair.js';
import { availability } from './availability.js';
import type { Checker } from './checker.js';
import { checkInTime } from './deadline.js';
import { operationsBeside } from './define-checker.js';
import { joinVerdicts } from './join-verdicts.js';
import { judgePromises } from './judge.js';
import { type HistoryOptions, judgeHistory, type JudgedHistory } from './judge-history.js';
import { checkers as builtInCheckers, guaranteesNamed, isBuiltIn } from './registry.js';
import { withEvidence } from './run-evidence.js';
import type { Verdict } from './verdict.js';

/** A history, or its events. */
export type Judged = History | readonly GivenEvent[];

/**
 * Returns a history as it is, and joins events to one.
 * @throws HistoryError when events do not fit together
 */
export const historyOf = (given: Judged): History => ('operations' in given ? given : pair(given));

/** Options of `judgeHistory`, and a project's own checkers. */
export interface OwnHistoryOptions extends HistoryOptions {
  /** All checkers, including the project's own. */
  readonly checkers?: readonly Checker[] | undefined;
}

/**
 * Judges a history like `judgeHistory`, and also by a project's own checkers: by those that were requested, or by all
 * that know every operation of the history.
 * @throws CheckerError when one of these throws or gives an invalid answer; otherwise as `judgeHistory`
 */
export function judgeWithOwn(
  given: History,
  { checkers = [], ...options }: OwnHistoryOptions,
): JudgedHistory {
  const { guarantees } = options;
  const own = checkers.filter(
    ({ guarantee }) => !isBuiltIn(guarantee) && (guarantees?.includes(guarantee) ?? true),
  );
  const { history, verdict } = judgeBeside(
    own,
    given,
    options,
    (checker) => guarantees !== undefined || hasChances(checker, given, options),
  );
  return { history, verdict: withRequirements(verdict, history, options) };
}

/** Options for `judge`. */
export interface JudgingOptions extends HistoryOptions {
  /** Checkers of your own, made with `defineChecker`; the history is judged by each of them, too. */
  readonly checkers?: readonly Checker[] | undefined;
}

/**
 * Judges a history, or its events, like `splitbrain check`: by all guarantees that it can show, or by those that were requested, and by
 * the given checkers.
 * @throws CheckerError when a given checker throws or gives an invalid answer; otherwise as `judgeHistory`
 */
export function judge(given: Judged, { checkers = [], ...options }: JudgingOptions = {}): Verdict {
  const own = checkers.filter(({ guarantee }) => !isBuiltIn(guarantee));
  const { history, verdict } = judgeBeside(own, historyOf(given), options);
  return withRequirements(verdict, history, options);
}

/** Adds to the verdict on a history without a plan what holds for every data type: a required availability, and the evidence. */
export function withRequirements(verdict: Verdict, history: History, options: HistoryOptions): Verdict {
  const { guarantee } = availability;
  const { minAvailability } = options;
  if (minAvailability === undefined || verdict.judgements.some((result) => result.guarantee === guarantee)) {
    return withEvidence(verdict, history, options);
  }
  const available = judgePromises(history, {
    promises: [{ guarantee, because: 'asked for', minAvailability }],
    guarantees: [guarantee],
    asked: true,
    minEvidence: 1,
    maxAnomalies: 1,
  });
  return withEvidence(joinVerdicts(verdict, available), history, options);
}

/**
 * Judges a history by the guarantees of splitbrain, and then by a project's own checkers, whose speed is unknown.
 * @param applies returns whether one of the project's checkers is used
 */
function judgeBeside(
  candidates: readonly Checker[],
  given: History,
  options: HistoryOptions,
  applies: (checker: Checker) => boolean = () => true,
): JudgedHistory {
  if (candidates.length === 0) return judgeHistory(given, options);
  const guarantees =
    options.guarantees && guaranteesNamed(options.guarantees, [...builtInCheckers, ...candidates]);
  const others = guarantees?.filter(isBuiltIn);
  if (others?.length === 0) return { history: given, verdict: verdictOf(given, candidates, options) };
  const judged = judgeHistory(given, { ...options, guarantees: others });
  const own = candidates.filter(applies);
  if (own.length === 0) return judged;
  const verdict = verdictOf(given, own, options);
  // If splitbrain does not recognise the history, and was not asked about it, this does not make the verdict uncertain.
  if (!others && judged.verdict.judgements.length === 0) return { history: given, verdict };
  return { ...judged, verdict: joinVerdicts(judged.verdict, verdict) };
}

function verdictOf(
  history: History,
  checkers: readonly Checker[],
  { minEvidence = 1, maxAnomalies = 20, deadline }: HistoryOptions,
): Verdict {
  const guarantees = checkers.map(({ guarantee }) => guarantee);
  return judgePromises(history, {
    promises: guarantees.map((guarantee) => ({ guarantee, because: 'asked for' })),
    guarantees,
    checkers,
    asked: true,
    minEvidence,
    maxAnomalies,
    deadline,
  });
}

/** Returns whether a checker lists all operations of a history, and finds anything to judge. */
function hasChances(checker: Checker, history: History, { deadline }: HistoryOptions): boolean {
  if (!checker.operations || operationsBeside(checker.operations, history).length > 0) return false;
  const { evidence, timedOut = false } = checkInTime(checker, history, {
    minEvidence: 1,
    maxAnomalies: 1,
    deadline,
  });
  return timedOut || evidence.chances > 0;
}
