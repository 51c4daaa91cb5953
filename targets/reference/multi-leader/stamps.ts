import type { Clock } from 'splitbrain/replica';

/**
 * Gives writes their times, in milliseconds. The hybrid clock is the wall clock, but always later than everything that
 * was seen (Kulkarni and others, "Logical physical clocks", OPODIS 2014).
 */
export class Stamps {
  readonly #clock: Clock;
  readonly #isHybrid: boolean;
  #last = 0;

  constructor(clock: Clock, isHybrid: boolean) {
    this.#clock = clock;
    this.#isHybrid = isHybrid;
  }

  next(): number {
    const now = Math.round(this.#clock.wall());
    if (!this.#isHybrid) return now;
    this.#last = Math.max(now, this.#last + 1);
    return this.#last;
  }

  /** Notes the time of a write that was received. */
  see(stamp: number): void {
    this.#last = Math.max(this.#last, stamp);
  }
}
