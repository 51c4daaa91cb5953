/**
 * A version of a register: a counter (with last-write-wins, the microseconds of a wall clock), and the unique tag of
 * the write. The tag decides which of two equal counters is newer.
 */
export type Version = readonly [counter: number, tag: string];

/** Older than every version: the version of a register that was never written. */
export const NO_VERSION: Version = [0, ''];

/** Compares versions: positive if `a` is newer than `b`, 0 if they belong to the same write. */
export function compareVersions(a: Version, b: Version): number {
  if (a[0] !== b[0]) return a[0] - b[0];
  return a[1] === b[1] ? 0 : a[1] > b[1] ? 1 : -1;
}
