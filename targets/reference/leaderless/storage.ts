import { CompactedLog, type Host } from 'splitbrain/replica';
import { compareVersions } from '../parts/version.js';
import type { LeaderlessBug } from './bugs.js';
import { type Cell, isRegister, join, NOTHING, valueOf } from './cell.js';
import type { Tombstones } from './tombstones.js';

/** A line of the log: what a replica received of a key, or that it has forgotten the key. */
interface StoredRecord {
  readonly key: string;
  readonly cell?: Cell;
  /** For a planted bug: true if it replaces whatever was there. */
  readonly isBlind?: true;
}

/** Number of records, beside two for each key, after which the log begins anew. */
const RECORDS_KEPT = 100;

/**
 * What one replica holds of all keys, with a log on disk. Memory is never ahead of the disk: a value becomes visible only
 * once it is durable, so a crash cannot take back what a reader saw.
 */
export class Storage {
  readonly #host: Host;
  readonly #log: CompactedLog<Readonly<Record<string, Cell>>, StoredRecord>;
  readonly #cells = new Map<string, Cell>();
  readonly #bugs: ReadonlySet<LeaderlessBug>;
  readonly #tombstones: Pick<Tombstones, 'note'>;
  /** Records that the disk has not synced yet. */
  readonly #unsynced: StoredRecord[] = [];
  #recorded = 0;

  constructor(host: Host, bugs: ReadonlySet<LeaderlessBug>, tombstones: Pick<Tombstones, 'note'>) {
    this.#tombstones = tombstones;
    this.#host = host;
    this.#bugs = bugs;
    this.#log = new CompactedLog(host, 'registers', { ignoresErrors: bugs.has('ignore-disk-error') });
    const { base = {}, records } = this.#log.recover();
    if (!bugs.has('amnesia')) {
      if (!bugs.has('skip-checkpoint'))
        for (const [key, cell] of Object.entries(base)) this.#apply({ key, cell });
      for (const record of records) this.#apply(record);
    }
    this.#recorded = records.length;
    host.log(`recovered ${this.#cells.size} keys from ${records.length} records`);
  }

  get(key: string): Cell {
    return this.#cells.get(key) ?? NOTHING;
  }

  /** All keys with what this replica holds of them. */
  get cells(): ReadonlyMap<string, Cell> {
    return this.#cells;
  }

  /**
   * Joins a cell with what is there; calls back when both are durable.
   * @param isBlind for a planted bug: true if it replaces whatever is there
   */
  store(key: string, cell: Cell, done: () => void, isBlind = false): void {
    if (!isBlind && !this.#isNews(key, cell)) {
      this.#host.probe?.('a replica receives a version that it need not store');
      this.#reveal(key, cell);
      done();
      return;
    }
    const record: StoredRecord = isBlind ? { key, cell, isBlind } : { key, cell };
    this.#append(record);
    if (this.#bugs.has('ack-before-fsync')) {
      this.#apply(record);
      done();
      return;
    }
    this.#unsynced.push(record);
    this.#log.sync(() => {
      this.#unsynced.splice(this.#unsynced.indexOf(record), 1);
      this.#apply(record);
      done();
    });
  }

  /** Forgets a key, unless it holds something else by now, or soon will. */
  forget(key: string, cell: Cell): void {
    if (this.#cells.get(key) !== cell) return;
    for (const record of this.#unsynced) if (record.key === key) return;
    this.#cells.delete(key);
    this.#append({ key });
  }

  #append(record: StoredRecord): void {
    this.#log.append(record);
    this.#recorded++;
    if (this.#recorded < RECORDS_KEPT + 2 * this.#cells.size) return;
    this.#recorded = 0;
    this.#host.probe?.('the log begins anew');
    const base = new Map(this.#cells);
    for (const { key, cell } of [...this.#unsynced, record]) {
      if (cell) base.set(key, join(base.get(key) ?? NOTHING, cell));
    }
    this.#log.compact(Object.fromEntries(base));
  }

  #isNews(key: string, cell: Cell): boolean {
    const held = this.get(key);
    if (!isRegister(held) || !isRegister(cell)) return join(held, cell) !== held;
    const { version } = cell;
    if (this.#bugs.has('overwrite-newer')) return held.version[1] !== version[1];
    if (this.#bugs.has('no-tie-break')) return version[0] > held.version[0];
    return compareVersions(version, held.version) > 0;
  }

  /** Cells are compared again, because another one may have become durable first. */
  #apply({ key, cell, isBlind }: StoredRecord): void {
    if (!cell) {
      this.#cells.delete(key);
      return;
    }
    if (isBlind) this.#cells.set(key, cell);
    else if (!this.#isNews(key, cell)) this.#host.probe?.('another write became durable first');
    else {
      const held = isRegister(cell) ? cell : join(this.get(key), cell);
      this.#cells.set(key, held);
      this.#tombstones.note(key, held);
    }
    this.#reveal(key, cell);
  }

  /** Only registers have one order of versions, which is the same on all replicas. */
  #reveal(key: string, cell: Cell): void {
    if (!this.#host.record || !isRegister(cell)) return;
    this.#host.record({ key, version: cell.version, value: cell.value, holds: valueOf(this.get(key)) });
  }
}
