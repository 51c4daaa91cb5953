import { IntList, zeros } from '../../../base/int-list.js';
import { stepsOf, type Transactions } from '../model/transactions.js';
import type { Rules } from './polygraph.js';
import { readsFrom, type Versions, versionsIn } from './reads-from.js';

const PENDING = 0;
const RUNNING = 1;
const COMMITTED = 2;

/** What a wait depends on. */
export interface Conflict {
  /** The scheduling decisions that cause it. */
  readonly decisions: readonly Decision[];
  /** Transactions that wait only because the search prefers real-time order. */
  readonly inRealTime: readonly number[];
  /** The other transactions involved. */
  readonly because: readonly number[];
}

/** The reason why a transaction cannot commit yet. */
export interface Blocker extends Conflict {
  /** The transaction that must commit first. */
  readonly first: number;
}

/** The causes of a wait that occurs in every schedule: none. */
export const unconditional = { decisions: [], inRealTime: [], because: [] } as const;

/** Returns what blocks a transaction from starting. */
type StartCheck = (transaction: number) => Blocker | undefined;

/** A scheduling decision: one transaction was committed before another, but could have been committed after it. */
export interface Decision {
  readonly earlier: number;
  readonly later: number;
  /** The version that `earlier` wrote and `later` would overwrite, or -1 if they conflict for another reason. */
  readonly version: number;
}

/**
 * A register store that re-executes the transactions of a history so that each read returns what it returned
 * originally. It supports undo for backtracking. With snapshots, a transaction starts as late as possible: just
 * before a version that it read is overwritten, or else when it commits.
 */
export class RegisterStore {
  readonly #transactions: Transactions;
  readonly #rules: Rules;
  readonly #versions: Versions;
  readonly #isLast: Uint8Array;
  readonly #state: Uint8Array;
  /** The current version of each register. */
  readonly #current: Int32Array;
  /** For each write, the version it overwrote. */
  readonly #replaced: Int32Array;
  /** For each version, the number of transactions that have yet to read it. */
  readonly #waiting: Int32Array;
  /** For each version, a position in `readers` before which all readers have started. */
  readonly #next: Int32Array;
  /** For each register, the running transaction that holds its write lock, or -1. Used only if writers are isolated. */
  readonly #lockHolder: Int32Array;
  /** For each transaction that was forced to start: the transaction that forced it, and the version at stake. */
  readonly #forcedBy: Int32Array;
  readonly #forcedVersion: Int32Array;
  /** For each transaction, the length of the schedule before its commit and the starts that the commit forced. */
  readonly #committedAt: Int32Array;
  /** The events so far: a commit is the transaction's number, and a start is its bitwise complement. */
  readonly #schedule = new IntList();

  constructor(transactions: Transactions, rules: Rules) {
    const { names, operations, values } = transactions;
    const { isCommitted, isLast } = readsFrom(transactions);
    this.#transactions = transactions;
    this.#rules = rules;
    this.#versions = versionsIn(transactions, rules.missing === 'updates');
    this.#isLast = isLast;
    this.#state = isCommitted.map((flag) => (flag === 1 ? PENDING : COMMITTED));
    this.#current = Int32Array.from(names, (_, register) => values.length + register);
    this.#replaced = zeros(values.length);
    const { first } = this.#versions;
    this.#waiting = first.slice(1).map((end, version) => end - (first[version] as number));
    this.#next = first.slice();
    this.#lockHolder = zeros(names.length).fill(-1);
    this.#forcedBy = zeros(operations.length);
    this.#forcedVersion = zeros(operations.length);
    this.#committedAt = zeros(operations.length);
  }

  hasCommitted(transaction: number): boolean {
    return this.#state[transaction] === COMMITTED;
  }

  /** Returns the length of the schedule before a transaction committed. */
  positionOf(transaction: number): number {
    return this.#committedAt[transaction] as number;
  }

  /** Returns whether a decision is still in effect. */
  isInEffect({ earlier, later }: Decision): boolean {
    if (!this.hasCommitted(earlier)) return false;
    return !this.hasCommitted(later) || this.positionOf(earlier) < this.positionOf(later);
  }

