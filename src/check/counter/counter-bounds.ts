import { addExact, type Integer, isInteger } from 'porcupine-ts';
import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName, type Explainer } from '../../api/explainer.js';
import { enumerate, say, type Sentence, strong } from '../../base/sentence.js';
import { completionPositionOf, HistoryError, positionOf, type SourcePosition } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { Operation } from '../../history/operation.js';
import { inEventOrder } from '../core/event-order.js';
import { Witness } from '../core/witness.js';

export const reading = ['read', 'get'];
const adding = ['add', 'inc', 'increment'];
const subtracting = ['subtract', 'dec', 'decrement'];
const answering = ['add-and-get'];
const changing = [...adding, ...subtracting, ...answering];

export const counterOperations = [...reading, ...changing];

/**
 * Counter bounds (Jepsen's `checker/counter`): a counter begins at 0, and a read lies between its minimum and its
 * maximum possible value. Increments acknowledged before the read began are certainly included, and those begun before
 * its end may be; for decrements it is the other way round.
 *
 *     p1  ├─ add 2 ─┤
 *     p2       ├────── add 3 ──────┤
 *     p3              ├─ read: 2 … 5 ─┤
 *
 * An `add-and-get` is an add, followed by a read of the sum. Each key is a separate counter. One that reads as `null`
 * does not exist yet, and counts as 0.
 */
export const counterBounds = defineChecker({
  guarantee: 'counter-bounds',
  title: 'Counter bounds',
  meaning: 'A counter reads as no less than was certainly added, and no more than may have been.',
  implies: ['counter-total'],
  operations: counterOperations,
  dataTypes: ['counter'],
  what: 'reads of a counter',
  find: ({ operations }, { maxAnomalies }) => readsOutOfBounds(operations, maxAnomalies),
  anomalies: {
    /** A counter's value was less than had definitely been added, or more than can have been. */
    'counter-out-of-bounds': {
      object: 'the counter',
      headline: (key) => `What was read of ${key} is out of bounds`,
      explain(explainer) {
        const read = explainer.operations.at(-1);
        const [value, least, most] = ['value', 'least', 'most'].map((name) => explainer.fact(name));
        if (!read || typeof value !== 'number' || typeof least !== 'number' || typeof most !== 'number') {
          return undefined;
        }
        const began = say`At ${explainer.at(read.invokedAt)} ${actorName(read)} began to read ${explainer.key} and got ${explainer.pair(value, read)}. `;
        const changes = explainer.operations.slice(0, -1);
        const proof = changes.length > 0 ? say`${acknowledgedBefore(explainer, changes)} ` : [];
        return {
          sentence:
            value < least
              ? say`${began}${proof}Whatever else was under way, it was at least ${explainer.value(least)}: ${strong('something that was acknowledged is missing.')}`
              : say`${began}${proof}All that anybody had begun to add by ${explainer.at(read.completedAt)} makes at most ${explainer.value(most)}: ${strong('something was counted that nobody added, or counted twice.')}`,
        };
      },
    },
  },
});

/**
 * Returns the reads of counters that are out of bounds.
 * @param limit maximum number of anomalies returned; all are counted
 * @throws HistoryError when an amount or an answer is not a whole number
 */
export function readsOutOfBounds(operations: readonly Operation[], limit: number): Findings {
  const counters = new Map<string | undefined, Counter>();
  const counterOf = ({ key }: Operation): Counter => {
    const counter = counters.get(key) ?? new Counter();
    counters.set(key, counter);
    return counter;
  };
  inEventOrder(operations, {
    began: (operation) => operation.type !== 'fail' && counterOf(operation).began(operation),
    ended: (operation) => operation.type === 'ok' && counterOf(operation).ended(operation),
  });
  const all = [...counters.values()];
  return {
    anomalies: all.flatMap((counter) => counter.anomalies(limit)),
    count: all.reduce((sum, { outside }) => sum + outside.length, 0),
    checked: all.reduce((sum, { reads }) => sum + reads, 0),
  };
}

/** The sums of the amounts of some operations, separate for those above and below 0. */
class Sums {
  up: Integer = 0;
  down: Integer = 0;

  add(amount: Integer): void {
    if (amount > 0) this.up = addExact(this.up, amount);
    else this.down = addExact(this.down, amount);
  }
}

/** A read that is out of bounds. For an `add-and-get`, the value is that before its own amount. */
interface Outside {
  readonly read: Operation;
  readonly value: Integer;
  readonly least: Integer;
  readonly most: Integer;
  /** Sum of all changes that may be included and whose sign could explain the read's value. */
  readonly allowance: Integer;
}

