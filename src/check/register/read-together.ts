import type { Deadline, Guarantee } from '../../api/checker.js';
import type { GuaranteeResult, Verdict } from '../../api/verdict.js';
import type { History } from '../../history/operation.js';
import { checkInTime } from '../core/deadline.js';
import { withdraw } from '../pipeline/withdraw.js';
import { consistentPrefix } from '../session/consistent-prefix.js';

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
