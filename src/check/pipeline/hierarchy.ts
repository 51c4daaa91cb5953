/**
 * Maps the name of a guarantee to its counterpart for another data type.
 *
 * Most well-known names (linearizability, durability, read your writes) are defined here for registers. A user who
 * requests one for transactions, a set or a log means the same idea for that data type. A name without a counterpart is
 * kept, so that the verdict reports it as unsupported: no request is ever dropped.
 */
import { type CheckResult, ContradictionError, type Guarantee, NOT_LOOKED_FOR } from '../../api/checker.js';
import type { Claim, GuaranteeResult, Lattice, Verdict } from '../../api/verdict.js';
import { builtInChecker, checkers, guaranteeGroups, guaranteesNamed } from './registry.js';

/**
 * Returns the guarantees that follow directly from one by definition, and not only through others (Viotti and Vukolić,
 * "Consistency in non-transactional distributed storage systems", ACM Computing Surveys 2016; Bouajjani et al., POPL
 * 2017). The session guarantees refer to versions ordered by real time here, so they follow from guarantees that respect
 * real time. Nothing implies integrity, because it also covers what replicas say they hold, which may never have been
 * read.
 */
export const followsAtOnce = (guarantee: Guarantee): readonly Guarantee[] =>
  builtInChecker(guarantee)?.implies ?? [];

const weakerByName = new Map<Guarantee, ReadonlySet<Guarantee>>();

/** Returns all guarantees that follow from one, directly or through others. */
export function weakerThan(guarantee: Guarantee): ReadonlySet<Guarantee> {
  let weaker = weakerByName.get(guarantee);
  // Each verdict asks hundreds of times.
  if (!weaker) weakerByName.set(guarantee, (weaker = findWeaker(guarantee)));
  return weaker;
}

function findWeaker(guarantee: Guarantee): ReadonlySet<Guarantee> {
  const weaker = new Set<Guarantee>(followsAtOnce(guarantee));
  for (const one of weaker) for (const next of followsAtOnce(one)) weaker.add(next);
  return weaker;
}

/** Returns all guarantees from which one follows, the weakest first. */
export function strongerThan(guarantee: Guarantee): readonly Guarantee[] {
  return checkers
    .map((checker) => checker.guarantee)
    .filter((other) => weakerThan(other).has(guarantee))
    .sort((a, b) => weakerThan(a).size - weakerThan(b).size);
}

type Found = Pick<CheckResult, 'guarantee' | 'holds'>;

/** Places results in the lattice. Guarantees that could not be judged are in neither list. */
export function latticeOf(results: readonly Found[]): Lattice {
  const held = results.filter(({ holds }) => holds === true).map(({ guarantee }) => guarantee);
  const broken = results.filter(({ holds }) => holds === false).map(({ guarantee }) => guarantee);
  return {
    strongestHeld: held.filter((one) => !held.some((other) => weakerThan(other).has(one))),
    weakestBroken: broken.filter((one) => !broken.some((other) => weakerThan(one).has(other))),
  };
}

/**
 * Checks that no two results contradict each other, which would be a bug in splitbrain that no verdict may hide.
 * @throws ContradictionError when a guarantee holds and one that follows from it is violated
 */
export function requireConsistency(results: readonly Found[]): void {
  for (const { guarantee, holds } of results) {
    if (holds !== true) continue;
    const weaker = weakerThan(guarantee);
    const contradiction = results.find((other) => other.holds === false && weaker.has(other.guarantee));
    if (!contradiction) continue;
    throw new ContradictionError(
      `The checkers contradict each other: ${guarantee} holds, yet ${contradiction.guarantee}, which follows from it, is violated. This is a mistake in splitbrain; please report it together with the history.`,
    );
  }
}

/**
 * Returns the promises together with those that follow from them. Linearizability, for example, includes causal
 * consistency.
 */
export function withImplied(claims: readonly Claim[]): readonly Claim[] {
  const all = [...claims];
  for (const { guarantee: stronger, because } of claims) {
    for (const guarantee of weakerThan(stronger)) {
      if (all.some((known) => known.guarantee === guarantee)) continue;
      all.push({ guarantee, because: `it follows from ${stronger}: ${because}` });
    }
  }
  return all;
}

