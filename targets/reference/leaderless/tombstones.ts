import type { Host } from 'splitbrain/replica';
import { type Cell, isRegister } from './cell.js';

/** Returns whether a cell says that a record was deleted. */
const isTombstone = (cell: Cell): boolean => isRegister(cell) && cell.value === null && cell.version[0] > 0;

/**
 * Forgets deleted records after a grace period, so that they take no space. A replica that was away for longer still has the
 * record, and nobody can tell any more that it is older than the deletion.
 */
export class Tombstones {
  readonly #host: Host;
  readonly #graceMs: number;
  readonly #forget: (key: string, cell: Cell) => void;

  /**
   * @param graceMs time in milliseconds for which a deletion is remembered; 0 for ever
   * @param forget removes a key if it still holds this cell
   */
  constructor(host: Host, graceMs: number, forget: (key: string, cell: Cell) => void) {
    this.#host = host;
    this.#graceMs = graceMs;
    this.#forget = forget;
  }

  /** Called for each cell that a replica begins to hold. If it is a deletion, its grace period begins. */
  note(key: string, cell: Cell): void {
    if (this.#graceMs === 0 || !isTombstone(cell)) return;
    this.#host.after(this.#graceMs, () => {
      this.#host.probe?.('a deletion is forgotten');
      this.#forget(key, cell);
    });
  }
}
