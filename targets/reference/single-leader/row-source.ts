import type { Value } from 'splitbrain';

/** The data on which a statement is executed. */
export interface RowSource {
  /** Returns the value of a row; null if there is no such row. */
  value(key: string): Value;
  /** Returns all keys, in the order in which the storage engine scans their rows. */
  keys(): Iterable<string>;
}

/** Returns the key of the first row in a scan for which `isWanted` is true; undefined if there is none. */
export function firstRow(
  rows: RowSource,
  isWanted: (key: string, value: Value) => boolean,
): string | undefined {
  for (const key of rows.keys()) {
    const value = rows.value(key);
    if (value !== null && isWanted(key, value)) return key;
  }
  return undefined;
}

/** Returns whether two rows have the same value. */
export function sameValue(one: Value, other: Value): boolean {
  return one === other || JSON.stringify(one) === JSON.stringify(other);
}
