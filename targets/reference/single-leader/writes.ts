import type { Value } from 'splitbrain';
import type { Host } from 'splitbrain/replica';
import type { Position } from '../parts/position.js';
import type { SingleLeaderBug } from './bugs.js';
import { captureRow, lastCapture } from './change-table.js';
import { changesOf, commands } from './commands.js';
import type { Leadership } from './leadership.js';
import { payloadOf } from './log-forms.js';
import type { SingleLeaderOptions } from './options.js';
import type { Change, Statement } from './payload.js';
import type { ReplicatedLog } from './replicated-log.js';
import type { Store } from './store.js';
import { surroundingsOf } from './surroundings.js';
import type { Seen } from './token.js';
import { UnshownRows } from './unshown-rows.js';

/** The outcome of a write: acknowledged at a position, or indefinite if it may or may not last. */
export type WriteOutcome = { readonly position: Position; readonly result: Value } | 'indefinite';

/** Options of a client's write. */
export interface WriteTerms {
  /** True if the write waits for enough copies, and not only for this node's own disk. */
  readonly waits: boolean;
  /** Positions that the client had seen in other partitions, if that is tracked. */
  readonly after: Seen | undefined;
}

interface PendingWrite {
  readonly at: number;
  readonly result: Value;
  readonly done: (outcome: WriteOutcome) => void;
}

/** The writes of one leader's term, from their entry in the log to their acknowledgement. */
export class Writes {
  readonly #host: Host;
  readonly #options: SingleLeaderOptions;
  readonly #bugs: ReadonlySet<SingleLeaderBug>;
  readonly #log: ReplicatedLog;
  readonly #leadership: Leadership;
  readonly #store: Store;
  readonly #rows: UnshownRows;
  /**
   * Changes of executed entries that are not visible yet. They are kept because functions might return other values if
   * a statement were executed again.
   */
  readonly #executed = new Map<number, readonly Change[]>();
  /**
   * Rows that were acknowledged without enough copies and are not in the store yet, by key, if the leader shows them
   * nevertheless.
   */
  readonly #acknowledged = new Map<string, { readonly row: Value; readonly at: number }>();
  #pending: PendingWrite[] = [];
  /** The number that the last trigger took. */
  #lastCapture = 0;
  #hasEnded = false;

  constructor(
    host: Host,
    options: SingleLeaderOptions,
    bugs: ReadonlySet<SingleLeaderBug>,
    { log, store, leadership }: { log: ReplicatedLog; store: Store; leadership: Leadership },
  ) {
    this.#host = host;
    this.#options = options;
    this.#bugs = bugs;
    this.#log = log;
    this.#store = store;
    this.#rows = new UnshownRows(store);
    this.#leadership = leadership;
    for (let i = store.applied.at + 1; i <= log.last.at; i++) this.#executeAgain(i);
    if (options.capture !== 'log') this.#lastCapture = lastCapture(this.#rows);
  }

