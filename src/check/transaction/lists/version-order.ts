// Infers the version order of each list and the dependencies that follow from it. Every read must be a prefix of the
// longest read, which therefore gives the order of all appends that were observed. Committed appends that were never
// read come after those, in an unknown order.

import { zeros } from '../../../base/int-list.js';
import { memoize } from '../../../base/memoize.js';
import { isList, type Value } from '../../../history/event.js';
import { AUXILIARY, Dependencies, RW, RW_UPDATE, WR, WW } from '../model/dependencies.js';
import type { ReadAnomaly } from '../model/levels.js';
import {
  APPEND,
  identityOf,
  isEqual,
  READ,
  stepsByObject,
  type Transactions,
} from '../model/transactions.js';

/** The version orders, dependencies and read anomalies of a list history. */
interface ListAnalysis {
  readonly dependencies: Dependencies;
  readonly readAnomalies: readonly ReadAnomaly[];
  /** For each list, the appends that were read, in version order. Undefined if an element was appended twice. */
  readonly orders: readonly (Int32Array | undefined)[];
  /** Returns the steps on a list, in history order. */
  readonly stepsOn: (list: number) => Int32Array;
  /** For an append, its position in the list. For a read, the number of elements it saw. -1 if unknown. */
  readonly position: Int32Array;
  /** For each list with unread appends, maps the committed writers of these appends to their last such step. */
  readonly unread: ReadonlyMap<number, ReadonlyMap<number, number>>;
  /** Why some dependencies could not be inferred, if that is the case. */
  readonly why: string | undefined;
}

/** Analyzes a list history. Memoized. */
export const analyzeLists = memoize((transactions: Transactions): ListAnalysis => {
  const dependencies = new Dependencies(transactions.operations.length);
  const readAnomalies: ReadAnomaly[] = [];
  const orders: (Int32Array | undefined)[] = [];
  const position = zeros(transactions.txnOf.length).fill(-1);
  let why: string | undefined;
  const stepsOn = stepsByObject(transactions);
  for (const [object, name] of transactions.names.entries()) {
    const order = analyzeList(transactions, stepsOn(object), { dependencies, readAnomalies, position });
    orders.push(order);
    if (!order) why ??= `The same element was appended to ${name} twice, so reads of it are ambiguous.`;
  }
  const unread = addUnread(transactions, { dependencies, orders, position, stepsOn });
  return { dependencies, readAnomalies, orders, stepsOn, position, unread, why };
});

/**
 * Returns a read that proves the order of two appends: it contains the earlier one and does not have the later one
 * before it. Returns undefined if one of `members` has such a read itself.
 * @param step the later append
 * @param from the transaction of the earlier append
 */
export function findOrderingRead(
  transactions: Transactions,
  step: number,
  from: number,
  members: ReadonlySet<number>,
): number | undefined {
  const { txnOf, action, object, values } = transactions;
  const { position, orders, stepsOn } = analyzeLists(transactions);
  const list = object[step] as number;
  const order = orders[list] ?? [];
  let earlier = (position[step] as number) - 1;
  while (earlier >= 0 && txnOf[order[earlier] as number] !== from) earlier--;
  if (earlier < 0) return undefined;
  const element = values[order[earlier] as number];
  let witness: number | undefined;
  for (const read of stepsOn(list)) {
    if (action[read] !== READ || (position[read] as number) < 0) continue;
    // `position` does not count the reader's own appends at the end.
    const elements = (values[read] ?? []) as readonly Value[];
    if ((position[read] as number) <= earlier && !isEqual(element, elements[earlier])) continue;
    if (members.has(txnOf[read] as number)) return undefined;
    witness ??= read;
  }
  return witness;
}

/** A read of one list. */
interface ListRead {
  readonly step: number;
  /** All elements, including the reader's own: their positions are evidence of the version order like any others. */
  readonly elements: readonly Value[];
  /** Number of `elements` without the reader's own trailing appends; -1 if the read contradicts the version order. */
  readonly length: number;
}

