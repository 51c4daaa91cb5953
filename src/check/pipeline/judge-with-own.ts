import type { Checker } from '../../api/checker.js';
import { operationsBeside } from '../../api/define-checker.js';
import type { Verdict } from '../../api/verdict.js';
import type { History } from '../../history/operation.js';
import { type GivenEvent, pair } from '../../history/pair.js';
import { checkInTime } from '../core/deadline.js';
import { availability } from '../system/availability.js';
import { joinVerdicts } from './join-verdicts.js';
import { type CheckedHistory, checkHistory, type HistoryOptions } from './judge-history.js';
import { checkClaims } from './judge.js';
import { checkers as builtInCheckers, guaranteesNamed, isBuiltIn } from './registry.js';
import { withEvidence } from './run-evidence.js';

/** A history, or its events. */
export type Checked = History | readonly GivenEvent[];

/**
 * Returns a history as it is, and joins events to one.
 * @throws HistoryError when events do not fit together
 */
export const historyOf = (given: Checked): History => ('operations' in given ? given : pair(given));

/** Options of `checkHistory`, and a project's own checkers. */
export interface OwnHistoryOptions extends HistoryOptions {
  /** All checkers, including the project's own. */
  readonly checkers?: readonly Checker[] | undefined;
}

/**
 * Judges a history like `checkHistory`, and also by a project's own checkers: by those that were requested, or by all
 * that know every operation of the history.
 * @throws CheckerError when one of these throws or gives an invalid answer; otherwise as `checkHistory`
 */
export function checkWithOwn(
  given: History,
  { checkers = [], ...options }: OwnHistoryOptions,
): CheckedHistory {
  const { guarantees } = options;
  const own = checkers.filter(
    ({ guarantee }) => !isBuiltIn(guarantee) && (guarantees?.includes(guarantee) ?? true),
  );
  const { history, verdict } = checkBeside(
    own,
    given,
    options,
    (checker) => guarantees !== undefined || hasChances(checker, given, options),
  );
  return { history, verdict: withRequirements(verdict, history, options) };
}

/** Options for `judge`. */
export interface CheckOptions extends HistoryOptions {
  /** Checkers of your own, made with `defineChecker`; the history is judged by each of them, too. */
  readonly checkers?: readonly Checker[] | undefined;
}

/**
 * Judges a history, or its events, like `splitbrain check`: by all guarantees that it can show, or by those that were requested, and by
 * the given checkers.
 * @throws CheckerError when a given checker throws or gives an invalid answer; otherwise as `checkHistory`
 */
export function check(given: Checked, { checkers = [], ...options }: CheckOptions = {}): Verdict {
  const own = checkers.filter(({ guarantee }) => !isBuiltIn(guarantee));
  const { history, verdict } = checkBeside(own, historyOf(given), options);
  return withRequirements(verdict, history, options);
}

/** Adds to the verdict on a history without a plan what holds for every data type: a required availability, and the evidence. */
export function withRequirements(verdict: Verdict, history: History, options: HistoryOptions): Verdict {
  const { guarantee } = availability;
  const { minAvailability } = options;
  if (minAvailability === undefined || verdict.results.some((result) => result.guarantee === guarantee)) {
    return withEvidence(verdict, history, options);
  }
  const available = checkClaims(history, {
    claims: [{ guarantee, because: 'asked for', minAvailability }],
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
function checkBeside(
  candidates: readonly Checker[],
  given: History,
  options: HistoryOptions,
  applies: (checker: Checker) => boolean = () => true,
): CheckedHistory {
  if (candidates.length === 0) return checkHistory(given, options);
  const guarantees =
    options.guarantees && guaranteesNamed(options.guarantees, [...builtInCheckers, ...candidates]);
  const others = guarantees?.filter(isBuiltIn);
  if (others?.length === 0) return { history: given, verdict: verdictOf(given, candidates, options) };
  const checked = checkHistory(given, { ...options, guarantees: others });
  const own = candidates.filter(applies);
  if (own.length === 0) return checked;
  const verdict = verdictOf(given, own, options);
  // If splitbrain does not recognise the history, and was not asked about it, this does not make the verdict uncertain.
  if (!others && checked.verdict.results.length === 0) return { history: given, verdict };
  return { ...checked, verdict: joinVerdicts(checked.verdict, verdict) };
}

function verdictOf(
  history: History,
  checkers: readonly Checker[],
  { minEvidence = 1, maxAnomalies = 20, deadline }: HistoryOptions,
): Verdict {
  const guarantees = checkers.map(({ guarantee }) => guarantee);
  return checkClaims(history, {
    claims: guarantees.map((guarantee) => ({ guarantee, because: 'asked for' })),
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
  return timedOut || evidence.checked > 0;
}
