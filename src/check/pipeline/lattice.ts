import type { CheckResult, Guarantee } from '../../api/checker.js';
import { ContradictionError } from '../core/contradiction.js';
import { builtInChecker, checkers } from './registry.js';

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

/** The position of a history in the lattice of guarantees. */
export interface Lattice {
  /** Guarantees that hold, and do not follow from another one that holds. */
  readonly strongestHeld: readonly Guarantee[];
  /** Guarantees that are violated, and from which no other violated one follows. */
  readonly weakestBroken: readonly Guarantee[];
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
