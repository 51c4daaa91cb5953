// Infers the version order of each list and the dependencies that follow from it. Every read must be a prefix of the
// longest read, which therefore gives the order of all appends that were observed. Committed appends that were never
// read come after those, in an unknown order.

import { zeros } from '../../../base/int-list.js';
import { memoize } from '../../../base/memoize.js';
import type { Value } from '../../../history/event.js';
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
export interface ListAnalysis {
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
    const list = new List(transactions, stepsOn(object), position);
    if (list.isAmbiguous) {
      why ??= `The same element was appended to ${name} twice, so reads of it are ambiguous.`;
      orders.push(undefined);
      continue;
    }
    orders.push(new Int32Array(list.order(readAnomalies)));
    list.connect(dependencies, readAnomalies);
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

/** The appends and reads of one list. */
class List {
  readonly #transactions: Transactions;
  readonly #position: Int32Array;
  /** Maps each element to the step that appended it. */
  readonly #appends = new Map<Value, number>();
  /** Appends that were followed by another one in the same transaction. */
  readonly #intermediate = new Set<number>();
  /** Maps an append to the previous one in the same transaction. */
  readonly #previous = new Map<number, number>();
  readonly #reads: ListRead[] = [];
  readonly #inconsistent: ReadAnomaly[] = [];
  #order: readonly number[] = [];
  /** The read that determines the version order. */
  #longestRead = -1;
  /** True if an element was appended twice. */
  isAmbiguous = false;

