import type { Cluster } from '../../api/cluster.js';

/**
 * The clock that a plan's times refer to, which starts with the workload. In a `lockstep` plan it stops while the
 * nemesis injects or heals a fault, so an operation that follows a fault in the plan also follows it in the run.
 */
export class PlanClock {
  readonly #cluster: Pick<Cluster, 'now' | 'after'>;
  readonly #lockstep: boolean;
  readonly #startedAt: number;
  /** The number of active holds, when the first of them started, and the total length of earlier holds. */
  #holds = 0;
  #heldSince = 0;
  #heldNs = 0;
  #waiting: (() => void)[] = [];

  constructor(cluster: Pick<Cluster, 'now' | 'after'>, lockstep: boolean) {
    this.#cluster = cluster;
    this.#lockstep = lockstep;
    this.#startedAt = cluster.now();
  }

  get elapsedMs(): number {
    return (this.#cluster.now() - this.#startedAt - this.#heldSoFar) / 1e6;
  }

  /** Runs an action after a delay in plan time. */
  after(delayMs: number, action: () => void): void {
    if (!this.#lockstep) {
      this.#cluster.after(delayMs, action);
      return;
    }
    const held = this.#heldSoFar;
    const dueMs = this.elapsedMs + delayMs;
    this.#cluster.after(delayMs, () => this.#fire(held, dueMs, action));
  }

  /** Stops the clock until the returned function is called. */
  hold(): () => void {
    if (!this.#lockstep) return () => {};
    if (this.#holds++ === 0) this.#heldSince = this.#cluster.now();
    return () => {
      if (--this.#holds > 0) return;
      this.#heldNs += this.#cluster.now() - this.#heldSince;
      for (const resume of this.#waiting.splice(0)) resume();
    };
  }

  #fire(heldBefore: number, dueMs: number, action: () => void): void {
    if (this.#holds > 0) this.#waiting.push(() => this.#fire(heldBefore, dueMs, action));
    else if (this.#heldNs > heldBefore) this.after(dueMs - this.elapsedMs, action);
    else action();
  }

  get #heldSoFar(): number {
    return this.#heldNs + (this.#holds > 0 ? this.#cluster.now() - this.#heldSince : 0);
  }
}
