import { say, type Sentence } from '../base/sentence.js';
import type { Operation } from '../history/operation.js';
import { type Explainer, returnedBy, theActor } from './explainer.js';

/**
 * Explains from real time why one version is older than another: its write was acknowledged, or its value was read,
 * before the other write began.
 * @param older the write of the older version; undefined for the initial value
 */
export function olderByRealTime(
  explainer: Explainer,
  older: Operation | undefined,
  newer: Operation,
): Sentence {
  const key = newer.key ?? explainer.anomaly.key;
  if (!older) {
    return say`No order of versions is assumed beyond that every write is newer than a key's initial value, ${explainer.value(null)}.`;
  }
  const began = explainer.at(newer.invokedAt);
  const claim = say`The order of versions comes from real time: ${explainer.pair(older.input, older, key)} is older than ${explainer.pair(newer.input, newer, key)}, because`;
  if (older.completedIndex < newer.index && older.type === 'ok') {
    return say`${claim} its write was acknowledged at ${explainer.at(older.completedAt)}, before the other write began${began === explainer.at(older.completedAt) ? ', right after that' : ` at ${began}`}.`;
  }
  const reader = readerBetween(explainer, older, newer);
  if (!reader) return say`${claim} it had certainly taken effect before the other write began at ${began}.`;
  return say`${claim} ${theActor(reader)} had already ${explainer.what(reader)} by ${explainer.at(reader.completedAt)}, before the other write began at ${began}.`;
}

/** Returns the read that returned the older version before the newer write began. */
export function readerBetween(
  explainer: Explainer,
  older: Operation,
  newer: Operation,
): Operation | undefined {
  return explainer
    .relations('reads from')
    .filter(({ from }) => from === older.index)
    .map(({ to }) => explainer.operation(to))
    .find((reader) => reader !== undefined && reader.completedIndex < newer.index);
}

/** Explains the order of versions for an anomaly in which a read returned less than it should have. */
export function orderOfConclusion(explainer: Explainer): Sentence | undefined {
  const { conclusion } = explainer;
  if (!conclusion) return undefined;
  if (explainer.anomaly.versionOrder === 'replicas') {
    return say`The order of versions is the one in which the replicas themselves keep them, as the simulation recorded it.`;
  }
  const { read, newer } = conclusion;
  const newerWrite = newer.f === 'write' ? newer : explainer.sourceOf(newer);
  return newerWrite && olderByRealTime(explainer, explainer.sourceOf(read), newerWrite);
}

/** Says which older value was read, and when it had been overwritten, where that is known. */
export function olderValue(explainer: Explainer, read: Operation): Sentence {
  const { key } = explainer.anomaly;
  const value = explainer.pair(returnedBy(read, key), read);
  const source = explainer.sourceOf(read);
  if (!source) return say`${value}, as if ${explainer.key} had never been written`;
  const writer = source.process === read.process ? 'the client itself' : theActor(source);
  return say`${value}, an older version (written by ${writer}, ${explainer.acknowledged(source)})`;
}

/** Returns an object with the field `order`, or an empty one where the order is undefined. */
export function withOrder(order: Sentence | undefined): { order?: Sentence } {
  return order ? { order } : {};
}
