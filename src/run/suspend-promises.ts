import type { Guarantee } from '../api/checker.js';
import type { Fault, MayBreak } from '../api/fault.js';
import type { Claim, SuspendedClaims } from '../api/verdict.js';
import { weakerThan } from '../check/pipeline/hierarchy.js';

/**
 * Divides a target's promises, including implied ones, into those that count in a run with these faults, and those that one
 * of the faults may break.
 */
export function suspendClaims(
  claims: readonly Claim[],
  faults: readonly Pick<Fault, 'kind' | 'mayBreak'>[],
): { claims: readonly Claim[]; suspended: readonly SuspendedClaims[] } {
  const breaking = faults.flatMap(({ kind, mayBreak }) => (mayBreak ? [{ kind, mayBreak }] : []));
  if (breaking.length === 0) return { claims, suspended: [] };
  const suspended = breaking
    .map(({ kind, mayBreak }) => ({
      fault: kind,
      guarantees: claims.map(({ guarantee }) => guarantee).filter((guarantee) => breaks(mayBreak, guarantee)),
      because: mayBreak.because,
    }))
    .filter(({ guarantees }) => guarantees.length > 0);
  return {
    claims: claims.filter(({ guarantee }) => !breaking.some(({ mayBreak }) => breaks(mayBreak, guarantee))),
    suspended,
  };
}

function breaks({ guarantees }: MayBreak, guarantee: Guarantee): boolean {
  if (guarantees === 'all' || guarantees.includes(guarantee)) return true;
  const weaker = weakerThan(guarantee);
  return guarantees.some((broken) => weaker.has(broken));
}
