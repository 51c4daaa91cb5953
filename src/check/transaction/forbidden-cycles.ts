/**
 * The cycles that a level of isolation forbids, as an automaton: for each state and each kind of dependency (`OVERWRITES`, `READS`,
 * `MISSES`, `PRECEDES`, `UPDATES`) the next state, or -1 where the cycle is allowed. A cycle must end in the state in which it began.
 */
export type Forbidden = readonly (readonly number[])[];

// Columns: OVERWRITES, READS, MISSES, PRECEDES, UPDATES.
/** Writes of transactions must not be mixed. */
export const writes: Forbidden = [[0, -1, -1, 0, -1]];
/** Nobody reads what is not committed. */
export const committed: Forbidden = [[0, 0, -1, 0, -1]];
/** Transactions fit into one order. */
export const allCycles: Forbidden = [[0, 0, 0, 0, 0]];
/** Of one object, all changes are in an order that everybody who updates it follows. */
export const withoutLostUpdates: Forbidden = [[0, 0, -1, 0, 0]];
/** Two transactions that follow each other in the cycle must not both miss something. */
export const snapshots: Forbidden = [
  [0, 0, 1, 0, 0],
  [0, 0, -1, 0, 0],
];
/** Like `snapshots`, but a transaction that only overwrites another one need not have seen it. */
export const prefixes: Forbidden = [
  [1, 0, 1, 0, 1],
  [1, 0, -1, 0, -1],
];
