import type { Guarantee } from '../../api/checker.js';
import { dirtyReads, impossibleReads, type Level, type OddReadKind, oddReads } from './judgement.js';
import type { Order } from './order-of-transactions.js';
import { sessionGuarantees } from './session-guarantees.js';

interface Described {
  /** Name of the guarantee if transactions need to follow no further order; absent if sessions always count. */
  readonly name?: string;
  /** Name with the order of sessions. */
  readonly session: string;
  /** Name with real time. */
  readonly time: string;
  readonly title: string;
  /** Meaning, as a sentence without its full stop. */
  readonly meaning: string;
  /** Levels that follow from it directly. */
  readonly implies: readonly Level[];
  /** Odd reads that it forbids. */
  readonly forbids: readonly OddReadKind[];
}

const named = <const Name extends string>(
  name: Name,
): { name: Name; session: `strong-session-${Name}`; time: `strong-${Name}` } => ({
  name,
  session: `strong-session-${name}`,
  time: `strong-${name}`,
});

/** The levels of isolation as guarantees, the weakest first. */
export const isolationLevels = {
  /** PL-1 (Adya 1999). */
  'read-uncommitted': {
    ...named('read-uncommitted'),
    title: 'Read uncommitted',
    meaning: 'The writes of transactions are not mixed: all objects have them in the same order',
    implies: [],
    forbids: impossibleReads,
  },
  /** PL-2 (Adya 1999). */
  'read-committed': {
    ...named('read-committed'),
    title: 'Read committed',
    meaning: 'Transactions read only what others have committed',
    implies: ['read-uncommitted'],
    forbids: dirtyReads,
  },
  /** Bailis and others, "Highly available transactions", VLDB 2013. */
  'monotonic-atomic-view': {
    ...named('monotonic-atomic-view'),
    title: 'Monotonic atomic view',
    meaning: 'Once a transaction has read from another one, its later reads show all of that one',
    implies: ['read-committed'],
    forbids: dirtyReads,
  },
  /** Bailis and others, "Scalable atomic visibility with RAMP transactions", SIGMOD 2014. */
  'read-atomic': {
    ...named('read-atomic'),
    title: 'Read atomic',
    meaning: 'Transactions see all writes of another one or none of them',
    implies: ['monotonic-atomic-view'],
    forbids: oddReads,
  },
  /** PL-CS (Adya 1999). */
  'cursor-stability': {
    ...named('cursor-stability'),
    title: 'Cursor stability',
    meaning: 'Between a transaction’s read of an object and its own write nobody else changes the object',
    implies: ['read-committed'],
    forbids: dirtyReads,
  },
  /** Biswas and Enea, "On the complexity of checking transactional consistency", OOPSLA 2019. */
  causal: {
    session: 'transactional-causal-consistency',
    time: 'strong-transactional-causal-consistency',
    title: 'Transactional causal consistency',
    meaning:
      'Transactions see all writes of those from which they have read, of earlier ones of their session, and of all on which these depend',
    implies: ['read-atomic'],
    forbids: oddReads,
  },
  /** Sovran and others, "Transactional storage for geo-replicated systems", SOSP 2011. */
  'parallel-snapshot': {
    ...named('parallel-snapshot-isolation'),
    title: 'Parallel snapshot isolation',
    meaning:
      'Each transaction reads a snapshot, and of two that change the same at once only one succeeds; but snapshots may disagree about the order of independent transactions',
    implies: ['causal', 'read-atomic', 'cursor-stability'],
    forbids: oddReads,
  },
  /** Burckhardt and others, "Global sequence protocol", ECOOP 2015. */
  prefix: {
    ...named('prefix-consistency'),
    title: 'Prefix consistency',
    meaning: 'Each transaction reads the data of one moment; updates may be lost',
    implies: ['causal', 'read-atomic'],
    forbids: oddReads,
  },
  /** Berenson and others, "A critique of ANSI SQL isolation levels", SIGMOD 1995. The moment need not be the transaction's beginning. */
  snapshot: {
    ...named('snapshot-isolation'),
    title: 'Snapshot isolation',
    meaning:
      'Each transaction reads the data of one moment, and of two that change the same at once only one succeeds',
    implies: ['parallel-snapshot', 'prefix'],
    forbids: oddReads,
  },
  /** PL-2.99 (Adya 1999). */
  'repeatable-read': {
    ...named('repeatable-read'),
    title: 'Repeatable read',
    meaning:
      'Transactions have the same results as if they had run one after the other, except that a condition may select other rows',
    implies: ['cursor-stability'],
    forbids: oddReads,
  },
  /** PL-3 (Adya 1999). */
  serializable: {
    name: 'serializability',
    session: 'strong-session-serializability',
    time: 'strict-serializability',
    title: 'Serializability',
    meaning: 'Transactions have the same results as if they had run one after the other',
    implies: ['snapshot', 'repeatable-read'],
    forbids: oddReads,
  },
} as const satisfies { readonly [level in Level]: Described };

type Levels = typeof isolationLevels;

/** Name of a guarantee that is a level of isolation. */
export type IsolationGuarantee =
  | Levels[Level]['session' | 'time']
  | Extract<Levels[Level], { readonly name: string }>['name'];

/** Returns the name of the guarantee that is a level with an additional order; undefined if there is none. */
export function guaranteeOf(level: Level, order: Order): IsolationGuarantee | undefined {
  const { name, session, time }: Described = isolationLevels[level];
  return { none: name, session, time }[order] as IsolationGuarantee | undefined;
}

/** Returns the guarantees that follow directly from a level with an additional order. */
export function impliedBy(level: Level, order: Order): readonly Guarantee[] {
  const weaker = order === 'time' ? 'session' : 'none';
  const names = isolationLevels[level].implies.map((one) => guaranteeOf(one, order));
  const itself = order === 'none' ? [] : [guaranteeOf(level, weaker)];
  const sessions = level === 'causal' ? Object.keys(sessionGuarantees) : [];
  const perKey = level === 'serializable' && order === 'time' ? ['per-key-linearizability'] : [];
  return [...names, ...itself, ...sessions, ...perKey].filter((name) => name !== undefined);
}
