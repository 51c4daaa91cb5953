// The isolation levels and session guarantees: their names, their hierarchy, and the reads that they forbid.

import type { Guarantee } from '../../../api/checker.js';
import type { Value } from '../../../history/event.js';

/** Reads that no history in Adya's model contains, so that every isolation level forbids them. */
const impossibleReads = [
  'garbage-read',
  'repeated-element',
  'future-read',
  'internal-inconsistency',
  'reordered-appends',
  'incompatible-order',
] as const;

/** Reads that read committed forbids: the impossible ones, G1a and G1b. */
const dirtyReads = ['aborted-read', 'dirty-update', 'intermediate-read', ...impossibleReads] as const;

/** Reads that no order of atomic transactions can explain. */
const nonatomicReads = [...dirtyReads, 'non-repeatable-read'] as const;

/** A kind of anomaly that a read proves without a dependency cycle. */
export type ReadAnomalyKind = (typeof nonatomicReads)[number];

/** A read that is anomalous by itself, or in combination with one other step. */
export interface ReadAnomaly {
  readonly kind: ReadAnomalyKind;
  /** The step that read. */
  readonly step: number;
  /** The other step of the proof: the write that was read, or a conflicting read. */
  readonly other?: number;
  /** Element or value that should not have been read. */
  readonly value?: Value;
  /** True if a dirty read explains it, although its kind is otherwise impossible: another transaction overwrote the reader's write. */
  readonly isOverwritten?: true;
}

/** Additional orders that a level can be required to respect: none, session order, or real time. */
export const orders = ['none', 'session', 'time'] as const;

/** An additional order. */
export type Order = (typeof orders)[number];

/** The definition of each isolation level, weakest first. Each lists the levels that it directly implies. */
export const isolationLevels = {
  /** PL-1 (Adya 1999). */
  'read-uncommitted': {
    name: 'read-uncommitted',
    meaning: 'Writes of different transactions are not interleaved: all keys order them the same way',
    implies: [],
    forbids: impossibleReads,
  },
  /** PL-2 (Adya 1999). */
  'read-committed': {
    name: 'read-committed',
    meaning: 'Transactions read only committed data',
    implies: ['read-uncommitted'],
    forbids: dirtyReads,
  },
  /** Bailis et al., "Highly available transactions", VLDB 2013. */
  'monotonic-atomic-view': {
    name: 'monotonic-atomic-view',
    meaning:
      'Once a transaction has read from another one, its later reads reflect all writes of that transaction',
    implies: ['read-committed'],
    forbids: dirtyReads,
  },
  /** Bailis et al., "Scalable atomic visibility with RAMP transactions", SIGMOD 2014. */
  'read-atomic': {
    name: 'read-atomic',
    meaning: 'A transaction sees either all or none of the writes of another one',
    implies: ['monotonic-atomic-view'],
    forbids: nonatomicReads,
  },
  /** PL-CS (Adya 1999). */
  'cursor-stability': {
    name: 'cursor-stability',
    meaning: 'No other transaction writes a key between a transaction’s read of that key and its own write',
    implies: ['read-committed'],
    forbids: dirtyReads,
  },
  /** Biswas and Enea, "On the complexity of checking transactional consistency", OOPSLA 2019. */
  causal: {
    name: 'transactional-causal-consistency',
    meaning:
      'A transaction sees all writes of its causal past: the transactions it read from, its session’s earlier ones, and their causal pasts',
    implies: ['read-atomic'],
    forbids: nonatomicReads,
  },
  /** Sovran et al., "Transactional storage for geo-replicated systems", SOSP 2011. */
  'parallel-snapshot': {
    name: 'parallel-snapshot-isolation',
    meaning:
      'Each transaction reads from a snapshot, and concurrent writers of a key cannot both commit, but snapshots may order independent transactions differently',
    implies: ['causal', 'read-atomic', 'cursor-stability'],
    forbids: nonatomicReads,
  },
  /** Burckhardt et al., "Global sequence protocol", ECOOP 2015. */
  prefix: {
    name: 'prefix-consistency',
    meaning: 'Each transaction reads from a prefix of a single commit order; updates may be lost',
    implies: ['causal', 'read-atomic'],
    forbids: nonatomicReads,
  },
  /** Berenson et al., "A critique of ANSI SQL isolation levels", SIGMOD 1995. Snapshots may be stale. */
  snapshot: {
    name: 'snapshot-isolation',
    meaning:
      'Each transaction reads from a consistent snapshot, and concurrent writers of a key cannot both commit',
    implies: ['parallel-snapshot', 'prefix'],
    forbids: nonatomicReads,
  },
  /** PL-2.99 (Adya 1999). */
  'repeatable-read': {
    name: 'repeatable-read',
    meaning: 'Transactions appear to run one at a time, except that predicate reads may see phantoms',
    implies: ['cursor-stability'],
    forbids: nonatomicReads,
  },
  /** PL-3 (Adya 1999). */
  serializable: {
    name: 'serializability',
    meaning: 'Transactions appear to run one at a time',
    implies: ['snapshot', 'repeatable-read'],
    forbids: nonatomicReads,
  },
} as const;

