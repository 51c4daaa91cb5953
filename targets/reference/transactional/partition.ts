import type { Value } from 'splitbrain';
import { type Host, isReadStep, keyOfStep, type Step } from 'splitbrain/replica';
import type { TransactionalBug } from './bugs.js';
import { addTo, type Commit } from './commit.js';
import { type IsolationRules, isolationRules } from './isolation-rules.js';
import type { Journal, JournalRecord, Prepared } from './journal.js';
import { type LockMode, Locks } from './locks.js';
import type { ReplicaOptions } from './options.js';
import { rowOf } from './steps.js';
import { Table } from './table.js';
import type { Transaction } from './transaction.js';

/** Reply of a partition to a request of a transaction: an answer, or the reason why the transaction cannot go on. */
export type Answer = { readonly value: Value } | { readonly refused: string };

const RESTARTED = 'a leader of the data has restarted';

type Reply = (answer: Answer) => void;

/** A transaction, as far as it has come in one partition. */
interface Party {
  readonly transaction: Transaction;
  /** Answers to its steps so far, because a request may come twice. */
  readonly answers: Value[];
  readonly changes: Step[];
  readonly reads: Set<string>;
  /** True from the moment on from which only the coordinator can end it. */
  isPrepared: boolean;
  /** True once it would also be prepared after a crash. */
  isDurable: boolean;
  /** True while a step waits for others. */
  isWaiting: boolean;
}

/** A partition of the data at its leader: it carries out steps of transactions, and keeps them apart. */
export class Partition {
  readonly table = new Table();
  /** All commits that are durable. */
  readonly commits: Commit[] = [];
  readonly #host: Host;
  readonly #journal: Journal;
  readonly #rules: IsolationRules;
  readonly #bugs: ReadonlySet<TransactionalBug>;
  readonly #locks = new Locks();
  readonly #parties = new Map<string, Party>();
  /** Transactions that have ended, of which late requests may still come. */
  readonly #ended = new Set<string>();
  #position = 0;
  /** Steps that wait for other transactions. */
  #waiting: { readonly party: Party; readonly step: Step; readonly reply: Reply }[] = [];

  constructor(host: Host, options: ReplicaOptions, journal: Journal) {
    this.#host = host;
    this.#journal = journal;
    this.#rules = isolationRules(options);
    this.#bugs = new Set(options.bugs);
  }

  /** Repeats a record of an earlier life. */
  recover(record: JournalRecord): void {
    if ('prepared' in record) this.#recoverPrepared(record.prepared);
    else if ('aborted' in record) this.#end(record.aborted);
    else if ('committed' in record) {
      const commit = this.#end(record.committed, record.at);
      if (commit) this.commits.push(commit);
    }
  }

  /** Number of all commits, also of those that are not durable yet. */
  get position(): number {
    return this.#position;
  }

