import type { Value } from 'splitbrain';
import type { Position } from '../parts/position.js';
import type { Change } from './payload.js';
import type { RowSource } from './row-source.js';
import type { Row } from './snapshot.js';
import type { Store } from './store.js';

/** The data including entries that a leader has appended but does not show yet. */
export class UnshownRows implements RowSource {
  readonly #store: Store;
  readonly #rows = new Map<string, { readonly row: Row; readonly at: number }>();

  constructor(store: Store) {
    this.#store = store;
  }

  value(key: string): Value {
    return this.row(key)?.value ?? null;
  }

  /** Returns a row with the position of the entry that wrote it; undefined if it never existed. */
  row(key: string): Row | undefined {
    return this.#rows.get(key)?.row ?? this.#store.row(key);
  }

  keys(): Iterable<string> {
    return this.#store.keys(this.#rows.keys());
  }

  /** Adds the changes of an appended entry. */
  add({ term, at }: Position, changes: readonly Change[]): void {
    const own: Row['version'] = [term, at];
    for (const { key, row: value, version = own } of changes) {
      this.#rows.set(key, { row: { value, version }, at });
    }
  }

  /** Forgets changes up to here, because the store now has them. */
  shown(at: number): void {
    for (const [key, unshown] of this.#rows) if (unshown.at <= at) this.#rows.delete(key);
  }
}
