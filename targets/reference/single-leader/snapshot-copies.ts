import type { Host } from 'splitbrain/replica';
import type { SingleLeaderBug } from './bugs.js';
import type { SingleLeaderOptions } from './options.js';
import type { ReplicatedLog } from './replicated-log.js';
import type { Row, Snapshot } from './snapshot.js';
import type { Store } from './store.js';

/** Time for copying one row of an inconsistent snapshot, in milliseconds. */
const COPY_ROW_MS = 5;

/**
 * Makes the snapshots that a leader sends to followers. The options decide how each is tied to a position of the log.
 */
export class SnapshotCopies {
  readonly #host: Host;
  readonly #options: SingleLeaderOptions;
  readonly #bugs: ReadonlySet<SingleLeaderBug>;
  readonly #log: ReplicatedLog;
  readonly #store: Store;

  constructor(
    host: Host,
    options: SingleLeaderOptions,
    bugs: ReadonlySet<SingleLeaderBug>,
    { log, store }: { readonly log: ReplicatedLog; readonly store: Store },
  ) {
    this.#host = host;
    this.#options = options;
    this.#bugs = bugs;
    this.#log = log;
    this.#store = store;
  }

  /** Calls back with a snapshot, now or when it has been copied. */
  make(then: (snapshot: Snapshot) => void): void {
    const { snapshot } = this.#store;
    const { start, last } = this.#log;
    const snapshots = this.#bugs.has('snapshot-without-position') ? 'late' : this.#options.snapshots;
    switch (snapshots) {
      case 'exact':
        then(snapshot);
        break;
      case 'early':
        then({ ...snapshot, position: start, terms: this.#log.termsUpTo(start.at) });
        break;
      case 'late':
        then({ ...snapshot, position: last, terms: this.#log.termsUpTo(last.at) });
        break;
      case 'fuzzy':
      case 'fuzzy-visible':
        this.#copyRows(then);
    }
  }

  /**
   * Copies one row after the other while they are being written. The copy becomes consistent when the log is replayed
   * from the beginning of the copying to its end.
   */
  #copyRows(then: (snapshot: Snapshot) => void): void {
    const { applied: position, configuration } = this.#store;
    const keys = Object.keys(this.#store.all());
    const rows: Record<string, Row> = {};
    const next = (index: number): void => {
      const key = keys[index];
      if (key === undefined) {
        const sound = this.#options.snapshots === 'fuzzy' && { soundFrom: this.#store.applied.at };
        then({ position, terms: this.#log.termsUpTo(position.at), rows, configuration, ...sound });
        return;
      }
      const row = this.#store.all()[key];
      if (row) rows[key] = row;
      this.#host.after(COPY_ROW_MS, () => next(index + 1));
    };
    next(0);
  }
}
