/**
 * The time limit of a check.
 *
 * Checkers have no clock and do not poll. The caller passes a `Deadline`, which interrupts them from outside, so the limit
 * applies to every loop of every checker, including user-defined ones. An interrupted checker may leave the indexes that
 * checkers share half built; therefore no checker starts after the deadline.
 */
import type { Checker, CheckResult, CheckSettings, Guarantee } from '../../api/checker.js';
import type { History } from '../../history/operation.js';
import { weakerThan } from '../pipeline/lattice.js';
import { isBuiltIn } from '../pipeline/registry.js';

/** Milliseconds after the deadline in which a checker that stopped its search can report what it has proven. */
const GRACE_MS = 500;

/** Runs a checker. If the deadline in the settings passes before it decides, the result is unknown and `timedOut`. */
export function checkInTime(checker: Checker, history: History, settings: CheckSettings): CheckResult {
  const { deadline } = settings;
  if (!deadline) return checker.check(history, settings);
  const result = deadline.run(() => checker.check(history, settings), GRACE_MS);
  if (result && (result.holds !== 'unknown' || deadline.remainingMs() > 0)) return result;
  return {
    guarantee: checker.guarantee,
    holds: 'unknown',
    anomalies: [],
    anomalyCount: 0,
    evidence: { checked: 0, what: 'operations checked before the timeout' },
    why: 'The timeout passed before its checker finished. Allow more time, or request fewer guarantees.',
    timedOut: true,
  };
}

/** Guarantees whose checkers, like those of all stronger ones, may search through orders. */
const SEARCHED: readonly Guarantee[] = [
  'causal-memory',
  'parallel-snapshot-isolation',
  'prefix-consistency',
  'repeatable-read',
];

/**
 * Orders guarantees so that a slow checker does not use up the time of fast ones: first those with polynomial algorithms,
 * then the searches, and last user-defined checkers. Among the searches the strongest come first, because they have the
 * fewest orders to try, and decide the weaker ones if they hold.
 * @param model the model by which linearizability is searched, if any
 */
export function fastestFirst(guarantees: readonly Guarantee[], model?: string): readonly Guarantee[] {
  const cost = (guarantee: Guarantee): number => {
    if (!isBuiltIn(guarantee)) return 2;
    if (guarantee === 'linearizability') return model === undefined ? -1 : 1;
    const weaker = weakerThan(guarantee);
    return SEARCHED.some((name) => name === guarantee || weaker.has(name)) ? 1 / (1 + weaker.size) : 0;
  };
  return guarantees.toSorted((a, b) => cost(a) - cost(b));
}