/** Infers the version order of one list, and adds its dependencies and anomalies. Returns undefined if an element was appended twice. */
function analyzeList(
  { txnOf, action, object, values, firstStep, operations }: Transactions,
  steps: Int32Array,
  {
    dependencies,
    readAnomalies,
    position,
  }: Pick<ListAnalysis, 'dependencies' | 'position'> & { readAnomalies: ReadAnomaly[] },
): Int32Array | undefined {
  const writerOf = (step: number): number => txnOf[step] as number;
  const hasFailed = (step: number): boolean => operations[writerOf(step)]?.type === 'fail';
  /** Maps each element to the step that appended it. */
  const appends = new Map<Value, number>();
  /** Maps an append to the previous one in the same transaction. */
  const previous = new Map<number, number>();
  const anomalies: ReadAnomaly[] = [];
  /** The anomalous elements that were reported already. */
  const reported = new Set<string>();
  let reads: ListRead[] = [];
  if (!scan()) return undefined;
  let reference = longestOf(reads);
  let order = appendsOf(reference);
  if (!order || !reads.every((read) => isPrefix(read, reference))) {
    // Some read contains uncommitted elements or contradicts the longest one. The rest still have an order.
    const committed = reads.map(withoutUncommitted);
    reference = longestOf(committed);
    reads = committed.map((read) => {
      if (isPrefix(read, reference)) return read;
      anomalies.push({ kind: 'incompatible-order', step: read.step, other: reference.step });
      return { ...read, length: -1 };
    });
    order = appendsOf(reference) ?? [];
  }
  connect(order);
  for (const read of reads) findFutureReads(read);
  for (const anomaly of anomalies) readAnomalies.push(anomaly);
  return new Int32Array(order);

  /** Collects the appends and reads. Returns false if an element was appended twice. */
  function scan(): boolean {
    let own: number[] = [];
    let first: ListRead | undefined;
    let txn = -1;
    for (const step of steps) {
      if (txnOf[step] !== txn) {
        txn = writerOf(step);
        first = undefined;
        if (own.length > 0) own = [];
      }
      if (action[step] === APPEND) {
        const element = identityOf(values[step] as Value);
        const before = appends.get(element);
        // A client that retries after a failure appends the same element again.
        if (before !== undefined && hasFailed(step)) continue;
        if (before !== undefined && !hasFailed(before)) return false;
        appends.set(element, step);
        if (own.length > 0) previous.set(step, own.at(-1) as number);
        own.push(step);
      } else if (action[step] === READ) {
        const value = values[step] ?? [];
        if (!isList(value)) {
          anomalies.push({ kind: 'garbage-read', step, value });
          continue;
        }
        const read = parseRead(step, value, own);
        if (first && !isSame(first, read))
          anomalies.push({ kind: 'non-repeatable-read', step, other: first.step });
        first ??= read;
        reads.push(read);
      }
    }
    return true;
  }

  /** Parses a read, and reports an anomaly if it lacks one of the transaction's own earlier appends. */
  function parseRead(step: number, elements: readonly Value[], own: readonly number[]): ListRead {
    let { length } = elements;
    let left = own.length;
    for (; left > 0 && length > 0 && isEqual(values[own[left - 1] as number], elements[length - 1]); left--)
      length--;
    // If other elements are merely interleaved with its own, the version order reveals that as a cycle.
    if (left > 0) {
      const shown = new Set(elements.map(identityOf));
      const missing = own.find((append) => !shown.has(identityOf(values[append] as Value)));
      if (missing !== undefined) anomalies.push({ kind: 'internal-inconsistency', step, other: missing });
    }
    return { step, elements, length };
  }

  /** Returns the appends of a read's elements, or undefined if an element is aborted, unknown or repeated. */
  function appendsOf({ elements }: ListRead): readonly number[] | undefined {
    const found = elements.map((element) => appends.get(identityOf(element)) ?? -1);
    return found.every((step) => step >= 0 && !hasFailed(step)) && new Set(found).size === found.length
      ? found
      : undefined;
  }

  /** Removes the uncommitted elements from a read, and reports the first read of each. */
  function withoutUncommitted({ step, elements, length }: ListRead): ListRead {
    const report = (kind: ReadAnomaly['kind'], value: Value, other?: number): void => {
      const name = `${kind} ${String(identityOf(value))}`;
      if (!reported.has(name)) anomalies.push({ kind, step, value, ...(other !== undefined && { other }) });
      reported.add(name);
    };
    const committed: Value[] = [];
    /** Aborted elements that no committed element has followed yet. */
    const failed: Value[] = [];
    const shown = new Set<number | undefined>();
    let external = 0;
    for (const [index, element] of elements.entries()) {
      const append = appends.get(identityOf(element));
      if (append === undefined) report('garbage-read', element);
      else if (shown.has(append)) report('repeated-element', element);
      else if (hasFailed(append)) failed.push(element);
      else {
        committed.push(element);
        if (index < length) {
          external++;
          for (const aborted of failed.splice(0)) report('dirty-update', aborted, append);
        }
      }
      shown.add(append);
    }
    for (const aborted of failed) report('aborted-read', aborted, appends.get(identityOf(aborted)));
    return { step, elements: committed, length: external };
  }

  /** Adds the dependencies that follow from the version order. */
  function connect(versions: readonly number[]): void {
    for (const [index, step] of versions.entries()) {
      position[step] = index;
      const before = previous.get(step);
      if (before !== undefined && (position[before] as number) < 0)
        anomalies.push({
          kind: 'reordered-appends',
          step: reference.step,
          other: step,
          value: values[step] as Value,
        });
      if (index > 0) dependencies.add(writerOf(versions[index - 1] as number), writerOf(step), WW, step);
    }
    /** The appends that were followed by another one in the same transaction, and have not been reported yet. */
    const intermediate = new Set(previous.values());
    for (const { step, length } of reads) {
      position[step] = length;
      const reader = writerOf(step);
      const [last, next] = [versions[length - 1], versions[length]];
      if (last !== undefined) {
        dependencies.add(writerOf(last), reader, WR, last);
        if (writerOf(last) !== reader && intermediate.delete(last))
          anomalies.push({ kind: 'intermediate-read', step, other: last, value: values[last] as Value });
      }
      if (next !== undefined) dependencies.add(reader, writerOf(next), RW, next);
    }
  }

  /** Reports the elements of a read that the same transaction appended only later. */
  function findFutureReads({ step, length }: ListRead): void {
    for (let later = step + 1; later < (firstStep[writerOf(step) + 1] as number); later++) {
      if (action[later] !== APPEND || object[later] !== object[step]) continue;
      if ((position[later] as number) < 0 || (position[later] as number) >= length) continue;
      anomalies.push({ kind: 'future-read', step, other: later, value: values[later] as Value });
    }
  }
}

