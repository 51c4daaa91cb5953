import type { Value } from 'splitbrain';
import { keyOfStep, type Step } from 'splitbrain/replica';
import { changed, rowOf } from './steps.js';

/** A committed version of a row. */
interface Version {
  /** Number of the commit that made it. */
  readonly at: number;
  readonly value: Value;
}

/** A row as a commit left it. */
export interface ChangedRow {
  readonly key: string;
  readonly row: string;
  readonly value: Value;
}

const NO_STEPS: readonly Step[] = [];

/** Committed rows, each with all of its versions, so that they can be read as they were at any commit. */
export class Table {
  readonly #versions = new Map<string, Version[]>();
  /** Names of the rows of each key. */
  readonly #rows = new Map<string, string[]>();

  /** Returns the newest value of each key, by name. */
  values(): readonly (readonly [key: string, value: Value])[] {
    return [...this.#rows.keys()].map((key) => [key, this.read(key)]);
  }

  /**
   * Returns the value of a key, as a transaction sees it that has made some changes itself: that of a register or a list, or all
   * rows of a condition. It is null if the key was never written.
   * @param at number of the last commit that is seen
   */
  read(key: string, at = Infinity, own = NO_STEPS): Value {
    // A register or a list is the only row of its key.
    const versions = this.#versions.get(key);
    let whole = versions && valueAt(versions, at);
    for (const step of own) if (rowOf(step) === key) whole = changed(whole ?? null, step);
    return whole === undefined ? this.#select(key, at, own) : whole;
  }

  /** Returns the rows of a condition; null if it never had any. */
  #select(key: string, at: number, own: readonly Step[]): Value {
    const rows = this.#rows.get(key);
    const changes = own.filter((step) => keyOfStep(step) === key);
    if (!rows && changes.length === 0) return null;
    const values = new Map(rows?.map((row) => [row, this.#value(row, at)]));
    for (const step of changes) values.set(rowOf(step), changed(null, step));
    return [...values.values()].filter((value) => value !== null).sort((a, b) => (a < b ? -1 : 1));
  }

  /** Returns the rows that these steps leave, each once. */
  after(steps: readonly Step[]): readonly ChangedRow[] {
    const rows: ChangedRow[] = [];
    for (const step of steps) {
      const row = rowOf(step);
      let index = 0;
      while (index < rows.length && rows[index]?.row !== row) index++;
      const before = index < rows.length ? (rows[index] as ChangedRow).value : this.#value(row, Infinity);
      rows[index] = { key: keyOfStep(step), row, value: changed(before, step) };
    }
    return rows;
  }

  /** Adds a version of a row, which is newer than all others. */
  put({ key, row, value }: ChangedRow, at: number): void {
    const versions = this.#versions.get(row);
    if (versions) {
      versions.push({ at, value });
      return;
    }
    this.#versions.set(row, [{ at, value }]);
    const rows = this.#rows.get(key);
    if (rows) rows.push(row);
    else this.#rows.set(key, [row]);
  }

  /** Returns the number of the last commit that changed a row; 0 if there is none. */
  lastChangeOfRow(row: string): number {
    return this.#versions.get(row)?.at(-1)?.at ?? 0;
  }

  /** Returns the number of the last commit that changed any row of a key; 0 if there is none. */
  lastChangeOf(key: string): number {
    return Math.max(0, ...(this.#rows.get(key) ?? []).map((row) => this.lastChangeOfRow(row)));
  }

  #value(row: string, at: number): Value {
    const versions = this.#versions.get(row);
    return versions ? valueAt(versions, at) : null;
  }
}

/** Returns the value that a row had at a commit; null if it had none yet. */
function valueAt(versions: readonly Version[], at: number): Value {
  for (let last = versions.length - 1; last >= 0; last--) {
    const version = versions[last] as Version;
    if (version.at <= at) return version.value;
  }
  return null;
}
