import { IntList, zeros } from '../../../base/int-list.js';
import type { Transactions } from '../transactions.js';
import { readsFrom } from './reads-from.js';
import type { Rules } from './rules.js';
import { type Versions, versionsIn } from './versions.js';

const OPEN = 0;
const BEGUN = 1;
const ENDED = 2;

/** The reason why a transaction cannot end yet. */
export interface Obstacle {
  /** Transaction that must end before. */
  readonly first: number;
  /** Choices without which it would be no obstacle. */
  readonly since: readonly Choice[];
  /** Transactions that wait only because they follow real time. */
  readonly punctual: readonly number[];
  /** Further transactions that are involved. */
  readonly because: readonly number[];
}

/** An obstacle that there is in every schedule. */
export const certain = { since: [], punctual: [], because: [] } as const;

/** Returns the reason why a transaction cannot begin yet. */
export type Before = (transaction: number) => Obstacle | undefined;

/** One transaction came before another one in the schedule, and might have come after it. */
export interface Choice {
  readonly earlier: number;
  readonly later: number;
  /** Version that the earlier one wrote and the later one would replace, or -1 if that is not the reason. */
  readonly version: number;
}

/**
 * A store of registers that runs the transactions of a history again, one after the other, so that each reads what it has read. Where a
 * level of isolation has snapshots, a transaction begins as late as possible: when somebody overwrites what it has read, or else when
 * it ends.
 */
export class RegisterStore {
  readonly #transactions: Transactions;
  readonly #rules: Rules;
  readonly #versions: Versions;
  readonly #isLast: Uint8Array;
  readonly #state: Uint8Array;
  /** Version of each register. */
  readonly #current: Int32Array;
  /** For each write the version that it replaced. */
  readonly #replaced: Int32Array;
  /** For each version the number of transactions that must still read it. */
  readonly #waiting: Int32Array;
  /** For each version a place in `readers` before which all have begun. */
  readonly #next: Int32Array;
  /** For each register the transaction that has begun and will write it, where there can be only one; otherwise -1. */
  readonly #holder: Int32Array;
  /** For each transaction that had to begin, because another one replaces a version that it has read, both of these. */
  readonly #rival: Int32Array;
  readonly #lost: Int32Array;
  /** For each transaction the number of events in the schedule before it ended, and before others began for that. */
  readonly #endedAt: Int32Array;
  /** Transactions that have ended, and the complements of those that have begun. */
  readonly #schedule = new IntList();

  constructor(transactions: Transactions, rules: Rules) {
    const { names, operations, values } = transactions;
    const { isCommitted, isLast } = readsFrom(transactions);
    this.#transactions = transactions;
    this.#rules = rules;
    this.#versions = versionsIn(transactions, rules.missing === 'updates');
    this.#isLast = isLast;
    this.#state = isCommitted.map((one) => (one === 1 ? OPEN : ENDED));
    this.#current = Int32Array.from(names, (_, register) => values.length + register);
    this.#replaced = zeros(values.length);
    const { first } = this.#versions;
    this.#waiting = first.slice(1).map((end, version) => end - (first[version] as number));
    this.#next = first.slice();
    this.#holder = zeros(names.length).fill(-1);
    this.#rival = zeros(operations.length);
    this.#lost = zeros(operations.length);
    this.#endedAt = zeros(operations.length);
  }

  hasEnded(transaction: number): boolean {
    return this.#state[transaction] === ENDED;
  }

  /** Returns the number of events in the schedule before a choice was made. */
  placeOf({ earlier }: Choice): number {
    return this.#endedAt[earlier] as number;
  }