const NO_READ: ListRead = { step: -1, elements: [], length: 0 };

const longestOf = (reads: readonly ListRead[]): ListRead =>
  reads.reduce((longest, read) => (read.elements.length > longest.elements.length ? read : longest), NO_READ);

function agree(a: readonly Value[], b: readonly Value[], length: number): boolean {
  if (length > b.length) return false;
  for (let index = 0; index < length; index++) if (!isEqual(a[index], b[index])) return false;
  return true;
}

const isPrefix = ({ elements }: ListRead, longer: ListRead): boolean =>
  agree(elements, longer.elements, elements.length);

/** Returns whether two reads by one transaction are equal, apart from its own trailing appends. */
const isSame = (a: ListRead, b: ListRead): boolean =>
  a.length === b.length && agree(a.elements, b.elements, a.length);

/** Orders committed appends that were never read after all others. Sets their positions and returns `ListAnalysis.unread`. */
function addUnread(
  { operations, txnOf, action }: Transactions,
  { dependencies, orders, position, stepsOn }: Omit<ListAnalysis, 'unread' | 'why' | 'readAnomalies'>,
): ListAnalysis['unread'] {
  /** Indeterminate transactions that must have committed, because one of their elements was read. */
  const seen = new Set<number>();
  for (const order of orders)
    for (const step of order ?? [])
      if (operations[txnOf[step] as number]?.type === 'info') seen.add(txnOf[step] as number);
  const unread = new Map<number, ReadonlyMap<number, number>>();
  for (const [list, order] of orders.entries()) {
    if (!order) continue;
    const writers = new Map<number, number>();
    /** Transactions that read the longest observed version. */
    const readers = new Set<number>();
    for (const step of stepsOn(list)) {
      const txn = txnOf[step] as number;
      const type = operations[txn]?.type;
      if (action[step] === READ && position[step] === order.length) readers.add(txn);
      if (action[step] !== APPEND || (position[step] as number) >= 0) continue;
      if (type !== 'ok' && !seen.has(txn)) continue;
      writers.set(txn, step);
      position[step] = order.length;
    }
    if (writers.size === 0) continue;
    const last = order.at(-1);
    if (last !== undefined)
      for (const [writer, step] of writers) dependencies.add(txnOf[last] as number, writer, WW, step);
    addUnreadAntiDependencies(dependencies, readers, writers);
    unread.set(list, writers);
  }
  return unread;
}

/** Adds rw edges from each reader to all writers of unread appends, through auxiliary nodes. */
function addUnreadAntiDependencies(
  dependencies: Dependencies,
  readers: ReadonlySet<number>,
  writers: ReadonlyMap<number, number>,
): void {
  const updaters = [...readers].filter((txn) => writers.has(txn));
  const others = dependencies.addNode();
  for (const [writer, step] of writers)
    if (!readers.has(writer)) dependencies.add(others, writer, AUXILIARY, step);
  for (const updater of updaters) dependencies.add(updater, others, RW_UPDATE);
  // Each updater missed all the others. One chain covers those before it, and one those after it.
  for (const sequence of [updaters, updaters.toReversed()]) {
    let rest: number | undefined;
    for (const txn of sequence) {
      if (rest !== undefined) dependencies.add(txn, rest, RW_UPDATE);
      const node = dependencies.addNode();
      dependencies.add(node, txn, AUXILIARY, writers.get(txn));
      if (rest !== undefined) dependencies.add(node, rest, AUXILIARY);
      rest = node;
    }
  }
  const all = dependencies.addNode();
  dependencies.add(all, others, AUXILIARY);
  for (const updater of updaters) dependencies.add(all, updater, AUXILIARY, writers.get(updater));
  for (const reader of readers) if (!writers.has(reader)) dependencies.add(reader, all, RW);
}
