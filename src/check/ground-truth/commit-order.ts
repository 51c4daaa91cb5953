// Cross-checks isolation verdicts against the commit order that a simulated store recorded. Given that order, an
// isolation level can be verified directly from its definition, without any search.

import type { CheckResult, Guarantee } from '../../api/checker.js';
import type { Value } from '../../history/event.js';
import type { GroundTruthEvent } from '../../history/ground-truth.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { isReadStep, keyOfStep, type Step, stepsOf } from '../../history/steps.js';
import { contradiction } from './cross-check.js';

/** The value of a key as of a commit. */
interface Version {
  readonly commit: number;
  readonly value: Value;
  /** The value as JSON, for comparison. */
  readonly text: string;
}

/** A transaction that took effect, or may have. */
interface Transaction {
  readonly operation: Operation;
  readonly steps: readonly Step[];
  /** Its commit number; undefined if it changed nothing. */
  readonly commit: number | undefined;
}

/** A missing key reads as null or as an empty list. */
const textOf = (value: Value | undefined): string => formatJson(value ?? []);

const NEVER_WRITTEN: readonly Version[] = [{ commit: 0, value: null, text: textOf(null) }];

/**
 * Checks that no isolation level that the commit order proves was reported as violated.
 * @throws ContradictionError if one was
 */
export function crossCheckTransactions(
  history: History,
  results: readonly Pick<CheckResult, 'guarantee' | 'holds'>[],
  groundTruth: readonly GroundTruthEvent[],
  weakerThan: (guarantee: Guarantee) => ReadonlySet<Guarantee>,
): void {
  const violated = new Set(results.flatMap(({ guarantee, holds }) => (holds === false ? [guarantee] : [])));
  const isViolated = (level: Guarantee): boolean =>
    violated.has(level) || [...weakerThan(level)].some((weaker) => violated.has(weaker));
  if (!history.operations.some(({ f }) => f === 'txn') || !isViolated('strict-serializability')) return;
  const proof = new CommitOrder(history, groundTruth).proven().find(isViolated);
  if (proof === undefined) return;
  contradiction(
    `${[...violated].join(', ')} are reported as violated, but the store's commit order proves ${proof}`,
  );
}

/**
 * The order in which a simulated store committed its transactions. The first component of each recorded version is
 * the commit number. If this order explains everything that clients observed, it proves which isolation levels they
 * had.
 */
export class CommitOrder {
  readonly #versions = new Map<string, Version[]>();
  readonly #last: number;
  readonly #transactions: readonly Transaction[];
  /** True if each value results from the previous one by the steps of a single transaction that did not fail. */
  readonly #explainsValues: boolean;

