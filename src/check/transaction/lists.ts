import { zeros } from '../../base/int-list.js';
import { memoize } from '../../base/memoize.js';
import type { Value } from '../../history/event.js';
import { Dependencies, MISSES, OVERWRITES, READS } from './dependencies.js';
import type { OddRead } from './judgement.js';
import { APPEND, identityOf, READ, stepsByObject, type Transactions } from './transactions.js';
import { addUnread } from './unread-appends.js';

/** The dependencies between transactions that follow from the lists of a history, and the reads that no order explains. */
export interface ListAnalysis {
  readonly dependencies: Dependencies;
  readonly oddReads: readonly OddRead[];
  /** For each list the steps whose elements somebody has read, in their order in the list; undefined if that is ambiguous. */
  readonly orders: readonly (Int32Array | undefined)[];
  /** Returns the steps on a list, in the order of the history. */
  readonly stepsOn: (list: number) => Int32Array;
  /** For each append its place in the list, and for each read the number of elements that it shows; -1 if unknown. */
  readonly place: Int32Array;
  /** For lists with appends that nobody has read the transactions that certainly made them, each with its last such step. */
  readonly unread: ReadonlyMap<number, ReadonlyMap<number, number>>;
  /** The reason why some dependencies are missing, as a sentence; absent if there are all. */
  readonly why?: string;
}

/**
 * Finds the order of the elements of each list, which is that of the longest read, and from it the dependencies (Kingsbury and
 * Alvaro, "Elle: inferring isolation anomalies from experimental observations", VLDB 2020). Computed once.
 */
export const analyseLists = memoize(analyse);

function analyse(transactions: Transactions): ListAnalysis {
  const dependencies = new Dependencies(transactions.operations.length);
  const oddReads: OddRead[] = [];
  const orders: (Int32Array | undefined)[] = [];
  const place = zeros(transactions.by.length).fill(-1);
  let why: string | undefined;
  const stepsOn = stepsByObject(transactions);
  for (const [object, name] of transactions.names.entries()) {
    const list = new List(transactions, stepsOn(object), place);
    if (list.isAmbiguous) {
      why ??= `The same element was appended to ${name} twice, so nobody can tell who read which one.`;
      orders.push(undefined);
      continue;
    }
    orders.push(new Int32Array(list.order(oddReads)));
    list.connect(dependencies, oddReads);
  }
  const unread = addUnread(dependencies, transactions, orders, place, stepsOn);
  return {
    dependencies,
    oddReads,
    orders,
    stepsOn,
    place,
    unread,
    ...(why !== undefined && { why }),
  };
}

/**
 * Returns a read that shows that one append came before another one: it shows the first one, and not the other one before it.
 * Undefined if these transactions themselves have one.
 * @param step the later append
 * @param from transaction of the earlier append
 */
export function witnessOf(
  transactions: Transactions,
  step: number,
  from: number,
  members: ReadonlySet<number>,
): number | undefined {
  const { by, does, object, values } = transactions;
  const { place, orders, stepsOn } = analyseLists(transactions);
  const list = object[step] as number;
  const order = orders[list] ?? [];
  let earlier = (place[step] as number) - 1;
  while (earlier >= 0 && by[order[earlier] as number] !== from) earlier--;
  if (earlier < 0) return undefined;
  const element = values[order[earlier] as number];
  let witness: number | undefined;
  for (const read of stepsOn(list)) {
    if (does[read] !== READ || (place[read] as number) < 0) continue;
    // `place` does not count the reader's own appends at the end.
    const elements = (values[read] ?? []) as readonly Value[];
    if ((place[read] as number) <= earlier && !isEqual(element, elements[earlier])) continue;
    if (members.has(by[read] as number)) return undefined;
    witness ??= read;
  }
  return witness;
}

/** A read of a list. */
interface Sight {
  readonly step: number;
  /** All elements, including the reader's own: their positions are evidence of the version order like any others. */
  readonly elements: readonly Value[];
  /** Number of `elements` before the reader's own earlier appends at their end; -1 if the read contradicts the version order. */
  readonly length: number;
}

