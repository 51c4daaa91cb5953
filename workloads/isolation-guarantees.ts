import { isolationCheckers, perKeyLinearizability, sessionCheckers } from 'splitbrain/checkers';

/** All levels of isolation that transactions can have. */
export const isolationGuarantees = [...isolationCheckers, perKeyLinearizability].map(
  ({ guarantee }) => guarantee,
);

/** The session guarantees that transactions on lists and registers can show. */
export const sessionGuarantees = sessionCheckers.map(({ guarantee }) => guarantee);

/** The levels and the session guarantees together. */
export const guaranteesOfLists = [...isolationGuarantees, ...sessionGuarantees];
