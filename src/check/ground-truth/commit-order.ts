import { type CheckResult, ContradictionError, type Guarantee } from '../../api/checker.js';
import type { Value } from '../../history/event.js';
import type { GroundTruthEvent } from '../../history/ground-truth.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { isReadStep, keyOfStep, type Step, stepsOf } from '../../history/steps.js';

/** The value of a key from a commit on. */
interface Version {
  readonly at: number;
  readonly value: Value;
  /** The value as text, to compare it. */
  readonly text: string;
}

/** A transaction that took effect, or may have. */
interface Transaction {
  readonly operation: Operation;
  readonly steps: readonly Step[];
  /** Number of its commit; undefined if it has changed nothing. */
  readonly at: number | undefined;
}

/** A key without a value is shown as null, or as an empty list. */
const textOf = (value: Value | undefined): string => formatJson(value ?? []);

const NEVER_WRITTEN: readonly Version[] = [{ at: 0, value: null, text: textOf(null) }];

/**
 * Checks the levels of isolation of a simulated history against the true order of commits: what that order proves must not be
 * called violated.
 * @throws ContradictionError that names the level
 */
export function requireCommitOrder(
  history: History,
  results: readonly Pick<CheckResult, 'guarantee' | 'holds'>[],
  groundTruth: readonly GroundTruthEvent[],
  weakerThan: (guarantee: Guarantee) => ReadonlySet<Guarantee>,
): void {
  const accused = new Set(results.flatMap(({ guarantee, holds }) => (holds === false ? [guarantee] : [])));
  const isAccused = (level: Guarantee): boolean =>
    accused.has(level) || [...weakerThan(level)].some((weaker) => accused.has(weaker));
  if (!history.operations.some(({ f }) => f === 'txn') || !isAccused('strict-serializability')) return;
  const proof = new CommitOrder(history, groundTruth).proven().find(isAccused);
  if (proof === undefined) return;
  throw new ContradictionError(
    `The verdict contradicts what the simulation knows: ${[...accused].join(', ')} are said to be violated, but the store's own order of commits proves ${proof}. This is a mistake in splitbrain; please report it together with the run.`,
  );
}

/**
 * The order in which a simulated store has committed its transactions, as its nodes revealed it: the first part of each version is
 * the number of the commit. If all that clients have seen follows from this order, it proves what isolation they had.
 */
export class CommitOrder {
  readonly #versions = new Map<string, Version[]>();
  readonly #last: number;
  readonly #transactions: readonly Transaction[];
  /** True if each value follows from the one before by the steps of one transaction, which did not fail. */
  readonly #explainsValues: boolean;

