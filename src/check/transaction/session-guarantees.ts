/**
 * The session guarantees of Terry and others ("Session guarantees for weakly consistent replicated data", PDIS 1994) for transactions,
 * each with the routes that lead backwards from a transaction to those that it must have seen.
 */
export const sessionGuarantees = {
  'transactional-read-your-writes': {
    title: 'Read your writes, in transactions',
    meaning: 'Transactions see what earlier ones of their session wrote.',
    routes: [['before']],
  },
  'transactional-monotonic-reads': {
    title: 'Monotonic reads, in transactions',
    meaning: 'Transactions see what earlier ones of their session saw.',
    routes: [['before', 'read']],
  },
  'transactional-monotonic-writes': {
    title: 'Monotonic writes, in transactions',
    meaning: 'Where a transaction is seen, so is what earlier ones of its session wrote.',
    routes: [['read', 'before']],
  },
  'transactional-writes-follow-reads': {
    title: 'Writes follow reads, in transactions',
    meaning: 'Where a transaction is seen, so is what it and earlier ones of its session had seen.',
    routes: [
      ['read', 'read'],
      ['read', 'before', 'read'],
    ],
  },
} as const;

/** Name of a session guarantee for transactions. */
export type SessionGuarantee = keyof typeof sessionGuarantees;
