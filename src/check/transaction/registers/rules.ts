import type { Level } from '../judgement.js';

/** The requirements of a level of isolation, for transactions of which the order of versions must be found. */
export interface Rules {
  /** True if a transaction reads when it begins and writes when it ends, and others may end in between. */
  readonly hasSnapshots: boolean;
  /** True if a transaction must have ended before one begins that overwrites the same register. */
  readonly isolatesWriters: boolean;
  /**
   * The writes that a read must not miss: those from which its transaction has read `before` or at any time (`sources`), those that
   * lead to it by reads and the order of transactions (`causes`), or by any dependency (`all`).
   */
  readonly sees: 'nothing' | 'before' | 'sources' | 'causes' | 'all';
  /** Reads that must come before the writes that they miss. */
  readonly missing: 'none' | 'updates' | 'all';
}

const weak: Rules = { hasSnapshots: false, isolatesWriters: false, sees: 'nothing', missing: 'none' };
const serial: Rules = { ...weak, sees: 'all', missing: 'all' };

/** The requirements of each level, besides that writes, reads and the order of transactions form no cycle. */
export const rulesOf: Readonly<Record<Exclude<Level, 'read-uncommitted'>, Rules>> = {
  'read-committed': weak,
  'monotonic-atomic-view': { ...weak, sees: 'before' },
  'read-atomic': { ...weak, sees: 'sources' },
  'cursor-stability': { ...weak, sees: 'all', missing: 'updates' },
  causal: { ...weak, sees: 'causes' },
  'parallel-snapshot': { ...weak, sees: 'all' },
  prefix: { ...serial, hasSnapshots: true },
  snapshot: { ...serial, hasSnapshots: true, isolatesWriters: true },
  'repeatable-read': serial,
  serializable: serial,
};