/** The evidence that a conclusion needs. */
export interface ConclusionSettings {
  /** Minimum number of chances to fail for a guarantee to count as kept. */
  readonly minEvidence: number;
  /** True if these must be the guarantee's own chances, and not those of a stronger one that was kept. */
  readonly ownEvidence?: boolean;
}

/**
 * Decides guarantees whose checkers could not, for lack of chances or because they reached their limit. A guarantee
 * holds if a stronger one does, with the evidence of that one. It is violated if a weaker one is, by the same
 * anomalies. Guarantees that were not checked because the history has another subject stay undecided.
 */
export function drawConclusions<Result extends CheckResult>(
  results: readonly Result[],
  { minEvidence, ownEvidence = false }: ConclusionSettings,
): Result[] {
  return results.map((result) => {
    const { guarantee, holds, evidence } = result;
    if (holds !== 'unknown' || evidence.what === NOT_LOOKED_FOR) return result;
    const weaker = weakerThan(guarantee);
    const broken = results.find((other) => other.holds === false && weaker.has(other.guarantee));
    if (broken) {
      const { anomalies, anomalyCount } = broken;
      return decided(result, false, broken, { anomalies, anomalyCount });
    }
    if (ownEvidence && evidence.checked < Math.max(1, minEvidence)) return result;
    const held = results.find((other) => other.holds === true && weakerThan(other.guarantee).has(guarantee));
    return held ? decided(result, true, held) : result;
  });
}

function decided<Result extends CheckResult>(
  result: Result,
  holds: boolean,
  by: CheckResult,
  more: Partial<CheckResult> = {},
): Result {
  const { why: _, timedOut: _timedOut, ...rest } = result;
  return { ...rest, ...more, holds, evidence: by.evidence, impliedBy: by.guarantee } as Result;
}

/**
 * Checks stronger guarantees that were not asked for, in order to decide weaker ones that are still open: the weakest
 * first, and no more than necessary. Those that a violated weaker guarantee excludes are skipped.
 * @param open guarantees that could not be decided
 * @param known guarantees that have been checked
 * @returns the results of the additional checks
 */
export function checkStronger(
  open: readonly Guarantee[],
  known: readonly CheckResult[],
  check: (guarantee: Guarantee) => CheckResult,
): readonly CheckResult[] {
  const added: CheckResult[] = [];
  const isBroken = (guarantee: Guarantee): boolean =>
    [...known, ...added].some((one) => one.guarantee === guarantee && one.holds === false);
  for (const guarantee of open) {
    for (const stronger of strongerThan(guarantee)) {
      if (added.some((one) => one.holds === true && weakerThan(one.guarantee).has(guarantee))) break;
      if ([...known, ...added].some((one) => one.guarantee === stronger)) continue;
      if (![...weakerThan(stronger)].some(isBroken)) added.push(check(stronger));
    }
  }
  return added;
}

const plainOf = (guarantee: Guarantee): Guarantee | undefined => builtInChecker(guarantee)?.variantOf;

/** Returns guarantees without stricter variants of others among them. */
export const withoutVariants = (guarantees: readonly Guarantee[]): readonly Guarantee[] =>
  guarantees.filter((guarantee) => !guarantees.includes(plainOf(guarantee) ?? ''));

/** Returns the judgements without stricter variants of a guarantee whose result follows from those of others. */
export function worthTelling({ results, lattice }: Verdict): readonly GuaranteeResult[] {
  const explainer = new Set([...(lattice?.strongestHeld ?? []), ...(lattice?.weakestBroken ?? [])]);
  return results.filter(({ guarantee }) => plainOf(guarantee) === undefined || explainer.has(guarantee));
}

/** Guarantees about what replicas receive, which clients cannot observe: correct stores may violate them. */
const unseen: ReadonlySet<string> = new Set(guaranteesNamed(['terry']));

/** Returns whether a violation of a guarantee can be observed by clients, or by inspecting replicas at the end. */
export const isSeen = (guarantee: string): boolean => !unseen.has(guarantee);

/** Returns observable violations of guarantees that were neither promised nor requested. */
export function violatedBeside({ results }: Pick<Verdict, 'results'>): readonly GuaranteeResult[] {
  return results.filter(({ guarantee, claim, holds }) => !claim && holds === false && isSeen(guarantee));
}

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
