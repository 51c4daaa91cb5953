/**
 * The time limit of a check.
 *
 * Checkers have no clock and do not poll. The caller passes a `Deadline`, which interrupts them from outside, so the limit
 * applies to every loop of every checker, including user-defined ones. An interrupted checker may leave the indexes that
 * checkers share half built; therefore no checker starts after the deadline.
 */
import type { Checker, CheckResult, CheckSettings, Deadline, Guarantee } from '../../api/checker.js';
import { type Cause, type GuaranteeResult, outcomeOf, type Verdict } from '../../api/verdict.js';
import type { History } from '../../history/operation.js';
import { consistentPrefix } from '../session/consistent-prefix.js';
import { latticeOf, weakerThan } from './hierarchy.js';
import { isBuiltIn } from './registry.js';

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

/**
 * Returns the verdict without the claim that some guarantees hold: they become unknown.
 * @param isDoubtful returns whether the claim of a judgement is to be withdrawn
 * @param why the reason, as sentences
 */
export function withdraw(
  verdict: Verdict,
  isDoubtful: (result: GuaranteeResult) => boolean,
  why: string,
): Verdict {
  const doubtful = verdict.results.filter((result) => result.holds === true && isDoubtful(result));
  if (doubtful.length === 0) return verdict;
  const results = verdict.results.map((result) =>
    doubtful.includes(result) ? { ...result, holds: 'unknown' as const, why } : result,
  );
  const causes = doubtful.map(({ guarantee }): Cause => ({
    kind: 'undecided',
    valid: 'unknown',
    guarantee,
    text: `${guarantee} could not be judged. ${why}`,
  }));
  return {
    ...verdict,
    ...outcomeOf([...verdict.causes, ...causes]),
    results,
    lattice: latticeOf(results),
  };
}

/** Guarantees of one order of all operations, which no long fork fits. */
const ofOneOrder: readonly Guarantee[] = ['sequential-consistency', 'linearizability'];
/** Guarantees of causal order, which long forks fit, but no effect that is read without its cause. */
const ofCausalOrder: readonly Guarantee[] = [
  'monotonic-writes',
  'writes-follow-reads',
  'pram',
  'causal-consistency',
  'causal-memory',
  'causal-convergence',
];

/**
 * Withdraws what holds only for each read by itself. The checkers of these guarantees take a read of several keys for
 * several reads, because a store may be asked for each key in turn. If such reads contradict one another, which violates
 * consistent prefix, it is unknown whether the guarantees hold for all operations as they were invoked.
 */
export function withReadsTogether(verdict: Verdict, history: History, deadline?: Deadline): Verdict {
  const { results } = verdict;
  const claims = results.filter(
    ({ guarantee, holds }) => holds === true && [...ofOneOrder, ...ofCausalOrder].includes(guarantee),
  );
  if (claims.length === 0 || !history.operations.some(({ f }) => f === 'multi-read')) return verdict;
  const { holds, anomalies, timedOut } =
    results.find(({ guarantee }) => guarantee === 'consistent-prefix') ??
    checkInTime(consistentPrefix, { ...history }, { minEvidence: 1, maxAnomalies: Infinity, deadline });
  if (timedOut) return withdraw(verdict, (result) => claims.includes(result), WHY_TIMED_OUT);
  if (holds !== false) return verdict;
  const isFork = anomalies.every(({ kind }) => kind === 'long-fork');
  const isWithdrawn = ({ guarantee }: GuaranteeResult): boolean =>
    ofOneOrder.includes(guarantee) || (!isFork && ofCausalOrder.includes(guarantee));
  return withdraw(verdict, isWithdrawn, WHY);
}

const WHY_TIMED_OUT =
  'It holds for each read by itself, but the timeout passed before reads of several keys were checked together.';

const WHY =
  'It holds for each read by itself, but reads of several keys together contradict one another: consistent-prefix is violated.';
