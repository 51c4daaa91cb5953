import type { Judgement, Level, OddRead } from './judgement.js';
import { judgeLists, judgeSessionsOfLists } from './judge-lists.js';
import { analyseLists, witnessOf } from './lists.js';
import type { Order } from './order-of-transactions.js';
import { judgeSets, setsIn } from './judge-sets.js';
import { judgeRegisters, judgeSessionsOfRegisters } from './registers/judge-registers.js';
import { oddReadsOfRegisters } from './registers/odd-reads.js';
import type { SessionGuarantee } from './session-guarantees.js';
import { ADD, APPEND, chancesIn, READ, REMOVE, type Transactions, WRITE } from './transactions.js';
import { onceFor } from '../once-for.js';

/** Judges the transactions of a history by levels of isolation. */
export interface Judge {
  /** Number of reads that could have shown an anomaly. */
  readonly chances: number;
  readonly oddReads: readonly OddRead[];
  /** Returns cycles that prove that the history lacks a level. */
  readonly judge: (level: Level, order: Order) => Judgement;
  /** Returns cycles that prove that the history lacks a session guarantee. */
  readonly judgeSessions: (guarantee: SessionGuarantee) => Judgement;
  /** True if no transaction of a cycle is superfluous. */
  readonly hasSmallestProofs?: true;
  /**
   * Returns a read that shows that a write came after one of another transaction. Undefined if none is needed: these transactions
   * (`members`) have one themselves.
   */
  readonly witnessOf?: (step: number, from: number, members: ReadonlySet<number>) => number | undefined;
}

/** Returns the judge for the objects on which transactions act; made once. */
export const judgeObjects = onceFor((transactions: Transactions): Judge => ({
  chances: chancesIn(transactions),
  ...judgeFor(transactions),
}));

function judgeFor(transactions: Transactions): Omit<Judge, 'chances'> {
  if (isOfRows(transactions)) {
    return {
      oddReads: setsIn(transactions).oddReads,
      judge: (level, order) => judgeSets(transactions, level, order),
      judgeSessions: () => ({ cycles: [], why: 'Session guarantees are not judged for rows.' }),
    };
  }
  if (!isOfLists(transactions)) {
    return {
      oddReads: oddReadsOfRegisters(transactions),
      judge: (level, order) => judgeRegisters(transactions, level, order),
      judgeSessions: (guarantee) => judgeSessionsOfRegisters(transactions, guarantee),
      hasSmallestProofs: true,
    };
  }
  return {
    oddReads: analyseLists(transactions).oddReads,
    judge: (level, order) => judgeLists(transactions, level, order),
    judgeSessions: (guarantee) => judgeSessionsOfLists(transactions, guarantee),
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