  /** Transactions that have not ended here. */
  get open(): readonly Transaction[] {
    return [...this.#parties.values()].map(({ transaction }) => transaction);
  }

  /**
   * Carries out a step as soon as other transactions let it.
   * @param number number of the steps that the transaction has had here before
   */
  step(transaction: Transaction, number: number, step: Step, reply: Reply): void {
    const { id } = transaction;
    let party = this.#parties.get(id);
    if (!party && this.#ended.has(id)) return;
    if (!party && number === 0) this.#parties.set(id, (party = newParty(transaction)));
    if (!party || party.answers.length < number) {
      reply({ refused: RESTARTED });
      return;
    }
    const known = party.answers[number];
    if (known !== undefined) reply({ value: known });
    if (known !== undefined || party.isWaiting) return;
    if (!this.#try(party, step, reply)) this.#waiting.push({ party, step, reply });
  }

  /** Carries out a step and answers, unless it has to wait. Returns whether it is over. */
  #try(party: Party, step: Step, reply: Reply): boolean {
    const answer = this.#attempt(party, step);
    party.isWaiting = answer === undefined;
    if (!answer) return false;
    if ('value' in answer) party.answers.push(answer.value);
    reply(answer);
    return true;
  }

  /**
   * Makes a transaction ready to commit, whatever happens to the node.
   * @param steps number of steps that it has had here
   */
  prepare({ id }: Transaction, steps: number, reply: Reply): void {
    const party = this.#parties.get(id);
    if (!party && this.#ended.has(id)) return;
    if (!party || (party.answers.length < steps && !party.isDurable)) {
      reply({ refused: RESTARTED });
      return;
    }
    if (party.isPrepared) {
      if (party.isDurable) reply({ value: null });
      return;
    }
    const conflict = this.#conflictOf(party);
    if (conflict !== undefined) {
      reply({ refused: conflict });
      return;
    }
    party.isPrepared = true;
    const { transaction, changes, reads } = party;
    this.#journal.write({ prepared: { transaction, changes, reads: [...reads] } }, () => {
      party.isDurable = true;
      if (this.#bugs.has('unlock-early')) this.#locks.release(id);
      reply({ value: null });
    });
  }

  /**
   * Ends a transaction.
   * @param at number of its commit; undefined if it is given up
   */
  end(id: string, at?: number): void {
    const party = this.#parties.get(id);
    if (!party) {
      this.#ended.add(id);
      return;
    }
    const [first] = party.changes;
    if (first && at === undefined && this.#bugs.has('partial-abort')) {
      party.changes.length = 1;
      this.#end(id, Math.max(party.transaction.snapshot, this.table.lastChangeOfRow(rowOf(first))));
    }
    const commit = this.#end(id, at);
    if (commit) this.#journal.write({ committed: id, at: commit.at }, () => this.commits.push(commit));
    else if (party.isPrepared) this.#journal.write({ aborted: id });
    this.#tryAgain();
  }

  #end(id: string, at?: number): Commit | undefined {
    const party = this.#parties.get(id);
    this.#parties.delete(id);
    this.#ended.add(id);
    this.#locks.release(id);
    if (!party || at === undefined) return undefined;
    const commit = { at, rows: this.table.after(party.changes) };
    const stamp = [at, this.#host.id] as const;
    if (this.#bugs.has('non-atomic-commit')) {
      for (const [number, row] of commit.rows.entries()) {
        this.#host.after(number * 2, () => addTo(this.table, { at, rows: [row] }, stamp, this.#host));
      }
    } else addTo(this.table, commit, stamp, this.#host);
    this.#position++;
    return commit;
  }

  #recoverPrepared({ transaction, changes, reads }: Prepared): void {
    const party = newParty(transaction);
    party.isPrepared = party.isDurable = true;
    party.changes.push(...changes);
    for (const key of reads) party.reads.add(key);
    this.#parties.set(transaction.id, party);
    this.#takeAll(party);
  }

  #tryAgain(): void {
    if (this.#waiting.length === 0) return;
    this.#waiting = this.#waiting.filter(
      ({ party, step, reply }) => this.#parties.has(party.transaction.id) && !this.#try(party, step, reply),
    );
  }

  /** Carries out a step, unless it has to wait: then it returns undefined. */
  #attempt(party: Party, step: Step): Answer | undefined {
    const { reads, locksReads, locksChanges } = this.#rules;
    const key = keyOfStep(step);
    const isRead = isReadStep(step);
    if (isRead ? locksReads : locksChanges) {
      const held = isRead
        ? this.#lock(party, key, 'shared')
        : this.#lock(party, this.#lockOf(step), 'exclusive');
      if (held !== 'held') return held;
    }
    const isDeletion = step[0] === 'remove';
    if (isRead || isDeletion) {
      if (reads === 'snapshot' && this.#isUndecided(party, key)) return undefined;
      const value = this.#read(party, key);
      if (!isDeletion) {
        party.reads.add(key);
        return { value };
      }
      const isThere = (value as readonly Value[] | null)?.includes(step[2] ?? null);
      if (!isThere) return { refused: `there is no ${rowOf(step)}` };
    }
    party.changes.push(step);
    return { value: null };
  }

  /** Returns the value of a key as a transaction sees it. */
  #read({ transaction, changes }: Party, key: string): Value {
    const { reads } = this.#rules;
    const isSnapshot = reads === 'snapshot' && !this.#bugs.has('snapshot-per-step');
    const seen =
      reads === 'uncommitted' ? [...this.#parties.values()].flatMap((party) => party.changes) : changes;
    return this.table.read(key, isSnapshot ? transaction.snapshot : Infinity, seen);
  }

  /**
   * Takes a lock. A transaction waits only for younger ones and for those that will soon end, and else gives up, so that none
   * wait for each other (wait-die; Rosenkrantz, Stearns and Lewis, ACM TODS 1978).
   */
  #lock(party: Party, lock: string, mode: LockMode): 'held' | Answer | undefined {
    const { id, age } = party.transaction;
    const rivals = this.#locks.rivals(id, lock, mode);
    const takesAnyway =
      this.#bugs.has('unchecked-lock-upgrade') && mode === 'exclusive' && party.reads.has(lock);
    if (rivals.length === 0 || takesAnyway) {
      this.#locks.take(id, lock, mode);
      return 'held';
    }
    const isOlder = (rival: Party): boolean =>
      rival.transaction.age < age && !rival.isPrepared && !this.#rules.isEachStepAlone;
    if (!rivals.some((rival) => isOlder(this.#parties.get(rival) as Party))) return undefined;
    this.#host.probe?.('a transaction gives way to an older one');
    return { refused: `an older transaction has locked ${lock}` };
  }

  /** Returns the lock that a change needs. */
  #lockOf(step: Step): string {
    return this.#rules.locksConditions ? keyOfStep(step) : rowOf(step);
  }

  /** Returns whether another transaction that changes this key may or may not be part of a snapshot. */
  #isUndecided({ transaction: { id } }: Party, key: string): boolean {
    if (this.#bugs.has('ignore-prepared')) return false;
    return [...this.#parties.values()].some(
      (other) =>
        other.isPrepared &&
        other.transaction.id !== id &&
        other.changes.some((change) => keyOfStep(change) === key),
    );
  }

  /** Returns why a transaction must not commit; if it may, it has all its locks from now on. */
  #conflictOf(party: Party): string | undefined {
    const { locksChanges, validatesReads } = this.#rules;
    if (locksChanges) return undefined;
    const { transaction, changes, reads } = party;
    const { id, snapshot } = transaction;
    for (const change of this.#bugs.has('last-committer-wins') ? [] : changes) {
      const row = rowOf(change);
      if (this.table.lastChangeOfRow(row) > snapshot) return `another transaction has changed ${row}`;
    }
    for (const key of validatesReads ? reads : []) {
      if (this.table.lastChangeOf(key) > snapshot) return `${key} has changed since it was read`;
    }
    const rivals = this.#needed(party).find(([lock, mode]) => this.#locks.rivals(id, lock, mode).length > 0);
    if (rivals) return `another transaction that commits has locked ${rivals[0]}`;
    this.#takeAll(party);
    return undefined;
  }

  /** Returns the locks that a transaction must have when it commits. */
  #needed({ changes, reads }: Party): readonly (readonly [lock: string, mode: LockMode])[] {
    const { locksReads, validatesReads } = this.#rules;
    const shared = locksReads || validatesReads ? [...reads].map((key) => [key, 'shared'] as const) : [];
    return [...changes.map((change) => [this.#lockOf(change), 'exclusive'] as const), ...shared];
  }

  #takeAll(party: Party): void {
    for (const [lock, mode] of this.#needed(party)) this.#locks.take(party.transaction.id, lock, mode);
  }
}

const newParty = (transaction: Transaction): Party => ({
  transaction,
  answers: [],
  changes: [],
  reads: new Set(),
  isPrepared: false,
  isDurable: false,
  isWaiting: false,
});