/** One list with everybody who appended to it or read it. */
class List {
  readonly #transactions: Transactions;
  readonly #place: Int32Array;
  /** Steps that append, by their elements. */
  readonly #appends = new Map<Value, number>();
  /** Appends after which the same transaction appended more. */
  readonly #unfinished = new Set<number>();
  /** For each append that is not its transaction's first, the previous one. */
  readonly #previous = new Map<number, number>();
  readonly #sights: Sight[] = [];
  readonly #inconsistent: OddRead[] = [];
  #order: readonly number[] = [];
  /** The read from which the order is known. */
  #longestRead = -1;
  /** True if an element was appended twice. */
  isAmbiguous = false;

  constructor(transactions: Transactions, steps: Int32Array, place: Int32Array) {
    this.#transactions = transactions;
    this.#place = place;
    const { by, does, values } = transactions;
    let own: number[] = [];
    let first: Sight | undefined;
    let transaction = -1;
    for (const step of steps) {
      if (by[step] !== transaction) {
        transaction = by[step] as number;
        first = undefined;
        if (own.length > 0) own = [];
      }
      if (does[step] === APPEND) {
        const element = identityOf(values[step] as Value);
        const before = this.#appends.get(element);
        // A client that tries again after a failure appends the same element.
        if (before !== undefined && this.#hasFailed(step)) continue;
        if (before !== undefined && !this.#hasFailed(before)) this.isAmbiguous = true;
        this.#appends.set(element, step);
        if (own.length > 0) {
          this.#unfinished.add(own.at(-1) as number);
          this.#previous.set(step, own.at(-1) as number);
        }
        own.push(step);
      } else if (does[step] === READ) {
        const read = values[step] ?? [];
        if (!Array.isArray(read)) {
          this.#inconsistent.push({ kind: 'garbage-read', step, value: read });
          continue;
        }
        const sight = this.#sightOf(step, read as readonly Value[], own);
        if (first && !isSame(first, sight))
          this.#inconsistent.push({ kind: 'non-repeatable-read', step, other: first.step });
        first ??= sight;
        this.#sights.push(sight);
      }
    }
  }

  /** Returns a read, and notes if it lacks one of the transaction's own earlier appends (`own`). */
  #sightOf(step: number, elements: readonly Value[], own: readonly number[]): Sight {
    const { values } = this.#transactions;
    let { length } = elements;
    let left = own.length;
    for (; left > 0 && length > 0 && isEqual(values[own[left - 1] as number], elements[length - 1]); left--)
      length--;
    if (left === 0) return { step, elements, length };
    // If other elements come between or after its own, the version order shows that as a cycle.
    const shown = new Set(elements.map(identityOf));
    const missing = own.find((append) => !shown.has(identityOf(values[append] as Value)));
    if (missing !== undefined)
      this.#inconsistent.push({ kind: 'internal-inconsistency', step, other: missing });
    return { step, elements, length };
  }

  /** Returns the steps whose elements somebody has read, in their order. Adds reads that show what was never committed. */
  order(oddReads: OddRead[]): readonly number[] {
    for (const read of this.#inconsistent) oddReads.push(read);
    const longest = this.#longest();
    const order = longest ? this.#stepsOf(longest) : [];
    const isClean =
      order !== undefined && this.#sights.every((sight) => isBeginning(sight, longest as Sight));
    this.#longestRead = longest?.step ?? -1;
    if (isClean) return (this.#order = order);
    // Somebody read what was never committed. The rest of what was read still has an order.
    const noted = new Set<unknown>();
    for (const [index, sight] of this.#sights.entries())
      this.#sights[index] = this.#committedIn(sight, oddReads, noted);
    const whole = this.#longest() as Sight;
    this.#longestRead = whole.step;
    for (const [index, sight] of this.#sights.entries()) {
      if (isBeginning(sight, whole)) continue;
      oddReads.push({ kind: 'incompatible-order', step: sight.step, other: whole.step });
      this.#sights[index] = { ...sight, length: -1 };
    }
    return (this.#order = this.#stepsOf(whole) ?? []);
  }

  #longest(): Sight | undefined {
    let longest = this.#sights[0];
    for (const sight of this.#sights)
      if (sight.elements.length > (longest as Sight).elements.length) longest = sight;
    return longest;
  }

  /** Returns the appends of what was read; undefined if one failed, is unknown, or was read twice. */
  #stepsOf({ elements }: Sight): readonly number[] | undefined {
    const steps: number[] = [];
    for (const element of elements) {
      const step = this.#appends.get(identityOf(element));
      if (step === undefined || this.#hasFailed(step)) return undefined;
      steps.push(step);
    }
    return new Set(steps).size === elements.length ? steps : undefined;
  }

  #hasFailed(step: number): boolean {
    const { operations, by } = this.#transactions;
    return operations[by[step] as number]?.type === 'fail';
  }

  /** Returns a sight without elements that were never committed, and adds the first read of each. */
  #committedIn({ step, elements, length }: Sight, oddReads: OddRead[], noted: Set<unknown>): Sight {
    const note = (kind: OddRead['kind'], value: Value, other?: number): void => {
      const name = `${kind} ${String(identityOf(value))}`;
      if (noted.has(name)) return;
      noted.add(name);
      oddReads.push({ kind, step, value, ...(other !== undefined && { other }) });
    };
    const committed = new Map<number, Value>();
    /** Elements of failed transactions after which no committed one has come yet. */
    let failed: Value[] = [];
    const shown = new Set<number>();
    let external = 0;
    for (const [index, element] of elements.entries()) {
      const append = this.#appends.get(identityOf(element));
      if (append === undefined) note('garbage-read', element);
      else if (shown.has(append)) note('repeated-element', element);
      else if (this.#hasFailed(append)) {
        shown.add(append);
        failed.push(element);
      } else {
        shown.add(append);
        committed.set(append, element);
        if (index >= length) continue;
        external++;
        for (const one of failed) note('dirty-update', one, append);
        failed = [];
      }
    }
    for (const one of failed) note('aborted-read', one, this.#appends.get(identityOf(one)));
    return { step, elements: [...committed.values()], length: external };
  }

  /** Adds the dependencies that follow from the order of the list. */
  connect(dependencies: Dependencies, oddReads: OddRead[]): void {
    const { by, values } = this.#transactions;
    const order = this.#order;
    const writerOf = (step: number): number => by[step] as number;
    for (const [index, step] of order.entries()) {
      this.#place[step] = index;
      const previous = this.#previous.get(step);
      if (previous !== undefined && (this.#place[previous] as number) < 0) {
        const value = values[step] as Value;
        oddReads.push({ kind: 'reordered-appends', step: this.#longestRead, other: step, value });
      }
      if (index > 0) dependencies.add(writerOf(order[index - 1] as number), writerOf(step), OVERWRITES, step);
    }
    const halves = new Set<number>();
    for (const { step, length } of this.#sights) {
      this.#place[step] = length;
      const reader = writerOf(step);
      const [last, next] = [order[length - 1], order[length]];
      if (last !== undefined) {
        dependencies.add(writerOf(last), reader, READS, last);
        if (this.#unfinished.has(last) && writerOf(last) !== reader && !halves.has(last)) {
          halves.add(last);
          oddReads.push({ kind: 'intermediate-read', step, other: last, value: values[last] as Value });
        }
      }
      if (next !== undefined && length >= 0) dependencies.add(reader, writerOf(next), MISSES, next);
    }
    this.#noteFuture(oddReads);
  }

  /** Adds reads of elements that the same transaction appended only later. */
  #noteFuture(oddReads: OddRead[]): void {
    const { by, does, object, values, firstStep } = this.#transactions;
    for (const { step, length } of this.#sights) {
      const end = firstStep[(by[step] as number) + 1] as number;
      for (let later = step + 1; later < end; later++) {
        if (does[later] !== APPEND || object[later] !== object[step]) continue;
        const place = this.#place[later] as number;
        if (place < 0 || place >= length) continue;
        oddReads.push({ kind: 'future-read', step, other: later, value: values[later] as Value });
      }
    }
  }
}

const isEqual = (one: Value | undefined, other: Value | undefined): boolean =>
  one === other || (typeof one === 'object' && identityOf(one) === identityOf(other ?? null));

/** Returns whether two lists agree in their first `length` elements. */
function agree(one: readonly Value[], other: readonly Value[], length: number): boolean {
  if (length > other.length) return false;
  for (let index = 0; index < length; index++) if (!isEqual(one[index], other[index])) return false;
  return true;
}

/** Returns whether one read is a prefix of another one. */
const isBeginning = ({ elements }: Sight, longer: Sight): boolean =>
  agree(elements, longer.elements, elements.length);

/** Returns whether two reads of a transaction are equal, apart from its own appends at their ends. */
const isSame = (one: Sight, other: Sight): boolean =>
  one.length === other.length && agree(one.elements, other.elements, one.length);