interface Change {
  readonly operation: Operation;
  readonly amount: Integer;
}

class Counter {
  reads = 0;
  readonly outside: Outside[] = [];
  readonly #begun = new Sums();
  readonly #done = new Sums();
  readonly #changes: Change[] = [];
  /** For each read that is under way, the sums that were certainly included when it began. */
  readonly #before = new Map<Operation, { readonly up: Integer; readonly down: Integer }>();

  began(operation: Operation): void {
    if (changing.includes(operation.f)) {
      const amount = amountOf(operation);
      this.#begun.add(amount);
      if (operation.type === 'ok') this.#changes.push({ operation, amount });
    }
    if (operation.type !== 'ok' || !readsIt(operation)) return;
    this.#before.set(operation, { up: this.#done.up, down: this.#done.down });
  }

  ended(operation: Operation): void {
    const own = changing.includes(operation.f) ? amountOf(operation) : 0;
    const before = this.#before.get(operation);
    if (before) {
      this.#before.delete(operation);
      this.#check(operation, own, before);
    }
    if (own !== 0) this.#done.add(own);
  }

  #check(read: Operation, own: Integer, before: { readonly up: Integer; readonly down: Integer }): void {
    this.reads++;
    const value = addExact(answerOf(read), -own);
    const up = own > 0 ? addExact(this.#begun.up, -own) : this.#begun.up;
    const down = own < 0 ? addExact(this.#begun.down, -own) : this.#begun.down;
    const [least, most] = [addExact(before.up, down), addExact(before.down, up)];
    if (value < least) this.outside.push({ read, value, least, most, allowance: down });
    if (value > most) this.outside.push({ read, value, least, most, allowance: up });
  }

  /** @param limit maximum number of anomalies returned */
  anomalies(limit: number): Anomaly[] {
    if (this.outside.length === 0) return [];
    const changes = [...this.#changes].sort(
      (a, b) => Math.abs(Number(b.amount)) - Math.abs(Number(a.amount)),
    );
    return this.outside.slice(0, limit).map((one) => outOfBounds(one, changes));
  }
}

/**
 * Returns the anomaly of a read that is out of bounds, with as few operations as possible: just enough of the changes
 * that must be included, so that all changes in the other direction cannot make up for them.
 * @param changes acknowledged changes, the largest first
 */
function outOfBounds({ read, value, least, most, allowance }: Outside, changes: readonly Change[]): Anomaly {
  const isLow = value < least;
  const needed: Operation[] = [];
  let sum = allowance;
  for (const { operation, amount } of changes) {
    if (isLow ? sum > value : sum < value) break;
    if (amount < 0 === isLow || operation.completedIndex >= read.index) continue;
    needed.push(operation);
    sum = addExact(sum, amount);
  }
  const witness = new Witness();
  for (const operation of needed.sort((a, b) => a.index - b.index)) {
    witness.add(operation).inRealTime(operation, read);
  }
  witness.add(read);
  const own = addExact(answerOf(read), -value);
  return witness.anomaly({
    kind: 'counter-out-of-bounds',
    guarantee: 'counter-bounds',
    ...(read.key !== undefined && { key: read.key }),
    facts: { value: addExact(value, own), least: addExact(least, own), most: addExact(most, own) },
  });
}

const readsIt = ({ f }: Operation): boolean => reading.includes(f) || answering.includes(f);

/**
 * Returns the amount of an operation.
 * @throws HistoryError when it is not a whole number
 */
function amountOf(operation: Operation): Integer {
  const { f, input } = operation;
  const amount = wholeNumber(input === null ? 1 : input, 'the amount', operation, positionOf(operation));
  return subtracting.includes(f) ? -amount : amount;
}

function answerOf(operation: Operation): Integer {
  return wholeNumber(operation.output ?? 0, 'the answer', operation, completionPositionOf(operation));
}

function wholeNumber(value: unknown, what: string, { f }: Operation, place: SourcePosition): Integer {
  if (isInteger(value)) return value;
  throw new HistoryError(
    place,
    `expected ${what} of this ${f} to be a whole number, but it is ${formatJson(value)}. Count fractions in their smallest unit, such as cents.`,
  );
}

const MAX_NAMED = 4;

function acknowledgedBefore(explainer: Explainer, changes: readonly Operation[]): Sentence {
  if (changes.length > MAX_NAMED) {
    return say`Before that, ${changes.length} changes had been acknowledged that it must contain, among them ${enumerate(changes.slice(0, 2).map((change) => explainer.what(change)))}.`;
  }
  const names = changes.map((change) => explainer.whose(change));
  return say`Before that, ${enumerate(names)} had been acknowledged.`;
}