/** An isolation level. */
export type Level = keyof typeof isolationLevels;

/** The isolation levels, weakest first. */
export const levels = Object.keys(isolationLevels) as readonly Level[];

/** The name of an isolation guarantee. */
type IsolationGuarantee =
  | `${'' | 'strong-' | 'strong-session-'}${(typeof isolationLevels)[Level]['name']}`
  | 'strict-serializability';

/** Returns the name of a variant of a level, or undefined if that variant does not exist. */
export function guaranteeOf(level: Level, order: Order): IsolationGuarantee | undefined {
  const { name } = isolationLevels[level];
  if (order === 'time') return level === 'serializable' ? 'strict-serializability' : `strong-${name}`;
  // Causal consistency always includes session order.
  if (level === 'causal') return order === 'session' ? name : undefined;
  return order === 'session' ? `strong-session-${name}` : name;
}

/** Returns the guarantees that a variant of a level directly implies. */
export function impliedBy(level: Level, order: Order): readonly Guarantee[] {
  const weaker = order === 'time' ? 'session' : 'none';
  const names = isolationLevels[level].implies.map((implied) => guaranteeOf(implied, order));
  const itself = order === 'none' ? [] : [guaranteeOf(level, weaker)];
  const sessions = level === 'causal' ? Object.keys(sessionGuarantees) : [];
  const perKey = level === 'serializable' && order === 'time' ? ['per-key-linearizability'] : [];
  return [...names, ...itself, ...sessions, ...perKey].filter((name) => name !== undefined);
}

/**
 * The session guarantees (Terry et al., "Session guarantees for weakly consistent replicated data", PDIS 1994),
 * applied to transactions. A route leads backward from a transaction to those it must see, along wr edges (`read`)
 * and session order (`before`).
 */
export const sessionGuarantees = {
  'transactional-read-your-writes': {
    title: 'Read your writes (transactional)',
    meaning: 'A transaction sees the writes of earlier transactions in its session.',
    routes: [['before']],
  },
  'transactional-monotonic-reads': {
    title: 'Monotonic reads (transactional)',
    meaning: 'A transaction sees everything that earlier transactions in its session saw.',
    routes: [['before', 'read']],
  },
  'transactional-monotonic-writes': {
    title: 'Monotonic writes (transactional)',
    meaning: 'If a transaction is visible, so are the writes of earlier transactions in its session.',
    routes: [['read', 'before']],
  },
  'transactional-writes-follow-reads': {
    title: 'Writes follow reads (transactional)',
    meaning:
      'If a transaction is visible, so is everything that it and earlier transactions in its session read.',
    routes: [
      ['read', 'read'],
      ['read', 'before', 'read'],
    ],
  },
} as const;

/** Name of a session guarantee for transactions. */
export type SessionGuarantee = keyof typeof sessionGuarantees;
