import { memoize } from '../../base/memoize.js';
import { checkLists, checkSessionsOfLists } from './judge-lists.js';
import { checkSets, setsIn } from './judge-sets.js';
import type { GuaranteeResult, Level, OddRead } from './judgement.js';
import { analyseLists, witnessOf } from './lists.js';
import type { Order } from './order-of-transactions.js';
import { checkRegisters, checkSessionsOfRegisters } from './registers/judge-registers.js';
import { oddReadsOfRegisters } from './registers/odd-reads.js';
import type { SessionGuarantee } from './session-guarantees.js';
import { ADD, APPEND, chancesIn, READ, REMOVE, type Transactions, WRITE } from './transactions.js';

/** Judges the transactions of a history by levels of isolation. */
export interface Check {
  /** Number of reads that could have shown an anomaly. */
  readonly checked: number;
  readonly oddReads: readonly OddRead[];
  /** Returns cycles that prove that the history lacks a level. */
  readonly check: (level: Level, order: Order) => GuaranteeResult;
  /** Returns cycles that prove that the history lacks a session guarantee. */
  readonly checkSessions: (guarantee: SessionGuarantee) => GuaranteeResult;
  /** True if no transaction of a cycle is superfluous. */
  readonly hasSmallestProofs?: true;
  /**
   * Returns a read that shows that a write came after one of another transaction. Undefined if none is needed: these transactions
   * (`members`) have one themselves.
   */
  readonly witnessOf?: (step: number, from: number, members: ReadonlySet<number>) => number | undefined;
}

/** Returns the judge for the objects on which transactions act; made once. */
export const checkObjects = memoize((transactions: Transactions): Check => ({
  checked: chancesIn(transactions),
  ...checkFor(transactions),
}));

function checkFor(transactions: Transactions): Omit<Check, 'checked'> {
  if (isOfRows(transactions)) {
    return {
      oddReads: setsIn(transactions).oddReads,
      check: (level, order) => checkSets(transactions, level, order),
      checkSessions: () => ({ cycles: [], why: 'Session guarantees are not judged for rows.' }),
    };
  }
  if (!isOfLists(transactions)) {
    return {
      oddReads: oddReadsOfRegisters(transactions),
      check: (level, order) => checkRegisters(transactions, level, order),
      checkSessions: (guarantee) => checkSessionsOfRegisters(transactions, guarantee),
      hasSmallestProofs: true,
    };
  }
  return {
    oddReads: analyseLists(transactions).oddReads,
    check: (level, order) => checkLists(transactions, level, order),
    checkSessions: (guarantee) => checkSessionsOfLists(transactions, guarantee),
    witnessOf: (step, from, members) => witnessOf(transactions, step, from, members),
  };
}

/** Returns whether the objects are lists. Where no transaction writes, only the results of reads show that. */
function isOfLists({ does, values }: Transactions): boolean {
  if (does.includes(WRITE)) return false;
  return does.includes(APPEND) || values.some((value, step) => does[step] === READ && Array.isArray(value));
}

/** Returns whether the objects are groups of rows. */
export const isOfRows = ({ does }: Transactions): boolean => does.includes(ADD) || does.includes(REMOVE);
