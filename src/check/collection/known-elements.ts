import { actorName, capitalizedActor, type Explainer } from '../../api/explainer.js';
import { say, type Sentence } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';
import type { SetElement, SetHistory } from './set-elements.js';

/**
 * Returns the operation by which an element became known: the acknowledged add, or the first read that shows the
 * element, whichever ended first. Returns undefined if the element was never added, or if it is uncertain whether it
 * was.
 */
export function knownBy({ add, acknowledged, firstSeen }: SetElement): Operation | undefined {
  if (!add) return undefined;
  if (!acknowledged || !firstSeen) return acknowledged ?? firstSeen;
  return acknowledged.completedIndex < firstSeen.completedIndex ? acknowledged : firstSeen;
}

/** Returns whether reads must show an element once it is known: only if no client removes it. */
export function isLookedFor(element: SetElement, { reads }: SetHistory): boolean {
  const known = element.isRemoved ? undefined : knownBy(element);
  return known !== undefined && known.completedIndex < (reads.at(-1)?.index ?? -1);
}

/** Returns the last-invoked read that lacks an element although it must show it. */
export function missedBy(element: SetElement): Operation | undefined {
  const { lastMissed, isRemoved } = element;
  const known = isRemoved ? undefined : knownBy(element);
  return known && lastMissed && known.completedIndex < lastMissed.index ? lastMissed : undefined;
}

/**
 * Returns whether a known element is lost: a read that must show it lacks it, and so does every read that ended after
 * that read had begun.
 */
export function isLost(element: SetElement): boolean {
  const missed = missedBy(element);
  return missed !== undefined && (element.lastSeenEnded?.completedIndex ?? -1) < missed.index;
}

/** Adds the proof that an element was known when a read that lacks it began. */
export function proofOfMiss({ add, acknowledged, firstSeen }: SetElement, missed: Operation): Witness {
  const witness = new Witness();
  if (acknowledged && acknowledged.completedIndex < missed.index) {
    return witness.add(acknowledged, missed).relate(acknowledged, missed, 'real time');
  }
  return witness
    .add(add, firstSeen, missed)
    .relate(add, firstSeen, 'wr')
    .relate(firstSeen, missed, 'real time');
}

/** Says how it is known that the element was in the set. */
export function becameKnown(explainer: Explainer): Sentence {
  const [add, read] = explainer.operations;
  if (!add) return [];
  const added = say`${capitalizedActor(add)} added ${{ ...element(explainer), operation: add.index }} to ${explainer.key}`;
  if (explainer.operations.length === 2 || !read) {
    return say`${added}, and that was acknowledged at ${explainer.at(add.completedAt)}.`;
  }
  return say`${added}, at first without an answer. But ${actorName(read)}'s read showed it, and ended at ${explainer.at(read.completedAt)}.`;
}

export const element = (explainer: Explainer) => explainer.value(explainer.fact('element'));