  /**
   * Returns what blocks a transaction from committing now. If nothing does, starts the transactions that must start
   * before the commit.
   * @param checkStart returns additional blockers for starting a transaction
   */
  blockerOf(transaction: number, checkStart: StartCheck): Blocker | undefined {
    const { firstStep, object } = this.#transactions;
    const events = this.#schedule.length;
    this.#committedAt[transaction] = events;
    let blocker =
      this.#state[transaction] === PENDING ? this.#blockerOfStart(transaction, checkStart) : undefined;
    const end = firstStep[transaction + 1] as number;
    for (let step = firstStep[transaction] as number; !blocker && step < end; step++) {
      if (this.#isLast[step] === 0) continue;
      const version = this.#current[object[step] as number] as number;
      if (this.#waiting[version] !== 0) blocker = this.#blockerOfOverwrite(version, transaction, checkStart);
    }
    if (!blocker && this.#state[transaction] === PENDING) blocker = this.#lockBlocker(transaction);
    if (blocker) this.undo(events);
    return blocker;
  }

  /** Commits an unblocked transaction. */
  end(transaction: number): void {
    const { firstStep, object } = this.#transactions;
    if (this.#state[transaction] === PENDING) this.#begin(transaction);
    for (let step = firstStep[transaction] as number; step < (firstStep[transaction + 1] as number); step++) {
      if (this.#isLast[step] === 0) continue;
      const register = object[step] as number;
      this.#replaced[step] = this.#current[register] as number;
      this.#current[register] = step;
      this.#lockHolder[register] = -1;
    }
    this.#state[transaction] = COMMITTED;
    this.#schedule.push(transaction);
  }

  /** Rolls the schedule back to a given length, and calls `reopened` for each transaction affected. */
  undo(event: number, reopened?: (transaction: number) => void): void {
    const { firstStep, object } = this.#transactions;
    while (this.#schedule.length > event) {
      const last = this.#schedule.at(--this.#schedule.length);
      const transaction = last < 0 ? ~last : last;
      const { isolatesWriters } = this.#rules;
      this.#state[transaction] = last < 0 ? PENDING : RUNNING;
      reopened?.(transaction);
      const end = firstStep[transaction + 1] as number;
      for (let step = firstStep[transaction] as number; step < end; step++) {
        const register = object[step] as number;
        const version = this.#versions.pinned[step] as number;
        if (last < 0 && version >= 0) {
          (this.#waiting[version] as number)++;
          this.#next[version] = this.#versions.first[version] as number;
        }
        if (this.#isLast[step] === 0) continue;
        if (isolatesWriters) this.#lockHolder[register] = last < 0 ? -1 : transaction;
        if (last >= 0) this.#current[register] = this.#replaced[step] as number;
      }
    }
  }

  #begin(transaction: number): void {
    const { firstStep, object } = this.#transactions;
    for (let step = firstStep[transaction] as number; step < (firstStep[transaction + 1] as number); step++) {
      const version = this.#versions.pinned[step] as number;
      if (version >= 0) (this.#waiting[version] as number)--;
      if (this.#rules.isolatesWriters && this.#isLast[step] === 1)
        this.#lockHolder[object[step] as number] = transaction;
    }
    this.#state[transaction] = RUNNING;
    this.#schedule.push(~transaction);
  }

  #blockerOfStart(transaction: number, checkStart: StartCheck): Blocker | undefined {
    const blocker = checkStart(transaction);
    if (blocker) return blocker;
    const { txnOf, firstStep } = this.#transactions;
    for (let step = firstStep[transaction] as number; step < (firstStep[transaction + 1] as number); step++) {
      const version = this.#versions.read[step] as number;
      if (version < 0 || version >= txnOf.length) continue;
      const writer = txnOf[version] as number;
      if (this.#state[writer] !== COMMITTED) return { ...unconditional, first: writer };
    }
    return this.#lockBlocker(transaction);
  }

  /** Returns what blocks a transaction from overwriting a version: a reader that cannot start yet. */
  #blockerOfOverwrite(version: number, transaction: number, checkStart: StartCheck): Blocker | undefined {
    const { first, readers } = this.#versions;
    const end = first[version + 1] as number;
    let index = this.#next[version] as number;
    while (index < end && this.#state[readers[index] as number] !== PENDING) index++;
    this.#next[version] = index;
    for (; index < end; index++) {
      const reader = readers[index] as number;
      if (reader === transaction || this.#state[reader] !== PENDING) continue;
      const blocker = this.#rules.hasSnapshots
        ? this.#blockerOfStart(reader, checkStart)
        : { ...unconditional, first: reader };
      if (!blocker) {
        this.#begin(reader);
        this.#forcedBy[reader] = transaction;
        this.#forcedVersion[reader] = version;
        continue;
      }
      const writer = this.#transactions.txnOf[version] ?? reader;
      return {
        ...blocker,
        decisions: [...this.#decisionOf(version, transaction), ...blocker.decisions],
        because: [reader, writer, ...blocker.because],
      };
    }
    return undefined;
  }

  /** Returns the decision to order a transaction after a version's writer, unless its own read forces that order. */
  #decisionOf(version: number, transaction: number): readonly Decision[] {
    const writer = this.#transactions.txnOf[version];
    const isForced = stepsOf(this.#transactions, transaction).some(
      (step) => this.#versions.pinned[step] === version,
    );
    if (writer === undefined || isForced) return [];
    return [{ earlier: writer, later: transaction, version }];
  }

  /** Returns a blocker if a running transaction holds the lock on a register that this one writes. */
  #lockBlocker(transaction: number): Blocker | undefined {
    if (!this.#rules.isolatesWriters) return undefined;
    const { firstStep, object } = this.#transactions;
    for (let step = firstStep[transaction] as number; step < (firstStep[transaction + 1] as number); step++) {
      const holder = this.#isLast[step] === 1 ? (this.#lockHolder[object[step] as number] as number) : -1;
      if (holder < 0 || holder === transaction) continue;
      const rival = this.#forcedBy[holder] as number;
      const version = this.#forcedVersion[holder] as number;
      const decisions = [...this.#decisionOf(version, rival)];
      if (rival !== transaction) decisions.push({ earlier: rival, later: transaction, version: -1 });
      const because = [rival, this.#transactions.txnOf[version] ?? rival];
      return { first: holder, decisions, inRealTime: [], because };
    }
    return undefined;
  }
}
