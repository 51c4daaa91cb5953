/** Several transactions may hold a shared lock, but an exclusive one excludes all others. */
export type LockMode = 'shared' | 'exclusive';

/** The locks that transactions hold. */
export class Locks {
  /** For each lock its holders. */
  readonly #holders = new Map<string, Map<string, LockMode>>();

  /** Returns the other transactions that must first release a lock before this one can take it. */
  rivals(owner: string, lock: string, mode: LockMode): readonly string[] {
    const rivals: string[] = [];
    this.#holders.get(lock)?.forEach((held, holder) => {
      if (holder !== owner && (mode === 'exclusive' || held === 'exclusive')) rivals.push(holder);
    });
    return rivals;
  }

  /** Takes a lock, or makes a shared one exclusive. */
  take(owner: string, lock: string, mode: LockMode): void {
    const holders = this.#holders.get(lock) ?? new Map<string, LockMode>();
    this.#holders.set(lock, holders);
    if (holders.get(owner) !== 'exclusive') holders.set(owner, mode);
  }

  /** Releases all locks of a transaction. */
  release(owner: string): void {
    this.#holders.forEach((holders, lock) => {
      if (holders.delete(owner) && holders.size === 0) this.#holders.delete(lock);
    });
  }
}
