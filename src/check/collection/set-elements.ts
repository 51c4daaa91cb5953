// Indexes a history of sets by element, in time linear in the total size of all reads.

import type { Scalar } from 'porcupine-ts';
import type { Facts } from '../../api/anomaly.js';
import { groupBy } from '../../base/collections.js';
import { latenciesOf } from '../../base/statistics.js';
import { HistoryError, isList, type Value } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import { completionPositionOf, type History, type Operation } from '../../history/operation.js';
import { scalarOf } from '../core/values.js';
import { Witness } from '../core/witness.js';

/** Names of the operations that add an element. The order of a log is checked separately, by `log-prefix`. */
export const adding = ['add', 'append', 'broadcast'];
/** Names of the operations that remove an element. */
export const removing = ['remove', 'delete'];
/** Names of the operations that read a whole set. */
export const reading = ['read', 'get'];

/** The operations on one element of a set. */
export interface SetElement {
  readonly value: Value;
  /** Its first add that did not fail. */
  add?: Operation;
  /** Its first add to be acknowledged. */
  acknowledged?: Operation;
  /** Its first add that failed. */
  failed?: Operation;
  /** True if it has a remove that did not fail. */
  isRemoved: boolean;
  /** The first acknowledged remove that was invoked after all adds had completed. */
  gone?: Operation;
  /** The first read to complete that contains it, among those that completed after its add was invoked. */
  firstSeen?: Operation;
  /** Among the reads that contain it, the last to be invoked and the last to complete. */
  lastSeenBegun?: Operation;
  lastSeenEnded?: Operation;
  /** The last read to be invoked that misses it. */
  lastMissed?: Operation;
  /** The first read that contains it even though no add that could have succeeded had been invoked yet. */
  unexpected?: Operation;
  /** The first read that contains it more than once, and how many times. */
  repeated?: { readonly read: Operation; copies: number };
}

/** The operations on one set, by element. */
export interface SetHistory {
  readonly key: string | undefined;
  readonly elements: readonly SetElement[];
  /** Successful reads, in invocation order. */
  readonly reads: readonly Operation[];
}

/**
 * Indexes a history by key and element.
 * @throws HistoryError if a read did not return a list
 */
export function setsOf({ operations }: Pick<History, 'operations'>): SetHistory[] {
  const updates = operations.filter(({ f }) => adding.includes(f) || removing.includes(f));
  const reads = operations.filter(({ f, type }) => type === 'ok' && reading.includes(f));
  return Array.from(
    groupBy(updates.concat(reads), ({ key }) => key),
    ([key, ofSet]) => ({ key, ...indexSet(ofSet) }),
  );
}

interface TrackedElement extends SetElement {
  /** Positions of the last read that contained it, and of the last earlier read that did not, or -1. */
  seenAt: number;
  missedAt: number;
  /** The highest completion index among its adds that did not fail. */
  addedBy: number;
}

/** @param operations the updates of one set followed by its reads, each in invocation order */
function indexSet(operations: readonly Operation[]): Omit<SetHistory, 'key'> {
  const elements = new Map<Scalar, TrackedElement>();
  const elementOf = (value: Value): TrackedElement => {
    const id = scalarOf(value);
    let element = elements.get(id);
    if (!element)
      elements.set(id, (element = { value, isRemoved: false, seenAt: -1, missedAt: -1, addedBy: -1 }));
    return element;
  };
  const reads: Operation[] = [];
  for (const operation of operations) {
    if (adding.includes(operation.f)) recordAdd(elementOf(operation.input), operation);
    else if (reading.includes(operation.f)) {
      const position = reads.push(operation) - 1;
      for (const value of elementsOf(operation)) recordRead(elementOf(value), operation, position);
    } else if (operation.type !== 'fail') recordRemove(elementOf(operation.input), operation);
  }
  for (const element of elements.values()) {
    const missed = element.seenAt === reads.length - 1 ? reads[element.missedAt] : reads.at(-1);
    if (missed) element.lastMissed = missed;
  }
  return { elements: [...elements.values()], reads };
}

function recordAdd(element: TrackedElement, add: Operation): void {
  if (add.type === 'fail') {
    element.failed ??= add;
    return;
  }
  element.add ??= add;
  element.addedBy = Math.max(element.addedBy, add.completedIndex);
  delete element.gone;
  if (add.completedIndex < (element.acknowledged?.completedIndex ?? Infinity)) element.acknowledged = add;
}

function recordRemove(element: TrackedElement, remove: Operation): void {
  element.isRemoved = true;
  if (remove.index < element.addedBy) return;
  if (remove.completedIndex < (element.gone?.completedIndex ?? Infinity)) element.gone = remove;
}

