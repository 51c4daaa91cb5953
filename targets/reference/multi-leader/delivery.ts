import { GrowingVector, type VersionVector } from '../parts/version-vector.js';
import type { Write } from './write.js';

/**
 * Applies writes in an order that respects causality: a write waits until everything that its leader had seen is here
 * (Birman, Schiper and Stephenson, "Lightweight causal and atomic group multicast", ACM TOCS 1991). It can also apply
 * them as they arrive.
 */
export class CausalDelivery {
  readonly #waits: boolean;
  readonly #drops: boolean;
  readonly #apply: (write: Write) => void;
  #waiting: Write[] = [];
  readonly #seen = new GrowingVector();

  /**
   * @param waits false if writes are applied as they arrive
   * @param apply called for each write when its turn has come
   * @param drops for a planted bug: true if a write that must wait is dropped
   */
  constructor(waits: boolean, apply: (write: Write) => void, drops = false) {
    this.#waits = waits;
    this.#drops = drops;
    this.#apply = apply;
  }

  /** All writes that were applied, with those that their leaders had seen. */
  get seen(): VersionVector {
    return this.#seen.now;
  }

  /** Applies a write and all that waited for it. Returns false if the write itself must wait. */
  deliver(write: Write): boolean {
    if (!this.#isDue(write)) {
      if (!this.#drops) this.#waiting.push(write);
      return false;
    }
    this.#take(write);
    while (this.#waiting.length > 0) {
      const due = this.#waiting.findIndex((other) => this.#isDue(other));
      if (due < 0) break;
      for (const next of this.#waiting.splice(due, 1)) this.#take(next);
    }
    return true;
  }

  #isDue({ after }: Write): boolean {
    return !this.#waits || this.#seen.includesAll(after);
  }

  #take(write: Write): void {
    this.#apply(write);
    // Whoever waits has seen it all already.
    if (!this.#waits) this.#seen.join(write.after);
    this.#seen.add(write);
  }
}
