import type { Value } from 'splitbrain';
import { CompactedLog, type Host, RecordLog } from 'splitbrain/replica';
import type { PlacedConfiguration } from '../parts/configuration.js';
import { BEGINNING, type Position } from '../parts/position.js';
import { type SingleLeaderOptions, storageVersion } from './options.js';
import type { Change } from './payload.js';
import type { Entry } from './replicated-log.js';
import { type RowSource, sameValue } from './row-source.js';
import type { Row, Snapshot } from './snapshot.js';
import { type Seen, seenTogether } from './token.js';

/** An applied entry; without its position if that is stored separately. */
interface Applied {
  readonly position?: Position;
  readonly rows: Readonly<Record<string, Row>>;
  readonly configuration?: PlacedConfiguration | undefined;
}

const EMPTY: Snapshot = { position: BEGINNING, terms: [], rows: {} };

/** The amount that a flipped bit adds to a number. */
const DAMAGE = 2 ** 30;

/**
 * The data: the effect of a prefix of the log. The last snapshot and the changes since then are on disk. Nothing waits
 * until they are durable, because what a crash loses is replayed from the log.
 */
export class Store implements RowSource {
  readonly #host: Host;
  readonly #data: CompactedLog<Snapshot, Applied>;
  /** Log of applied positions, if they are stored separately from the data. */
  readonly #positions: RecordLog<Position> | undefined;
  readonly #rows = new Map<string, Row>();
  #snapshot = EMPTY;
  #applied = BEGINNING;
  /**
   * True for the newer storage engine, which scans rows in the order of their keys. The older one scans them in the
   * order of their insertion.
   */
  readonly #isSorted: boolean;
  #configuration: PlacedConfiguration | undefined;

  constructor(host: Host, options: Pick<SingleLeaderOptions, 'appliedIndex' | 'upgraded'>) {
    const { appliedIndex } = options;
    this.#host = host;
    this.#isSorted = storageVersion(options, host) > 1;
    this.#data = new CompactedLog(host, 'data');
    if (appliedIndex === 'separate') this.#positions = new RecordLog(host, 'applied');
    const { base = EMPTY, records } = this.#data.recover();
    this.#become(base);
    for (const { position, rows, configuration } of records) {
      if (configuration) this.#configuration = configuration;
      this.#applied = position ?? this.#applied;
      for (const [key, row] of Object.entries(rows)) {
        this.#rows.set(key, row);
        this.#reveal(key, row);
      }
    }
    const apart = this.#positions?.recover().at(-1);
    if (apart && apart.at > this.#applied.at) this.#applied = apart;
    this.#tell();
  }

  /** The position of the last applied entry. */
  get applied(): Position {
    return this.#applied;
  }

  /** The newest configuration up to that entry, if the members ever changed. */
  get configuration(): PlacedConfiguration | undefined {
    return this.#configuration;
  }

  /** The last snapshot. It is on disk, and the data cannot go back to an earlier state. */
  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  /** Returns a row; undefined if it never existed. */
  row(key: string): Row | undefined {
    return this.#rows.get(key);
  }

  value(key: string): Value {
    return this.#rows.get(key)?.value ?? null;
  }

  /** Returns what the writers of a row had seen in other partitions, if that is tracked. */
  dependencies(key: string): Seen {
    return this.#rows.get(key)?.after ?? {};
  }

  keys(more: Iterable<string> = []): Iterable<string> {
    const keys = new Set([...this.#rows.keys(), ...more]);
    return this.#isSorted ? [...keys].sort() : keys;
  }

  /** Returns every row, by key. */
  all(): Record<string, Row> {
    return Object.fromEntries(this.#rows);
  }

  /**
   * Applies the next entry, which may hold a configuration.
   * @param isShown true if reads have already seen its effect
   */
  apply(
    { term, at, after, payload }: Omit<Entry, 'payload'> & Partial<Entry>,
    changes: readonly Change[],
    isShown = false,
  ): void {
    const configuration = payload?.kind === 'members' ? { ...payload.configuration, at } : undefined;
    const rows: Record<string, Row> = {};
    const own: Row['version'] = [term, at];
    for (const { key, row: value, version = own } of changes) {
      // Most rows of a page have not changed.
      const held = version[1] === at ? undefined : this.#rows.get(key);
      if (!held || held.version[1] !== version[1] || !sameValue(held.value, value))
        rows[key] = this.#rowOf(key, value, version, after);
    }
    this.#applied = { term, at };
    if (configuration) this.#configuration = configuration;
    for (const key in rows) {
      const row = rows[key] as Row;
      this.#rows.set(key, row);
      if (!isShown) this.#reveal(key, row);
    }
    this.#tell();
    if (!this.#positions) this.#data.append({ position: this.#applied, rows, configuration });
    else {
      this.#data.append({ rows, configuration });
      this.#data.sync(() => this.#positions?.append({ term, at }));
    }
  }

  /**
   * Returns a row's new state. It keeps the dependencies of the old value, because a list still shows elements that others
   * appended to it.
   */
  #rowOf(key: string, value: Value, version: Row['version'], after: Seen | undefined): Row {
    const before = this.#rows.get(key)?.after;
    if (!after && !before) return { value, version };
    return { value, version, after: seenTogether(before ?? {}, after ?? {}) };
  }

  /** For a fault: flips a bit in the memory of the first row, which no checksum notices. */
  damage(): void {
    const [key] = this.keys();
    const row = key === undefined ? undefined : this.#rows.get(key);
    if (key === undefined || !row) return;
    const value = damagedForm(row.value);
    this.#rows.set(key, { ...row, value });
    this.#reveal(key, { ...row, value });
  }

  /** Makes a snapshot of the current data, and calls back when it is durable. */
  takeSnapshot(terms: readonly Position[], durable: () => void): void {
    const configuration = this.#configuration;
    this.#begin({ position: this.#applied, terms, rows: this.all(), configuration });
    this.#data.sync(durable);
  }

  /** Replaces the data by another node's snapshot. */
  load(snapshot: Snapshot): void {
    this.#become(snapshot);
    this.#begin(snapshot);
  }

  /** Goes back to the last snapshot. */
  rollBack(): void {
    this.#become(this.#snapshot);
    this.#begin(this.#snapshot);
  }

  #become(snapshot: Snapshot): void {
    this.#snapshot = snapshot;
    this.#applied = snapshot.position;
    this.#configuration = snapshot.configuration;
    this.#rows.clear();
    for (const [key, row] of Object.entries(snapshot.rows)) {
      this.#rows.set(key, row);
      this.#reveal(key, row);
    }
    this.#tell();
  }

  #tell(): void {
    this.#host.metrics?.({ position: this.#applied.at });
  }

  #begin(snapshot: Snapshot): void {
    this.#snapshot = snapshot;
    this.#data.compact(snapshot);
    this.#positions?.clear();
  }

  #reveal(key: string, { value, version }: Row): void {
    this.#host.record?.({ key, version, value, holds: value });
  }
}

/** Returns a value after one of its bits was flipped. It has the same type, so a reader does not notice. */
export function damagedForm(value: Value): Value {
  if (typeof value === 'number') return value + DAMAGE;
  if (typeof value === 'string') return `damaged ${value}`;
  if (!Array.isArray(value) || value.length === 0) return value;
  const parts = value as readonly Value[];
  return [...parts.slice(0, -1), damagedForm(parts.at(-1) ?? null)];
}