function recordRead(element: TrackedElement, read: Operation, position: number): void {
  if (element.seenAt === position) {
    element.repeated ??= { read, copies: 1 };
    if (element.repeated.read === read) element.repeated.copies++;
    return;
  }
  if (position > element.seenAt + 1) element.missedAt = position - 1;
  element.seenAt = position;
  element.lastSeenBegun = read;
  if (read.completedIndex > (element.lastSeenEnded?.completedIndex ?? -1)) element.lastSeenEnded = read;
  if (!element.add || element.add.index > read.completedIndex) element.unexpected ??= read;
  else if (read.completedIndex < (element.firstSeen?.completedIndex ?? Infinity)) element.firstSeen = read;
}

/**
 * Returns the elements that a read returned.
 * @throws HistoryError if its result is not a list
 */
export function elementsOf(operation: Operation): readonly Value[] {
  const { f, output } = operation;
  if (isList(output)) return output;
  // The set does not exist yet.
  if (output === null) return [];
  throw new HistoryError(
    completionPositionOf(operation),
    `expected this ${f} to return a list of elements, but found ${formatJson(output)}.`,
  );
}

/** Returns whether clients add elements and read all of them as a list. Elements appended to a log must be unique. */
export function isSetHistory({ operations }: History): boolean {
  const isSetOperation = ({ f, type, input, output }: Operation): boolean =>
    type !== 'ok' || !reading.includes(f) || (isList(output ?? []) && !Number.isInteger(input));
  return (
    operations.some(({ f }) => adding.includes(f)) &&
    operations.every(isSetOperation) &&
    appendsAreUnique(operations)
  );
}

function appendsAreUnique(operations: readonly Operation[]): boolean {
  const appended = operations.filter(({ f, type }) => f === 'append' && type !== 'fail');
  const names = appended.map(({ key, input }) => formatJson([key ?? null, scalarOf(input)]));
  return new Set(names).size === names.length;
}

/**
 * Returns the operation that made an element known: its acknowledged add or the first read that contains it,
 * whichever completed first. Returns undefined if the element may never have been added.
 */
export function knownBy({ add, acknowledged, firstSeen }: SetElement): Operation | undefined {
  if (!add) return undefined;
  if (!acknowledged || !firstSeen) return acknowledged ?? firstSeen;
  return acknowledged.completedIndex < firstSeen.completedIndex ? acknowledged : firstSeen;
}

/** Returns whether any read is required to contain an element. Elements that a client removes are exempt. */
export function isRequired(element: SetElement, { reads }: SetHistory): boolean {
  const known = element.isRemoved ? undefined : knownBy(element);
  return known !== undefined && known.completedIndex < (reads.at(-1)?.index ?? -1);
}

/** Returns the last read that misses an element even though it was known when the read was invoked. */
export function missedBy(element: SetElement): Operation | undefined {
  const { lastMissed, isRemoved } = element;
  const known = isRemoved ? undefined : knownBy(element);
  return known && lastMissed && known.completedIndex < lastMissed.index ? lastMissed : undefined;
}

/**
 * Returns whether a known element is lost: a read misses it, and so does every read that completes after that one was
 * invoked.
 */
export function isLost(element: SetElement): boolean {
  const missed = missedBy(element);
  return missed !== undefined && (element.lastSeenEnded?.completedIndex ?? -1) < missed.index;
}

/** Returns the proof that an element was known before a read that misses it. */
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

/**
 * Counts elements by outcome, like Jepsen's `set-full`. `stableLatencyMs` is the time from when an element became known
 * until the last read that misses it. `lostLatencyMs` is the time until the last read that contains a lost element.
 */
export function summarize(elements: readonly SetElement[]): Facts {
  const counts = {
    attempts: 0,
    acknowledged: 0,
    stable: 0,
    lost: 0,
    neverRead: 0,
    stale: 0,
    duplicated: 0,
    unexpected: 0,
  };
  const untilStable: number[] = [];
  const untilLost: number[] = [];
  for (const element of elements) {
    if (element.unexpected) counts.unexpected++;
    if (element.repeated) counts.duplicated++;
    if (!element.add || element.isRemoved) continue;
    counts.attempts++;
    if (element.acknowledged) counts.acknowledged++;
    const known = knownBy(element);
    if (!known) continue;
    const delay = (read: Operation | undefined): number =>
      read ? Math.max(0, read.invokedAt - known.completedAt) : 0;
    if (isLost(element)) {
      counts.lost++;
      untilLost.push(delay(element.lastSeenBegun));
    } else if (element.lastSeenBegun) {
      const missed = missedBy(element);
      counts.stable++;
      if (missed) counts.stale++;
      untilStable.push(delay(missed));
    } else counts.neverRead++;
  }
  return { ...counts, stableLatencyMs: latenciesOf(untilStable), lostLatencyMs: latenciesOf(untilLost) };
}
