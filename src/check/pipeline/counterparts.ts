/**
 * Maps the name of a guarantee to its counterpart for another data type.
 *
 * Most well-known names (linearizability, durability, read your writes) are defined here for registers. A user who
 * requests one for transactions, a set or a log means the same idea for that data type. A name without a counterpart is
 * kept, so that the verdict reports it as unsupported: no request is ever dropped.
 */
import type { Guarantee } from '../../api/checker.js';
import type { Claim } from '../../api/verdict.js';
import { guaranteeGroups } from './registry.js';

/**
 * For a guarantee or a group, its counterparts in order of preference. The first that can be checked is used; a list
 * stands for all of its members together. Groups come first, and apply only if all of their members are requested.
 */
export const counterparts: Readonly<Record<string, readonly (Guarantee | readonly Guarantee[])[]>> = {
  causal: ['transactional-causal-consistency'],
  'causal-consistency': ['transactional-causal-consistency'],
  'causal-convergence': ['transactional-causal-consistency'],
  // Brzezinski, Sobaniec and Wawrzyniak, "From session causality to causal consistency", PDP 2004.
  pram: [
    ['transactional-read-your-writes', 'transactional-monotonic-reads', 'transactional-monotonic-writes'],
  ],
  'read-your-writes': ['transactional-read-your-writes'],
  'monotonic-reads': ['transactional-monotonic-reads'],
  'monotonic-writes': ['transactional-monotonic-writes'],
  'writes-follow-reads': ['transactional-writes-follow-reads'],
  'consistent-prefix': ['prefix-consistency', 'log-prefix'],
  'sequential-consistency': ['strong-session-serializability'],
  linearizability: ['per-key-linearizability'],
  convergence: ['transactional-convergence'],
  durability: ['at-least-once', 'set-full', 'counter-total', 'record-total'],
};

/**
 * Replaces each claim that cannot be checked by its counterparts that can, which name it in `mappedFrom`. Claims without
 * such a counterpart are returned unchanged.
 * @param checkable guarantees that can be checked on this history or workload
 */
export function withCounterparts(
  claims: readonly Claim[],
  checkable: readonly Guarantee[],
): readonly Claim[] {
  if (claims.every(({ guarantee }) => checkable.includes(guarantee))) return claims;
  const byName = new Map(claims.map((claim) => [claim.guarantee, claim]));
  for (const [name, choices] of Object.entries(counterparts)) {
    const members = guaranteeGroups[name] ?? [name];
    const claim = byName.get(members[0] as Guarantee);
    if (!claim || !members.every((member) => byName.has(member) && !checkable.includes(member))) continue;
    const chosen = choices
      .map((choice) => [choice].flat())
      .find((choice) => choice.every((guarantee) => checkable.includes(guarantee)));
    if (!chosen) continue;
    for (const member of members) byName.delete(member);
    for (const guarantee of chosen) {
      const known = byName.get(guarantee) ?? { ...claim, guarantee };
      byName.set(guarantee, { ...known, mappedFrom: [...(known.mappedFrom ?? []), name] });
    }
  }
  return [...byName.values()];
}