  constructor(transactions: Transactions, steps: Int32Array, position: Int32Array) {
    this.#transactions = transactions;
    this.#position = position;
    const { txnOf, action, values } = transactions;
    let own: number[] = [];
    let first: ListRead | undefined;
    let transaction = -1;
    for (const step of steps) {
      if (txnOf[step] !== transaction) {
        transaction = txnOf[step] as number;
        first = undefined;
        if (own.length > 0) own = [];
      }
      if (action[step] === APPEND) {
        const element = identityOf(values[step] as Value);
        const before = this.#appends.get(element);
        // A client that retries after a failure appends the same element again.
        if (before !== undefined && this.#hasFailed(step)) continue;
        if (before !== undefined && !this.#hasFailed(before)) this.isAmbiguous = true;
        this.#appends.set(element, step);
        if (own.length > 0) {
          this.#intermediate.add(own.at(-1) as number);
          this.#previous.set(step, own.at(-1) as number);
        }
        own.push(step);
      } else if (action[step] === READ) {
        const read = values[step] ?? [];
        if (!Array.isArray(read)) {
          this.#inconsistent.push({ kind: 'garbage-read', step, value: read });
          continue;
        }
        const listRead = this.#parseRead(step, read as readonly Value[], own);
        if (first && !isSame(first, listRead))
          this.#inconsistent.push({ kind: 'non-repeatable-read', step, other: first.step });
        first ??= listRead;
        this.#reads.push(listRead);
      }
    }
  }

  /** Parses a read, and reports an anomaly if it lacks one of the transaction's own earlier appends. */
  #parseRead(step: number, elements: readonly Value[], own: readonly number[]): ListRead {
    const { values } = this.#transactions;
    let { length } = elements;
    let left = own.length;
    for (; left > 0 && length > 0 && isEqual(values[own[left - 1] as number], elements[length - 1]); left--)
      length--;
    if (left === 0) return { step, elements, length };
    // If other elements are interleaved with its own, the version order reveals that as a cycle.
    const shown = new Set(elements.map(identityOf));
    const missing = own.find((append) => !shown.has(identityOf(values[append] as Value)));
    if (missing !== undefined)
      this.#inconsistent.push({ kind: 'internal-inconsistency', step, other: missing });
    return { step, elements, length };
  }

  /** Returns the version order, and reports reads of uncommitted elements. */
  order(readAnomalies: ReadAnomaly[]): readonly number[] {
    for (const read of this.#inconsistent) readAnomalies.push(read);
    const longest = this.#longest();
    const order = longest ? this.#stepsOf(longest) : [];
    const isClean =
      order !== undefined && this.#reads.every((listRead) => isPrefix(listRead, longest as ListRead));
    this.#longestRead = longest?.step ?? -1;
    if (isClean) return (this.#order = order);
    // Some read contains uncommitted elements. The committed ones still have an order.
    const reported = new Set<unknown>();
    for (const [index, listRead] of this.#reads.entries())
      this.#reads[index] = this.#committedIn(listRead, readAnomalies, reported);
    const reference = this.#longest() as ListRead;
    this.#longestRead = reference.step;
    for (const [index, listRead] of this.#reads.entries()) {
      if (isPrefix(listRead, reference)) continue;
      readAnomalies.push({ kind: 'incompatible-order', step: listRead.step, other: reference.step });
      this.#reads[index] = { ...listRead, length: -1 };
    }
    return (this.#order = this.#stepsOf(reference) ?? []);
  }

  #longest(): ListRead | undefined {
    let longest = this.#reads[0];
    for (const listRead of this.#reads)
      if (listRead.elements.length > (longest as ListRead).elements.length) longest = listRead;
    return longest;
  }

  /** Returns the appends of a read's elements, or undefined if an element is aborted, unknown or repeated. */
  #stepsOf({ elements }: ListRead): readonly number[] | undefined {
    const steps: number[] = [];
    for (const element of elements) {
      const step = this.#appends.get(identityOf(element));
      if (step === undefined || this.#hasFailed(step)) return undefined;
      steps.push(step);
    }
    return new Set(steps).size === elements.length ? steps : undefined;
  }

  #hasFailed(step: number): boolean {
    const { operations, txnOf } = this.#transactions;
    return operations[txnOf[step] as number]?.type === 'fail';
  }

  /** Removes the uncommitted elements from a read, and reports the first read of each. */
  #committedIn(
    { step, elements, length }: ListRead,
    readAnomalies: ReadAnomaly[],
    reported: Set<unknown>,
  ): ListRead {
    const report = (kind: ReadAnomaly['kind'], value: Value, other?: number): void => {
      const name = `${kind} ${String(identityOf(value))}`;
      if (reported.has(name)) return;
      reported.add(name);
      readAnomalies.push({ kind, step, value, ...(other !== undefined && { other }) });
    };
    const committed = new Map<number, Value>();
    /** Aborted elements that no committed element has followed yet. */
    let failed: Value[] = [];
    const shown = new Set<number>();
    let external = 0;
    for (const [index, element] of elements.entries()) {
      const append = this.#appends.get(identityOf(element));
      if (append === undefined) report('garbage-read', element);
      else if (shown.has(append)) report('repeated-element', element);
      else if (this.#hasFailed(append)) {
        shown.add(append);
        failed.push(element);
      } else {
        shown.add(append);
        committed.set(append, element);
        if (index >= length) continue;
        external++;
        for (const aborted of failed) report('dirty-update', aborted, append);
        failed = [];
      }
    }
    for (const aborted of failed) report('aborted-read', aborted, this.#appends.get(identityOf(aborted)));
    return { step, elements: [...committed.values()], length: external };
  }

  /** Adds the dependencies that follow from the version order. */
  connect(dependencies: Dependencies, readAnomalies: ReadAnomaly[]): void {
    const { txnOf, values } = this.#transactions;
    const order = this.#order;
    const writerOf = (step: number): number => txnOf[step] as number;
    for (const [index, step] of order.entries()) {
      this.#position[step] = index;
      const previous = this.#previous.get(step);
      if (previous !== undefined && (this.#position[previous] as number) < 0) {
        const value = values[step] as Value;
        readAnomalies.push({ kind: 'reordered-appends', step: this.#longestRead, other: step, value });
      }
      if (index > 0) dependencies.add(writerOf(order[index - 1] as number), writerOf(step), WW, step);
    }
    const intermediates = new Set<number>();
    for (const { step, length } of this.#reads) {
      this.#position[step] = length;
      const reader = writerOf(step);
      const [last, next] = [order[length - 1], order[length]];
      if (last !== undefined) {
        dependencies.add(writerOf(last), reader, WR, last);
        if (this.#intermediate.has(last) && writerOf(last) !== reader && !intermediates.has(last)) {
          intermediates.add(last);
          readAnomalies.push({ kind: 'intermediate-read', step, other: last, value: values[last] as Value });
        }
      }
      if (next !== undefined && length >= 0) dependencies.add(reader, writerOf(next), RW, next);
    }
    this.#reportFutureReads(readAnomalies);
  }

  /** Reports reads of elements that the same transaction appended only later. */
  #reportFutureReads(readAnomalies: ReadAnomaly[]): void {
    const { txnOf, action, object, values, firstStep } = this.#transactions;
    for (const { step, length } of this.#reads) {
      const end = firstStep[(txnOf[step] as number) + 1] as number;
      for (let later = step + 1; later < end; later++) {
        if (action[later] !== APPEND || object[later] !== object[step]) continue;
        const position = this.#position[later] as number;
        if (position < 0 || position >= length) continue;
        readAnomalies.push({ kind: 'future-read', step, other: later, value: values[later] as Value });
      }
    }
  }
}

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