  constructor({ operations }: History, groundTruth: readonly GroundTruthEvent[]) {
    const all = groundTruth.map(({ key, version, holds }) => ({
      key,
      commit: Number(version[0]),
      value: holds,
    }));
    for (const { key, commit, value } of all.sort((a, b) => a.commit - b.commit)) {
      const versions = this.#versions.get(key) ?? [...NEVER_WRITTEN];
      this.#versions.set(key, versions);
      if (versions.at(-1)?.commit !== commit) versions.push({ commit, value, text: textOf(value) });
    }
    this.#last = all.at(-1)?.commit ?? 0;
    this.#transactions = operations
      .filter(({ f, type }) => f === 'txn' && type !== 'fail')
      .map((operation) => {
        const steps = stepsOf(operation.type === 'ok' ? operation.output : operation.input);
        return { operation, steps, commit: this.#commitOf(steps) };
      });
    this.#explainsValues = this.#areExplained();
  }

  /** Returns the isolation levels that the commit order proves. Weaker levels may be omitted. */
  proven(): readonly Guarantee[] {
    if (!this.#explainsValues) return [];
    const candidates = new Map(
      this.#transactions.map((transaction) => [transaction, this.#snapshotsOf(transaction)]),
    );
    const everywhere = (holds: (txn: Transaction, candidates: readonly number[]) => boolean): boolean =>
      [...candidates].every(([txn, snapshots]) => holds(txn, snapshots));
    const proven: Guarantee[] = [];
    if (everywhere((txn, snapshots) => this.#readsSnapshot(txn, snapshots)))
      proven.push('snapshot-isolation');
    if (
      everywhere(({ commit }, snapshots) =>
        commit === undefined ? snapshots.length > 0 : snapshots.includes(commit - 1),
      )
    ) {
      proven.push('serializability');
      if (respectsRealTime(candidates)) proven.push('strict-serializability');
    }
    return proven;
  }

  /**
   * Returns whether a transaction read from a single snapshot, after which no other transaction changed the keys that
   * it writes.
   */
  #readsSnapshot({ steps, commit = Infinity }: Transaction, candidates: readonly number[]): boolean {
    // Inserts and deletes of different rows do not conflict, even if they match the same predicate.
    const written = steps.filter(([name]) => name === 'append' || name === 'w' || name === 'write');
    const lastBefore = (key: string): number =>
      this.#versions.get(key)?.findLast((version) => version.commit < commit)?.commit ?? 0;
    const earliest = Math.max(0, ...written.map((step) => lastBefore(keyOfStep(step))));
    return candidates.some((moment) => moment >= earliest && moment < commit);
  }

  /** Returns the first commit that reflects one of a transaction's writes. */
  #commitOf(steps: readonly Step[]): number | undefined {
    for (const step of steps) {
      if (isReadStep(step)) continue;
      const [name, , changed = null] = step;
      const versions = this.#versions.get(keyOfStep(step)) ?? [];
      const shows = ({ value }: Version): boolean =>
        Array.isArray(value) ? value.includes(changed) : value === changed;
      const gone = versions.findLastIndex(shows) + 1;
      const seen = name === 'remove' ? (gone > 0 ? versions[gone] : undefined) : versions.find(shows);
      if (seen) return seen.commit;
    }
    return undefined;
  }

  #areExplained(): boolean {
    const byCommit = new Map<number, Transaction>();
    for (const transaction of this.#transactions) {
      const { commit, steps, operation } = transaction;
      if (commit === undefined) {
        if (operation.type === 'ok' && !steps.every(isReadStep)) return false;
      } else if (byCommit.has(commit)) return false;
      else byCommit.set(commit, transaction);
    }
    const isExplained = (key: string, versions: readonly Version[]): boolean =>
      versions.every(({ commit, text }, index) => {
        if (index === 0) return true;
        const own = changesOf(byCommit.get(commit)?.steps ?? [], key);
        const before = versions[index - 1]?.value ?? null;
        return own.length > 0 && textOf(own.reduce(applyStep, before)) === text;
      });
    const isAtomic = ({ commit, steps }: Transaction): boolean =>
      commit === undefined ||
      steps.every(
        (step) =>
          isReadStep(step) ||
          this.#versions.get(keyOfStep(step))?.some((version) => version.commit === commit),
      );
    return (
      [...this.#versions].every(([key, versions]) => isExplained(key, versions)) &&
      this.#transactions.every(isAtomic)
    );
  }

  /** Returns the commits whose resulting state explains all reads of a transaction. */
  #snapshotsOf({ operation, steps }: Transaction): readonly number[] {
    let candidates = Array.from({ length: this.#last + 1 }, (_, index) => index);
    if (operation.type !== 'ok') return candidates;
    for (const [number, step] of steps.entries()) {
      // A deletion proves that the row existed.
      const isDeletion = step[0] === 'remove';
      if (!isReadStep(step) && !isDeletion) continue;
      const key = keyOfStep(step);
      const own = changesOf(steps.slice(0, number + 1), key);
      const read = textOf(step[2]);
      const versions = this.#versions.get(key) ?? NEVER_WRITTEN;
      const fitting = versions.flatMap(({ commit, value, text }, index) => {
        const seen = own.reduce(applyStep, value);
        const fits = isDeletion ? seen !== IMPOSSIBLE : (own.length === 0 ? text : textOf(seen)) === read;
        return fits ? [{ from: commit, to: versions[index + 1]?.commit ?? Infinity }] : [];
      });
      candidates = candidates.filter((commit) =>
        fitting.some(({ from, to }) => from <= commit && commit < to),
      );
    }
    return candidates;
  }
}

/** Returns whether the transactions can be ordered consistently with both the commit order and real time. */
function respectsRealTime(all: ReadonlyMap<Transaction, readonly number[]>): boolean {
  const placed: { readonly position: number; readonly completedIndex: number }[] = [];
  for (const [{ operation, commit }, candidates] of all) {
    // Events are compared by index, not time: a client may invoke an operation at the instant that its last one completes.
    const { type, index, completedIndex } = operation;
    const bound = placed.reduce(
      (max, earlier) => (earlier.completedIndex < index ? Math.max(max, earlier.position) : max),
      0,
    );
    // A read-only transaction goes between two commits, as early as possible.
    const moment = candidates.find((moment) => moment >= Math.floor(bound));
    if (commit === undefined ? moment === undefined : bound >= commit) return false;
    if (type === 'ok') placed.push({ position: commit ?? (moment as number) + 0.5, completedIndex });
  }
  return true;
}

const changesOf = (steps: readonly Step[], key: string): readonly Step[] =>
  steps.filter((step) => !isReadStep(step) && keyOfStep(step) === key);

/** A sentinel for the result of deleting a row that does not exist. */
const IMPOSSIBLE = 'a row was removed that was not there';

/** Applies a write step to the value of a key. */
function applyStep(value: Value, [name, , changed = null]: Step): Value {
  if (value === IMPOSSIBLE) return value;
  if (name === 'w' || name === 'write') return changed;
  const held = Array.isArray(value) ? (value as readonly Value[]) : [];
  if (name === 'append') return [...held, changed];
  const others = held.filter((row) => row !== changed);
  if (name === 'remove') return others.length < held.length ? others : IMPOSSIBLE;
  return [...others, changed].sort((a, b) => Number(a) - Number(b));
}
