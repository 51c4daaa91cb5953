// Multi-version concurrency control (MVCC) storage. A register or list is a key with a single row. A predicate is a key
// with many rows: `["add", "g", 3]` and `["remove", "g", 3]` insert and delete row 3 among those that match predicate g.

import type { Value } from 'splitbrain';
import { keyOfStep, type Step } from 'splitbrain/replica';

/** A committed version of a row. */
interface Version {
  readonly timestamp: number;
  readonly value: Value;
}

/** The value that a transaction leaves in a row, which is null if it deletes the row. */
export interface RowWrite {
  readonly key: string;
  readonly row: string;
  readonly value: Value;
}

const NO_STEPS: readonly Step[] = [];

/** Returns the name of the row that a step writes. */
export const rowOf = (step: Step): string =>
  step[0] === 'add' || step[0] === 'remove'
    ? `${keyOfStep(step)}/${JSON.stringify(step[2])}`
    : keyOfStep(step);

function applyStep(before: Value, [name, , value = null]: Step): Value {
  if (name === 'append') return [...((before ?? []) as readonly Value[]), value];
  return name === 'remove' ? null : value;
}

/** All committed versions of all rows, so that they can be read as of any commit timestamp. */
export class Table {
  readonly #versions = new Map<string, Version[]>();
  readonly #rowsByKey = new Map<string, string[]>();

  /** Returns the latest value of each key. */
  entries(): readonly (readonly [key: string, value: Value])[] {
    return [...this.#rowsByKey.keys()].map((key) => [key, this.read(key)]);
  }

  /**
   * Returns the value of a register or list, or the sorted rows of a predicate. Returns null if the key was never written.
   * @param snapshot the last commit timestamp that is visible
   * @param uncommitted writes to apply on top of the snapshot
   */
  read(key: string, snapshot = Infinity, uncommitted = NO_STEPS): Value {
    let value = this.#versions.has(key) ? this.#readRow(key, snapshot) : undefined;
    for (const step of uncommitted) if (rowOf(step) === key) value = applyStep(value ?? null, step);
    return value === undefined ? this.#select(key, snapshot, uncommitted) : value;
  }

  /** Returns the final value of each row that these steps write. */
  writeSetOf(steps: readonly Step[]): readonly RowWrite[] {
    const writes: RowWrite[] = [];
    for (const step of steps) {
      const row = rowOf(step);
      const index = writes.findIndex((write) => write.row === row);
      const before = index < 0 ? this.#readRow(row, Infinity) : (writes[index] as RowWrite).value;
      writes[index < 0 ? writes.length : index] = {
        key: keyOfStep(step),
        row,
        value: applyStep(before, step),
      };
    }
    return writes;
  }

  /** Adds the newest version of a row. */
  put({ key, row, value }: RowWrite, timestamp: number): void {
    const versions = this.#versions.get(row);
    if (versions) versions.push({ timestamp, value });
    else {
      this.#versions.set(row, [{ timestamp, value }]);
      this.#rowsByKey.set(key, [...(this.#rowsByKey.get(key) ?? []), row]);
    }
  }

  /** Returns the timestamp of the last commit that wrote a row, or 0. */
  rowTimestamp(row: string): number {
    return this.#versions.get(row)?.at(-1)?.timestamp ?? 0;
  }

  /** Returns the timestamp of the last commit that wrote any row of a key, or 0. */
  keyTimestamp(key: string): number {
    return Math.max(0, ...(this.#rowsByKey.get(key) ?? []).map((row) => this.rowTimestamp(row)));
  }

  #select(predicate: string, snapshot: number, uncommitted: readonly Step[]): Value {
    const rows = this.#rowsByKey.get(predicate);
    const steps = uncommitted.filter((step) => keyOfStep(step) === predicate);
    if (!rows && steps.length === 0) return null;
    const values = new Map(rows?.map((row) => [row, this.#readRow(row, snapshot)]));
    for (const step of steps) values.set(rowOf(step), applyStep(null, step));
    return [...values.values()].filter((value) => value !== null).sort((a, b) => (a < b ? -1 : 1));
  }

  #readRow(row: string, snapshot: number): Value {
    return this.#versions.get(row)?.findLast(({ timestamp }) => timestamp <= snapshot)?.value ?? null;
  }
}