  /**
   * Executes a statement on the data after all appended entries, appends an entry in the form that the options choose,
   * and replicates it. If triggers capture changes, a transaction stays open for a while, and takes its number when it
   * begins.
   */
  append(statement: Statement, terms: WriteTerms, done: (outcome: WriteOutcome) => void): void {
    const { capture, transactionMs } = this.#options;
    if (capture === 'log') {
      this.#commit(statement, terms, done);
      return;
    }
    const id = ++this.#lastCapture;
    this.#host.after(this.#host.random() * transactionMs, () => {
      if (this.#hasEnded) done('indefinite');
      else this.#commit(statement, terms, done, id);
    });
  }

  /** @param capture number that the transaction's trigger took */
  #commit(
    statement: Statement,
    { waits, after }: WriteTerms,
    done: (outcome: WriteOutcome) => void,
    capture?: number,
  ): void {
    const command = commands[statement.type];
    if (!command)
      throw new Error(`Expected one of ${Object.keys(commands).join(', ')}, not ${statement.type}.`);
    const rows = this.#bugs.has('execute-on-applied') ? new UnshownRows(this.#store) : this.#rows;
    const surroundings = surroundingsOf(this.#host, this.#leadership.term);
    const { changes: made, result } = command(statement, rows, surroundings);
    const forgets = statement.type === 'release' && this.#bugs.has('forget-token');
    const own = forgets ? made.map(({ key }) => ({ key, row: null })) : made;
    const changes = capture === undefined ? own : [...own, captureRow(capture, own)];
    const at = this.#log.last.at + 1;
    const payload = payloadOf(this.#options, this.#host, { statement, surroundings, changes, rows });
    const keepsAfter = after && !this.#bugs.has('drop-dependencies');
    const { term } = this.#leadership;
    const entry = keepsAfter ? { term, at, payload, after } : { term, at, payload };
    this.#log.append(entry);
    this.#keep(entry, changes);
    const write = { at: entry.at, result, done };
    const isHasty = statement.type.startsWith('insert') && this.#bugs.has('id-before-replication');
    if (isHasty || this.#bugs.has('ack-before-replication')) this.#acknowledge(write);
    else this.#pending.push(write);
    this.#leadership.ship();
    if (!waits) this.#log.sync(() => this.#acknowledgeAlone(at));
    this.#degradeLater(entry.at);
  }

  /** Returns the value of an acknowledged row that reads at the leader see although the store does not have it yet. */
  acknowledged(key: string): Value | undefined {
    return this.#acknowledged.get(key)?.row;
  }

  /** Returns the changes of an executed entry that is not visible yet. */
  executed(at: number): readonly Change[] | undefined {
    return this.#executed.get(at);
  }

  /**
   * Called when the log is committed up to here, and the store has applied it. Acknowledges the writes that waited for
   * this.
   */
  committed(at: number): void {
    for (const place of this.#executed.keys()) if (place <= at) this.#executed.delete(place);
    this.#rows.shown(at);
    for (const [key, row] of this.#acknowledged) if (row.at <= at) this.#acknowledged.delete(key);
    this.#acknowledgeThose((write) => write.at <= at);
  }

  /**
   * Ends the term. Writes without enough copies have an indefinite outcome, because they may survive in another node's
   * log.
   */
  end(): void {
    this.#hasEnded = true;
    for (const { done } of this.#pending.splice(0)) done('indefinite');
  }

  /** Executes an entry that an earlier leader appended. */
  #executeAgain(at: number): void {
    const entry = this.#log.entry(at);
    if (entry)
      this.#keep(
        entry,
        changesOf(entry.payload, this.#rows, () => surroundingsOf(this.#host, entry.term)),
      );
  }

  #keep(entry: Position, changes: readonly Change[]): void {
    this.#executed.set(entry.at, changes);
    this.#rows.add(entry, changes);
  }

  #acknowledgeAlone(at: number): void {
    if (this.#options.leaderVisibility === 'acknowledged' && this.#pending.some((write) => write.at === at)) {
      for (const { key, row } of this.#executed.get(at) ?? []) this.#acknowledged.set(key, { row, at });
    }
    this.#acknowledgeThose((write) => write.at === at);
  }

  #acknowledgeThose(isReady: (write: PendingWrite) => boolean): void {
    const ready = this.#pending.filter(isReady);
    this.#pending = this.#pending.filter((write) => !isReady(write));
    for (const write of ready) this.#acknowledge(write);
  }

  #acknowledge({ at: written, result, done }: PendingWrite): void {
    const at = this.#bugs.has('token-before-write') ? written - 1 : written;
    done({ position: { term: this.#leadership.term, at }, result });
  }

  #degradeLater(at: number): void {
    const { degradeMs } = this.#options;
    if (degradeMs === 0) return;
    this.#host.after(degradeMs, () => {
      if (this.#log.durable >= at) this.#degrade(at);
      else this.#log.sync(() => this.#degrade(at));
    });
  }

  /** Lets the leader continue alone, unless the write has enough copies by now. */
  #degrade(at: number): void {
    if (this.#hasEnded || !this.#pending.some((write) => write.at === at)) return;
    this.#host.probe?.('a write is acknowledged by the leader alone');
    this.#host.log(
      `too few copies of entry ${at} after ${this.#options.degradeMs} ms: acknowledged by the leader alone`,
    );
    this.#leadership.degrade(at);
  }
}