  constructor({ operations }: History, revealed: readonly GroundTruthEvent[]) {
    const all = revealed.map(({ key, version, holds }) => ({ key, at: Number(version[0]), value: holds }));
    for (const { key, at, value } of all.sort((a, b) => a.at - b.at)) {
      const versions = this.#versions.get(key) ?? [...NEVER_WRITTEN];
      this.#versions.set(key, versions);
      if (versions.at(-1)?.at !== at) versions.push({ at, value, text: textOf(value) });
    }
    this.#last = all.at(-1)?.at ?? 0;
    this.#transactions = operations
      .filter(({ f, type }) => f === 'txn' && type !== 'fail')
      .map((operation) => {
        const steps = stepsOf(operation.type === 'ok' ? operation.output : operation.input);
        return { operation, steps, at: this.#commitOf(steps) };
      });
    this.#explainsValues = this.#areExplained();
  }

  /** Returns the levels of isolation that the order proves, without those that follow from them. */
  proven(): readonly Guarantee[] {
    if (!this.#explainsValues) return [];
    const moments = new Map(
      this.#transactions.map((transaction) => [transaction, this.#momentsOf(transaction)]),
    );
    const everywhere = (holds: (one: Transaction, moments: readonly number[]) => boolean): boolean =>
      [...moments].every(([one, its]) => holds(one, its));
    const proven: Guarantee[] = [];
    if (everywhere((one, its) => this.#readsSnapshot(one, its))) proven.push('snapshot-isolation');
    if (everywhere(({ at }, its) => (at === undefined ? its.length > 0 : its.includes(at - 1)))) {
      proven.push('serializability');
      if (followsTime(moments)) proven.push('strict-serializability');
    }
    return proven;
  }

  /** Returns whether a transaction has read the data of one moment, and no other one has changed since then what it writes. */
  #readsSnapshot({ steps, at = Infinity }: Transaction, moments: readonly number[]): boolean {
    // Rows that are inserted or deleted do not conflict with others of their condition.
    const written = steps.filter(([name]) => name === 'append' || name === 'w' || name === 'write');
    const lastBefore = (key: string): number =>
      this.#versions.get(key)?.findLast((version) => version.at < at)?.at ?? 0;
    const earliest = Math.max(0, ...written.map((step) => lastBefore(keyOfStep(step))));
    return moments.some((moment) => moment >= earliest && moment < at);
  }

  /** Returns the number of the first commit that shows a change of a transaction. */
  #commitOf(steps: readonly Step[]): number | undefined {
    for (const step of steps) {
      if (isReadStep(step)) continue;
      const [name, , changed = null] = step;
      const versions = this.#versions.get(keyOfStep(step)) ?? [];
      const shows = ({ value }: Version): boolean =>
        Array.isArray(value) ? value.includes(changed) : value === changed;
      const gone = versions.findLastIndex(shows) + 1;
      const seen = name === 'remove' ? (gone > 0 ? versions[gone] : undefined) : versions.find(shows);
      if (seen) return seen.at;
    }
    return undefined;
  }

  #areExplained(): boolean {
    const byCommit = new Map<number, Transaction>();
    for (const transaction of this.#transactions) {
      const changes = transaction.steps.some((step) => !isReadStep(step));
      if (
        transaction.at === undefined
          ? changes && transaction.operation.type === 'ok'
          : byCommit.has(transaction.at)
      )
        return false;
      if (transaction.at !== undefined) byCommit.set(transaction.at, transaction);
    }
    const isExplained = (key: string, versions: readonly Version[]): boolean =>
      versions.every(({ at, text }, place) => {
        if (place === 0) return true;
        const own = changesOf(byCommit.get(at)?.steps ?? [], key);
        const before = versions[place - 1]?.value ?? null;
        return own.length > 0 && textOf(own.reduce(after, before)) === text;
      });
    const isWhole = ({ at, steps }: Transaction): boolean =>
      at === undefined ||
      steps.every(
        (step) =>
          isReadStep(step) || this.#versions.get(keyOfStep(step))?.some((version) => version.at === at),
      );
    return (
      [...this.#versions].every(([key, versions]) => isExplained(key, versions)) &&
      this.#transactions.every(isWhole)
    );
  }

  /** Returns the numbers of all commits after which a transaction would have seen what it has seen. */
  #momentsOf({ operation, steps }: Transaction): readonly number[] {
    let moments = Array.from({ length: this.#last + 1 }, (_, index) => index);
    if (operation.type !== 'ok') return moments;
    for (const [number, step] of steps.entries()) {
      // A deletion shows that the row was there.
      const isDeletion = step[0] === 'remove';
      if (!isReadStep(step) && !isDeletion) continue;
      const key = keyOfStep(step);
      const own = changesOf(steps.slice(0, number + 1), key);
      const read = textOf(step[2]);
      const versions = this.#versions.get(key) ?? NEVER_WRITTEN;
      const fitting = versions.flatMap(({ at, value, text }, place) => {
        const seen = own.reduce(after, value);
        const fits = isDeletion ? seen !== IMPOSSIBLE : (own.length === 0 ? text : textOf(seen)) === read;
        return fits ? [{ from: at, to: versions[place + 1]?.at ?? Infinity }] : [];
      });
      moments = moments.filter((at) => fitting.some(({ from, to }) => from <= at && at < to));
    }
    return moments;
  }
}

/** Returns whether the transactions can be placed so that those which began after others had ended also come after them. */
function followsTime(all: ReadonlyMap<Transaction, readonly number[]>): boolean {
  const placed: { readonly place: number; readonly completedIndex: number }[] = [];
  for (const [{ operation, at }, moments] of all) {
    // Events are compared by index, not time: a client may invoke an operation at the instant that its last one completes.
    const { type, index, completedIndex } = operation;
    const bound = placed.reduce(
      (most, one) => (one.completedIndex < index ? Math.max(most, one.place) : most),
      0,
    );
    // Those that only read come between two commits, as early as they can.
    const moment = moments.find((moment) => moment >= Math.floor(bound));
    if (at === undefined ? moment === undefined : bound >= at) return false;
    if (type === 'ok') placed.push({ place: at ?? (moment as number) + 0.5, completedIndex });
  }
  return true;
}

const changesOf = (steps: readonly Step[], key: string): readonly Step[] =>
  steps.filter((step) => !isReadStep(step) && keyOfStep(step) === key);

/** The value of a key after a step that could not have been done. */
const IMPOSSIBLE = 'a row was removed that was not there';

/** Returns the value of a key after a step. */
function after(value: Value, [name, , changed = null]: Step): Value {
  if (value === IMPOSSIBLE) return value;
  if (name === 'w' || name === 'write') return changed;
  const held = Array.isArray(value) ? (value as readonly Value[]) : [];
  if (name === 'append') return [...held, changed];
  const others = held.filter((one) => one !== changed);
  if (name === 'remove') return others.length < held.length ? others : IMPOSSIBLE;
  return [...others, changed].sort((a, b) => Number(a) - Number(b));
}
