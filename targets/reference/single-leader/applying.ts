import type { Host } from 'splitbrain/replica';
import type { Position } from '../parts/position.js';
import type { SingleLeaderBug } from './bugs.js';
import { changesOf } from './commands.js';
import type { SingleLeaderOptions } from './options.js';
import { ParallelApply } from './parallel-apply.js';
import type { Change } from './payload.js';
import type { Entry, ReplicatedLog } from './replicated-log.js';
import type { RowSource } from './row-source.js';
import type { Row, Snapshot } from './snapshot.js';
import { Store } from './store.js';
import { surroundingsOf } from './surroundings.js';

/**
 * Keeps a node's data in step with its log: applies new entries, goes back when entries are rolled back, and drops
 * entries that a snapshot includes.
 */
export class Applying {
  readonly store: Store;
  readonly #host: Host;
  readonly #options: SingleLeaderOptions;
  readonly #bugs: ReadonlySet<SingleLeaderBug>;
  readonly #log: ReplicatedLog;
  /** The parallel workers; only on a follower that applies several entries at a time. */
  readonly #parallel: ParallelApply | undefined;

  /** @param advanced called when workers have applied more entries */
  constructor(
    host: Host,
    options: SingleLeaderOptions,
    bugs: ReadonlySet<SingleLeaderBug>,
    log: ReplicatedLog,
    advanced: () => void,
  ) {
    this.#host = host;
    this.#options = options;
    this.#bugs = bugs;
    this.#log = log;
    this.store = new Store(host, options);
    if (options.apply !== 'serial')
      this.#parallel = new ParallelApply(host, options, bugs, this.store, advanced);
    this.#reconcile();
  }

  /** The data that reads see. */
  get shown(): Pick<RowSource, 'value'> {
    return this.#parallel?.shown ?? this.store;
  }

  /** Returns every row that reads see, by key. */
  all(): Record<string, Row> {
    const shown = this.#parallel?.shown;
    if (!shown) return this.store.all();
    return Object.fromEntries([...shown.keys()].map((key) => [key, shown.row(key) as Row]));
  }

  /** Returns a position of the log up to which these rows certainly include it. */
  seenIn(keys: readonly string[]): Position {
    return this.#parallel?.seenIn(keys) ?? this.store.applied;
  }

  /** Applies all entries up to here as a follower, at once or as soon as its workers have done so. */
  follow(at: number): void {
    const workers = this.#parallel;
    if (!workers) {
      this.show(at);
      return;
    }
    for (let next = workers.last + 1; next <= at; next++) {
      const entry = this.#log.entry(next);
      if (!entry) return;
      workers.give(entry, this.#changesOf(entry, workers.given));
    }
  }

  /** Applies all entries that its workers have. Called before the node leads. */
  lead(): void {
    this.#parallel?.finish();
  }

  /**
   * Applies all entries up to here at once.
   * @param executed returns the changes of entries that the leader already carried out when it appended them
   */
  show(upTo: number, executed?: (at: number) => readonly Change[] | undefined): void {
    for (let next = this.store.applied.at + 1; next <= upTo; next++) {
      const entry = this.#log.entry(next);
      if (!entry) return;
      this.store.apply(entry, executed?.(next) ?? this.#changesOf(entry));
    }
  }

  /**
   * True if the data are consistent. A snapshot that was copied row by row is not until enough of the log has been
   * replayed.
   */
  get isSound(): boolean {
    return this.store.applied.at >= (this.store.snapshot.soundFrom ?? 0);
  }

  /** Entries up to this index cannot be rolled back, because the data could not follow. */
  get floor(): number {
    const { start } = this.#log;
    return this.#options.rejoin === 'keep' ? start.at : Math.max(start.at, this.store.snapshot.position.at);
  }

  /** Adapts the data before the log is changed from this index on. */
  takeBack(from: number): void {
    if (this.#options.rejoin === 'keep') return;
    if (this.#parallel && this.#parallel.last >= from) this.#parallel.forget();
    if (this.store.applied.at < from) return;
    this.store.rollBack();
    this.show(from - 1);
  }

  /** Replaces the data by a snapshot, and continues from its position of the log. */
  install(snapshot: Snapshot): void {
    const { position, terms } = snapshot;
    this.#parallel?.forget();
    this.#host.log(`takes over a snapshot of ${position.at} of term ${position.term}`);
    const rows = this.#bugs.has('skip-truncated') ? this.store.all() : snapshot.rows;
    const from = this.#bugs.has('skip-after-snapshot') ? { ...position, at: position.at + 1 } : position;
    const configuration = this.#bugs.has('forget-members') ? undefined : snapshot.configuration;
    this.store.load({ ...snapshot, position: from, rows, configuration });
    this.#log.beginAfter(from, this.#bugs.has('snapshot-without-terms') ? [] : terms, configuration);
  }

  /**
   * Takes a snapshot when it is due, and drops the entries that it includes from the log. It includes only entries that
   * will never be rolled back.
   */
  compact(committed: number): void {
    const { snapshotEvery, retain } = this.#options;
    const { applied, snapshot } = this.store;
    if (snapshotEvery === 0 || applied.at < snapshot.position.at + snapshotEvery) return;
    if (applied.at > committed || !this.isSound) return;
    if (this.#bugs.has('compact-without-snapshot')) {
      this.#log.dropUpTo(applied.at - retain);
      return;
    }
    this.store.takeSnapshot(this.#log.termsUpTo(applied.at), () => {
      if (this.store.snapshot.position === applied) this.#log.dropUpTo(applied.at - retain);
    });
  }

  #changesOf({ payload, term }: Entry, rows: RowSource = this.store): readonly Change[] {
    return changesOf(payload, rows, () => surroundingsOf(this.#host, term));
  }

  /**
   * Adapts data and log to each other after a crash. The data may be ahead of the log, or behind its beginning, if one
   * of the two did not reach the disk.
   */
  #reconcile(): void {
    const { applied, configuration } = this.store;
    const { start, last } = this.#log;
    if (applied.at < start.at) this.#log.beginAfter(applied, this.#log.termsUpTo(applied.at), configuration);
    else if (applied.at > last.at) {
      const terms = this.#log.termsUpTo(last.at);
      const isNewTerm = terms.at(-1)?.term !== applied.term;
      this.#log.beginAfter(
        applied,
        isNewTerm ? [...terms, { term: applied.term, at: last.at + 1 }] : terms,
        configuration,
      );
    } else if (this.#log.termAt(applied.at) !== applied.term) this.store.rollBack();
  }
}
