import type { Cluster } from '../../api/cluster.js';

/**
 * The time to which a plan refers, counted from the start of its operations. In a plan with `lockstep` it stands still
 * while the nemesis is at work. An operation that follows a fault in the plan therefore also follows it in the run,
 * however long the fault took to inject.
 */
export class PlanClock {
  readonly #cluster: Pick<Cluster, 'now' | 'after'>;
  readonly #lockstep: boolean;
  readonly #beganAt: number;
  /**
   * Number of reasons to stand still now; the time at which the first of them began; and nanoseconds that the clock
   * stood still before that.
   */
  #holds = 0;
  #since = 0;
  #heldNs = 0;
  #waiting: (() => void)[] = [];

  constructor(cluster: Pick<Cluster, 'now' | 'after'>, lockstep: boolean) {
    this.#cluster = cluster;
    this.#lockstep = lockstep;
    this.#beganAt = cluster.now();
  }

  get elapsedMs(): number {
    return (this.#cluster.now() - this.#beganAt - this.#heldSoFar) / 1e6;
  }

  /** Calls back when this many milliseconds of the plan's time have passed. */
  after(delayMs: number, action: () => void): void {
    if (!this.#lockstep) {
      this.#cluster.after(delayMs, action);
      return;
    }
    const held = this.#heldSoFar;
    const dueMs = this.elapsedMs + delayMs;
    this.#cluster.after(delayMs, () => this.#arrive(held, dueMs, action));
  }

  /** Stops the clock until the returned function is called. */
  hold(): () => void {
    if (!this.#lockstep) return () => {};
    if (this.#holds++ === 0) this.#since = this.#cluster.now();
    return () => {
      if (--this.#holds > 0) return;
      this.#heldNs += this.#cluster.now() - this.#since;
      for (const goOn of this.#waiting.splice(0)) goOn();
    };
  }

  #arrive(heldBefore: number, dueMs: number, action: () => void): void {
    if (this.#holds > 0) this.#waiting.push(() => this.#arrive(heldBefore, dueMs, action));
    else if (this.#heldNs > heldBefore) this.after(dueMs - this.elapsedMs, action);
    else action();
  }

  get #heldSoFar(): number {
    return this.#heldNs + (this.#holds > 0 ? this.#cluster.now() - this.#since : 0);
  }
}
