import { CompactedLog, type Host } from 'splitbrain/replica';
import type { Configuration, PlacedConfiguration } from './configuration.js';
import { BEGINNING, type Position } from './position.js';

const NOTHING: readonly never[] = [];

/** Planted bugs of the log. */
export interface ReplicatedLogBugs {
  /** True if the log continues as if nothing had happened when the disk reports an error. */
  readonly ignoresErrors?: boolean;
  /** True if a restarted node forgets changes of the members. */
  readonly forgetsMembers?: boolean;
}

/**
 * A record on disk. Until the next base the file only grows, so entries that are rolled back are recorded by an index
 * after which the log was cut.
 */
type LogRecord<E> = E | { readonly cutAfter: number };

interface LogBase<E> {
  readonly start: Position;
  readonly terms: readonly Position[];
  readonly entries: readonly E[];
  readonly configuration?: PlacedConfiguration | undefined;
}

/**
 * A node's copy of the replicated log. Entries at its beginning may have been dropped because a snapshot includes them.
 */
export class ReplicatedLog<E extends Position> {
  readonly #records: CompactedLog<LogBase<E>, LogRecord<E>>;
  readonly #configurationOf: (entry: E) => Configuration | undefined;
  #entries: E[] = [];
  /** The last position that was dropped. */
  #start = BEGINNING;
  /**
   * Positions at which each term began, up to the last dropped entry. This short list gives the term of every dropped
   * entry.
   */
  #terms: readonly Position[] = [];
  /** The newest configuration that was dropped, and all that are in the log, in order. */
  #configurations: PlacedConfiguration[] = [];
  /** Number of times that the log was cut. A sync that began before a cut does not make later entries durable. */
  #cuts = 0;
  #durable = 0;

  /** @param configurationOf returns the configuration that an entry holds, if it changes the members */
  constructor(
    host: Host,
    configurationOf: (entry: E) => Configuration | undefined,
    { ignoresErrors = false, forgetsMembers = false }: ReplicatedLogBugs = {},
  ) {
    this.#configurationOf = configurationOf;
    this.#records = new CompactedLog(host, 'log', { ignoresErrors });
    const { base, records } = this.#records.recover();
    if (base) {
      this.#start = base.start;
      this.#terms = base.terms;
      this.#entries = [...base.entries];
      if (base.configuration) this.#configurations = [base.configuration];
    }
    for (const record of records) {
      if ('cutAfter' in record) this.#entries.length = Math.max(0, record.cutAfter - this.#start.at);
      else this.#entries.push(record);
    }
    this.#durable = this.last.at;
    if (!forgetsMembers) for (const entry of this.#entries) this.#noteConfiguration(entry);
  }

  /** The position before the first entry that is still in the log. */
  get start(): Position {
    return this.#start;
  }

  /** The position of the last entry. */
  get last(): Position {
    return this.#entries.at(-1) ?? this.#start;
  }

  /** Index up to which the log survives any crash. */
  get durable(): number {
    return this.#durable;
  }

  /** Returns the entry at an index; undefined if there is none, or it was dropped. */
  entry(at: number): E | undefined {
    return this.#entries[at - 1 - this.#start.at];
  }

  /**
   * Returns the term of the entry at an index, even if it was dropped: 0 before the first entry, undefined after the
   * last.
   */
  termAt(at: number): number | undefined {
    if (at > this.#start.at) return this.entry(at)?.term;
    return termIn(this.#terms, at);
  }

  /** Returns the first index of the term to which the entry at `at` belongs. */
  firstOfTerm(at: number): number {
    const term = this.termAt(at);
    let first = at;
    while (first > 1 && this.termAt(first - 1) === term) first--;
    return first;
  }

  /** Returns the position at which each term begins, up to `at`. */
  termsUpTo(at: number): readonly Position[] {
    const terms = this.#terms.filter((first) => first.at <= at);
    for (const entry of this.#entries) {
      if (entry.at > at) break;
      if (terms.at(-1)?.term !== entry.term) terms.push({ term: entry.term, at: entry.at });
    }
    return terms;
  }

  /** The newest configuration, if the members ever changed. */
  get configuration(): PlacedConfiguration | undefined {
    return this.#configurations.at(-1);
  }

  /** Returns the newest configuration up to `at`, an index that was not dropped. */
  configurationUpTo(at: number): PlacedConfiguration | undefined {
    return this.#configurations.findLast((configuration) => configuration.at <= at);
  }

  /** Returns up to `most` entries, starting at the index `from`. */
  from(from: number, most: number): readonly E[] {
    if (from > this.last.at || most === 0) return NOTHING;
    const first = Math.max(0, from - 1 - this.#start.at);
    return this.#entries.slice(first, first + most);
  }

  append(entry: E): void {
    this.#entries.push(entry);
    this.#noteConfiguration(entry);
    this.#records.append(entry);
  }

  /** Removes all entries after `at`, an index that was not dropped, and returns them. */
  cutAfter(at: number): readonly E[] {
    this.#cuts++;
    this.#durable = Math.min(this.#durable, at);
    this.#records.append({ cutAfter: at });
    this.#configurations = this.#configurations.filter((configuration) => configuration.at <= at);
    return this.#entries.splice(at - this.#start.at);
  }

  /** Drops all entries up to `at`. */
  dropUpTo(at: number): void {
    const term = this.termAt(at);
    if (at <= this.#start.at || term === undefined) return;
    const terms = this.termsUpTo(at);
    this.#configurations = this.#configurations.filter(
      (configuration, index, all) => configuration.at > at || (all[index + 1]?.at ?? Infinity) > at,
    );
    this.#entries = this.#entries.slice(at - this.#start.at);
    this.#rebase({ term, at }, terms);
  }

  /**
   * Becomes an empty log that continues after a position. Entries up to there are in a snapshot, and so is the
   * configuration.
   */
  beginAfter(
    position: Position,
    terms: readonly Position[],
    configuration: PlacedConfiguration | undefined,
  ): void {
    this.#cuts++;
    this.#durable = 0;
    this.#entries = [];
    this.#configurations = configuration ? [configuration] : [];
    this.#rebase(position, terms);
  }

  /** Calls back when all entries appended so far are durable, unless they are rolled back before. */
  sync(done: () => void): void {
    const { at } = this.last;
    const cuts = this.#cuts;
    this.#records.sync(() => {
      if (cuts !== this.#cuts) return;
      this.#durable = Math.max(this.#durable, at);
      done();
    });
  }

  #rebase(start: Position, terms: readonly Position[]): void {
    this.#start = start;
    this.#terms = terms;
    const configuration = this.configurationUpTo(start.at);
    this.#records.compact({ start, terms, entries: [...this.#entries], configuration });
  }

  #noteConfiguration(entry: E): void {
    const configuration = this.#configurationOf(entry);
    if (configuration) this.#configurations.push({ ...configuration, at: entry.at });
  }
}

/** Returns the term of a place, given the first entry of each term. */
const termIn = (terms: readonly Position[], at: number): number =>
  terms.findLast((first) => first.at <= at)?.term ?? 0;
