import { type Host, RecordLog } from 'splitbrain/replica';

interface TermRecord {
  readonly term: number;
  /** The candidate for which this node voted in that term. */
  readonly votedFor: string | null;
}

/**
 * The term that a node has reached, and its vote in that term. Both are on disk, because a node that forgets them can
 * vote twice.
 */
export class TermStore {
  readonly #records: RecordLog<TermRecord>;
  #now: TermRecord;
  #unsynced = 0;

  constructor(host: Host) {
    this.#records = new RecordLog(host, 'term');
    this.#now = this.#records.recover().at(-1) ?? { term: 0, votedFor: null };
  }

  get term(): number {
    return this.#now.term;
  }

  get votedFor(): string | null {
    return this.#now.votedFor;
  }

  /** Switches to a term, or records a vote in it. */
  set(term: number, votedFor: string | null): void {
    this.#now = { term, votedFor };
    this.#records.append(this.#now);
    this.#unsynced++;
    this.#records.sync(() => this.#unsynced--);
  }

  /** Calls back when the last change is durable; no message may depend on it before. */
  whenDurable(then: () => void): void {
    if (this.#unsynced === 0) then();
    else this.#records.sync(then);
  }
}
