// The concurrency control of each isolation level, and the lock table.

import type { Context, TransactionalOptions } from './options.js';

/** The mechanisms that an isolation level uses. */
export interface IsolationRules {
  /** The writes of other transactions that a read sees. */
  readonly visibility: 'uncommitted' | 'committed' | 'snapshot';
  /** True if a read takes a shared lock, which it holds until the transaction ends. */
  readonly locksReads: boolean;
  /** True if a write takes its exclusive lock immediately. Otherwise it is taken during prepare. */
  readonly locksWrites: boolean;
  /** True if a transaction aborts when a key that it read has changed since its snapshot. */
  readonly validatesReads: boolean;
  /** True if an insert or delete locks the whole predicate rather than one row, which prevents phantoms. */
  readonly locksPredicates: boolean;
}

/** Returns whether all reads of a transaction see a single committed state. */
export const hasConsistentReads = ({ isolation }: TransactionalOptions): boolean =>
  ['snapshot', 'serializable', 'strict-serializable'].includes(isolation);

/** Returns the rules of the configured isolation level, weakened by any planted bugs. */
export function isolationRules({ options: { isolation, conflicts }, bugs }: Context): IsolationRules {
  const isSerializable = isolation === 'serializable' || isolation === 'strict-serializable';
  const isOptimistic = isolation === 'snapshot' || (isSerializable && conflicts === 'validation');
  const committed = isOptimistic ? 'snapshot' : 'committed';
  return {
    visibility:
      isolation === 'read-uncommitted' || bugs.has('expose-uncommitted') ? 'uncommitted' : committed,
    locksReads: isSerializable && !isOptimistic && !bugs.has('read-without-lock'),
    locksWrites: !isOptimistic,
    validatesReads: isSerializable && isOptimistic && !bugs.has('skip-read-validation'),
    locksPredicates: isSerializable && !bugs.has('lock-rows-only'),
  };
}

/** Shared locks are compatible with each other. An exclusive lock conflicts with every other lock. */
export type LockMode = 'shared' | 'exclusive';

/** The locks that transactions hold in one partition. */
export class LockTable {
  /** For each lock, the mode in which each transaction holds it. */
  readonly #holders = new Map<string, Map<string, LockMode>>();

  /** Returns the other transactions that hold a lock in a conflicting mode. */
  blockers(owner: string, lock: string, mode: LockMode): readonly string[] {
    const blockers: string[] = [];
    this.#holders.get(lock)?.forEach((heldMode, holder) => {
      if (holder !== owner && (mode === 'exclusive' || heldMode === 'exclusive')) blockers.push(holder);
    });
    return blockers;
  }

  /** Grants or upgrades a lock without checking for conflicts. */
  grant(owner: string, lock: string, mode: LockMode): void {
    const holders = this.#holders.get(lock) ?? new Map<string, LockMode>();
    this.#holders.set(lock, holders);
    if (holders.get(owner) !== 'exclusive') holders.set(owner, mode);
  }

  releaseAll(owner: string): void {
    this.#holders.forEach((holders, lock) => {
      if (holders.delete(owner) && holders.size === 0) this.#holders.delete(lock);
    });
  }
}
