import type { Host, Timer } from 'splitbrain/replica';
import type { Position } from '../parts/position.js';
import type { SingleLeaderBug } from './bugs.js';
import type { SingleLeaderOptions } from './options.js';
import type { Change } from './payload.js';
import type { Entry } from './replicated-log.js';
import type { Row } from './snapshot.js';
import type { Store } from './store.js';
import { UnshownRows } from './unshown-rows.js';

/** An entry that a worker is applying, or has applied while an earlier one is unfinished. */
interface Job {
  readonly entry: Entry;
  readonly changes: readonly Change[];
  readonly timer: Timer;
  isDone: boolean;
  /** True if reads already see the entry, although the store does not hold it yet. */
  isAhead: boolean;
}

/**
 * The workers of a follower, which apply entries of the log in parallel, as MySQL's replicas do. There is always a free
 * one, and each entry takes up to `applyMs`. An entry becomes visible after all earlier ones that change the same rows.
 * With `apply=commit-order` it also waits for all others (`replica_preserve_commit_order`); with `parallel` it does
 * not, so reads can see it without earlier entries. The store takes an entry over when it has all earlier ones, so
 * after a crash it always holds a prefix of the log.
 */
export class ParallelApply {
  readonly #host: Host;
  readonly #options: Pick<SingleLeaderOptions, 'apply' | 'applyMs'>;
  readonly #bugs: ReadonlySet<SingleLeaderBug>;
  readonly #store: Store;
  readonly #advanced: () => void;
  /** Entries that the store does not have yet, in the order of the log and without gaps. */
  #jobs: Job[] = [];
  /** The data after all entries that workers have, and the data that reads see. */
  #given: UnshownRows;
  #shown: UnshownRows;

  /** @param advanced called when the store has applied more entries, or reads see more */
  constructor(
    host: Host,
    options: Pick<SingleLeaderOptions, 'apply' | 'applyMs'>,
    bugs: ReadonlySet<SingleLeaderBug>,
    store: Store,
    advanced: () => void,
  ) {
    this.#host = host;
    this.#options = options;
    this.#bugs = bugs;
    this.#store = store;
    this.#advanced = advanced;
    this.#given = new UnshownRows(store);
    this.#shown = new UnshownRows(store);
  }

  /** Index of the last entry that was given to a worker or that the store has. */
  get last(): number {
    return this.#jobs.at(-1)?.entry.at ?? this.#store.applied.at;
  }

  /** The data after all entries that workers have: the state in which the next entry is applied. */
  get given(): UnshownRows {
    return this.#given;
  }

  /** The data that reads see. */
  get shown(): UnshownRows {
    return this.#shown;
  }

  /**
   * Returns a position up to which these rows certainly include the log: that of the newest entry that wrote one of
   * them.
   */
  seenIn(keys: readonly string[]): Position {
    let newest = this.#store.applied;
    for (const key of keys) {
      const [term, at] = this.#shown.row(key)?.version ?? [0, 0];
      if (at > newest.at) newest = { term, at };
    }
    return newest;
  }

  /** Gives the next entry to a worker, which takes some time to apply it. */
  give(entry: Entry, changes: readonly Change[]): void {
    const timer = this.#host.after(this.#host.random() * this.#options.applyMs, () => {
      job.isDone = true;
      this.#showWhatMay();
    });
    const job: Job = { entry, changes, timer, isDone: false, isAhead: false };
    this.#jobs.push(job);
    this.#given.add(entry, changes);
  }

  /** Applies all entries at once. Called before this node leads. */
  finish(): void {
    for (const { entry, changes, isAhead } of this.#jobs) this.#store.apply(entry, changes, isAhead);
    this.forget();
    this.#advanced();
  }

  /** Cancels all work that is not finished. */
  forget(): void {
    for (const { timer } of this.#jobs) timer.cancel();
    this.#jobs = [];
    this.#given = new UnshownRows(this.#store);
    this.#shown = new UnshownRows(this.#store);
  }

  #showWhatMay(): void {
    /** Rows that earlier entries have yet to change. */
    const awaited = new Set<string>();
    let complete = 0;
    for (const [place, job] of this.#jobs.entries()) {
      const { entry, changes, isDone, isAhead } = job;
      if (isDone && complete === place) {
        this.#store.apply(entry, changes, isAhead);
        complete++;
      } else if (
        isDone &&
        !isAhead &&
        !this.#waitsForTurn(entry) &&
        !changes.some(({ key }) => awaited.has(key))
      ) {
        this.#showAhead(job);
      } else if (!isAhead) for (const { key } of changes) awaited.add(key);
    }
    this.#jobs.splice(0, complete);
    this.#given.shown(this.#store.applied.at);
    this.#shown.shown(this.#store.applied.at);
    this.#advanced();
  }

  /** Returns whether an entry becomes visible only after all earlier ones. */
  #waitsForTurn({ at }: Entry): boolean {
    if (this.#bugs.has('apply-out-of-order') && at % 4 === 0) return false;
    return this.#options.apply === 'commit-order';
  }

  #showAhead(job: Job): void {
    job.isAhead = true;
    this.#shown.add(job.entry, job.changes);
    this.#host.probe?.('a follower shows an entry before an earlier one');
    for (const { key } of job.changes) {
      const { value, version } = this.#shown.row(key) as Row;
      this.#host.record?.({ key, version, value, holds: value });
    }
  }
}
