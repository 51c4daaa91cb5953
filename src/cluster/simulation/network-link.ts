import type { NetworkPlan } from '../../api/plan.js';
import type { Draws } from '../../base/random.js';
import type { LinkTrouble } from './link-trouble.js';

const NS_PER_MS = 1_000_000;

/** Mean of `1/(1-u) - 1` capped at 100, for u uniform in [0, 1): ln 101. A literal, so that every engine agrees. */
const TAIL_MEAN = 4.61512051684126;

/**
 * Maximum latency of a slowed link, in milliseconds. It is short so that the link is normal soon after it was healed.
 */
const MAX_SLOWED_MS = 1_000;

function slowed(latencyMs: number, latencyFactor: number): number {
  return Math.max(latencyMs, Math.min(latencyMs * latencyFactor, MAX_SLOWED_MS));
}

/** A directed link with its own random draws. It decides whether and when each message arrives. */
export class NetworkLink<Held> {
  readonly #plan: NetworkPlan;
  readonly #random: Draws;
  readonly #pace: number;
  readonly #distanceMs: number;
  /** Present faults of the link. */
  readonly trouble: LinkTrouble<Held>;
  /** Virtual time at which the last message arrives. Without reordering, no later message arrives before it. */
  #lastArrival = 0;

  /**
   * @param pace factor of the latency above its minimum
   * @param distanceMs latency because of the distance between the two ends
   */
  constructor(
    plan: NetworkPlan,
    random: Draws,
    pace: number,
    distanceMs: number,
    trouble: LinkTrouble<Held>,
  ) {
    this.#plan = plan;
    this.#random = random;
    this.#pace = pace;
    this.#distanceMs = distanceMs;
    this.trouble = trouble;
  }

  /** Draws whether the next message between nodes is lost; true if it is. */
  loses(): boolean {
    const { loss } = this.#plan;
    return this.trouble.loses() || (loss > 0 && this.#random.unit('loss') < loss);
  }

  /** Draws whether the message just sent arrives a second time; true if it does. */
  doubles(): boolean {
    const { duplication } = this.#plan;
    return duplication > 0 && this.#random.unit('duplication') < duplication;
  }

  /** Returns the time at which a message between nodes arrives if it is sent now. Times are virtual nanoseconds. */
  arrival(now: number): number {
    const at = now + this.#latency();
    this.#lastArrival = this.#plan.reordering ? at : Math.max(at, this.#lastArrival);
    return this.#lastArrival;
  }

  /**
   * Returns the arrival time of a message between a client and a node. They have a connection, so messages stay in
   * order.
   */
  connectionArrival(now: number): number {
    this.#lastArrival = Math.max(this.#lastArrival, now + this.#latency());
    return this.#lastArrival;
  }

  /**
   * Draws a latency in nanoseconds. It uses only sums, products and quotients, because logarithms can differ in the
   * last bit between machines.
   */
  #latency(): number {
    const { minLatencyMs, meanLatencyMs, latency } = this.#plan;
    const u = this.#random.unit('latency');
    const factor =
      latency === 'heavy-tailed' ? Math.min(1 / (1 - u) - 1, 100) / TAIL_MEAN : 2 * u * this.#pace;
    const latencyMs = minLatencyMs + meanLatencyMs * factor + this.#distanceMs;
    const { latencyFactor } = this.trouble;
    return Math.round((latencyFactor === 1 ? latencyMs : slowed(latencyMs, latencyFactor)) * NS_PER_MS);
  }
}