  /** Returns whether the schedule still has two transactions in an order that was chosen. */
  stands({ earlier, later }: Choice): boolean {
    if (!this.hasEnded(earlier)) return false;
    return !this.hasEnded(later) || (this.#endedAt[earlier] as number) < (this.#endedAt[later] as number);
  }

  /**
   * Returns the reason why a transaction cannot end now. If there is none, the transactions that must begin before it ends do so.
   * @param before returns the reason why a transaction cannot begin although all that it has read is there
   */
  obstacleTo(transaction: number, before: Before): Obstacle | undefined {
    const { firstStep, object } = this.#transactions;
    const events = this.#schedule.length;
    this.#endedAt[transaction] = events;
    let obstacle = this.#state[transaction] === OPEN ? this.#obstacleToBegin(transaction, before) : undefined;
    const end = firstStep[transaction + 1] as number;
    for (let step = firstStep[transaction] as number; !obstacle && step < end; step++) {
      if (this.#isLast[step] === 0) continue;
      const version = this.#current[object[step] as number] as number;
      if (this.#waiting[version] !== 0) obstacle = this.#obstacleToReplace(version, transaction, before);
    }
    if (!obstacle && this.#state[transaction] === OPEN) obstacle = this.#holderBefore(transaction);
    if (obstacle) this.undo(events);
    return obstacle;
  }

  /** Ends a transaction to which there is no obstacle. */
  end(transaction: number): void {
    const { firstStep, object } = this.#transactions;
    if (this.#state[transaction] === OPEN) this.#begin(transaction);
    for (let step = firstStep[transaction] as number; step < (firstStep[transaction + 1] as number); step++) {
      if (this.#isLast[step] === 0) continue;
      const register = object[step] as number;
      this.#replaced[step] = this.#current[register] as number;
      this.#current[register] = step;
      this.#holder[register] = -1;
    }
    this.#state[transaction] = ENDED;
    this.#schedule.push(transaction);
  }

  /** Takes back all events from this one on, and calls back for each transaction that is open again. */
  undo(event: number, reopened?: (transaction: number) => void): void {
    const { firstStep, object } = this.#transactions;
    while (this.#schedule.length > event) {
      const last = this.#schedule.at(--this.#schedule.length);
      const transaction = last < 0 ? ~last : last;
      const { isolatesWriters } = this.#rules;
      this.#state[transaction] = last < 0 ? OPEN : BEGUN;
      reopened?.(transaction);
      for (
        let step = firstStep[transaction] as number;
        step < (firstStep[transaction + 1] as number);
        step++
      ) {
        const register = object[step] as number;
        const version = this.#versions.kept[step] as number;
        if (last < 0 && version >= 0) {
          (this.#waiting[version] as number)++;
          this.#next[version] = this.#versions.first[version] as number;
        }
        if (this.#isLast[step] === 0) continue;
        if (isolatesWriters) this.#holder[register] = last < 0 ? -1 : transaction;
        if (last >= 0) this.#current[register] = this.#replaced[step] as number;
      }
    }
  }

  #begin(transaction: number): void {
    const { firstStep, object } = this.#transactions;
    for (let step = firstStep[transaction] as number; step < (firstStep[transaction + 1] as number); step++) {
      const version = this.#versions.kept[step] as number;
      if (version >= 0) (this.#waiting[version] as number)--;
      if (this.#rules.isolatesWriters && this.#isLast[step] === 1)
        this.#holder[object[step] as number] = transaction;
    }
    this.#state[transaction] = BEGUN;
    this.#schedule.push(~transaction);
  }

  #obstacleToBegin(transaction: number, before: Before): Obstacle | undefined {
    const obstacle = before(transaction);
    if (obstacle) return obstacle;
    const { by, firstStep } = this.#transactions;
    for (let step = firstStep[transaction] as number; step < (firstStep[transaction + 1] as number); step++) {
      const version = this.#versions.read[step] as number;
      if (version < 0 || version >= by.length) continue;
      const writer = by[version] as number;
      if (this.#state[writer] !== ENDED) return { ...certain, first: writer };
    }
    return this.#holderBefore(transaction);
  }

  /** Returns the reason why a transaction cannot replace a version: somebody must still read it. */
  #obstacleToReplace(version: number, transaction: number, before: Before): Obstacle | undefined {
    const { first, readers } = this.#versions;
    const end = first[version + 1] as number;
    let index = this.#next[version] as number;
    while (index < end && this.#state[readers[index] as number] !== OPEN) index++;
    this.#next[version] = index;
    for (; index < end; index++) {
      const reader = readers[index] as number;
      if (reader === transaction || this.#state[reader] !== OPEN) continue;
      const obstacle = this.#rules.hasSnapshots
        ? this.#obstacleToBegin(reader, before)
        : { ...certain, first: reader };
      if (!obstacle) {
        this.#begin(reader);
        this.#rival[reader] = transaction;
        this.#lost[reader] = version;
        continue;
      }
      const writer = this.#transactions.by[version] ?? reader;
      return {
        ...obstacle,
        since: [...this.#choiceOf(version, transaction), ...obstacle.since],
        because: [reader, writer, ...obstacle.because],
      };
    }
    return undefined;
  }

  /** Returns the choice by which a transaction replaces a version instead of having come before it, if it was one. */
  #choiceOf(version: number, transaction: number): readonly Choice[] {
    const { by, firstStep } = this.#transactions;
    const writer = by[version];
    if (writer === undefined) return [];
    const { kept } = this.#versions;
    for (let step = firstStep[transaction] as number; step < (firstStep[transaction + 1] as number); step++) {
      if (kept[step] === version) return [];
    }
    return [{ earlier: writer, later: transaction, version }];
  }

  /** Returns a transaction that has begun and will write the same register, if that is forbidden. */
  #holderBefore(transaction: number): Obstacle | undefined {
    if (!this.#rules.isolatesWriters) return undefined;
    const { firstStep, object } = this.#transactions;
    for (let step = firstStep[transaction] as number; step < (firstStep[transaction + 1] as number); step++) {
      const holder = this.#isLast[step] === 1 ? (this.#holder[object[step] as number] as number) : -1;
      if (holder < 0 || holder === transaction) continue;
      const rival = this.#rival[holder] as number;
      const version = this.#lost[holder] as number;
      return {
        ...certain,
        first: holder,
        since: [
          ...this.#choiceOf(version, rival),
          ...(rival === transaction ? [] : [{ earlier: rival, later: transaction, version: -1 }]),
        ],
        because: [rival, this.#transactions.by[version] ?? rival],
      };
    }
    return undefined;
  }
}
