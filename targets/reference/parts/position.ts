/** A position in the log: the term of the leader that appended the entry there, and its index from 1. */
export interface Position {
  readonly term: number;
  readonly at: number;
}

/** The position before the first entry. */
export const BEGINNING: Position = { term: 0, at: 0 };

/** Compares positions: positive if `a` is newer. Terms count first, then indexes (Raft, section 5.4.1). */
export function comparePositions(a: Position, b: Position): number {
  return a.term - b.term || a.at - b.at;
}
