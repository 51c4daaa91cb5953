import type { LinkImpairment } from '../../api/cluster.js';
import { linkLatency } from '../link-latency.js';

/** Maximum extra delay of messages from a clogged link that are released in the mode `spread`, in milliseconds. */
const SPREAD_MS = 20;

/** Changes of a link: of its faults, and of the latency because of its length. */
export interface LinkChange extends LinkImpairment {
  readonly distanceMs?: number;
}

/** The present faults and the length of a directed link. */
export class LinkCondition {
  /** Number of active faults that cut the link. */
  #cuts = 0;
  #clogged: LinkImpairment['clogged'] = false;
  #latencyFactor = 1;
  #loss = 0;
  #distanceMs = 0;
  readonly #held = new Set<(delayMs: number) => void>();

  cut(): void {
    this.#cuts++;
  }

  heal(): void {
    this.#cuts = Math.max(0, this.#cuts - 1);
  }

  impair({ clogged, latencyFactor, loss, distanceMs }: LinkChange): void {
    if (distanceMs !== undefined) this.#distanceMs = distanceMs;
    if (latencyFactor !== undefined) this.#latencyFactor = latencyFactor;
    if (loss !== undefined) this.#loss = loss;
    if (clogged === undefined) return;
    const release = this.#clogged;
    this.#clogged = clogged;
    if (clogged) return;
    const held = [...this.#held];
    this.#held.clear();
    for (const goOn of held) goOn(release === 'spread' ? Math.random() * SPREAD_MS : 0);
  }

  /** True if the link has no fault and no length, so that data pass at once. */
  get isSound(): boolean {
    const isWell = this.#cuts === 0 && !this.#clogged && this.#latencyFactor === 1 && this.#loss === 0;
    return isWell && this.#distanceMs === 0;
  }

  /** True if the link holds back all data until it is released. */
  get isClogged(): boolean {
    return this.#clogged !== false;
  }

  /** Draws the latency that the link adds to data sent now, in milliseconds. */
  drawDelayMs(): number {
    const { leastMs, mostMs } = linkLatency(this.#latencyFactor, this.#distanceMs);
    return leastMs + Math.random() * (mostMs - leastMs);
  }

  /** Draws whether data sent now are lost; returns true if they are. */
  loses(): boolean {
    return this.#cuts > 0 || (this.#loss > 0 && Math.random() < this.#loss);
  }

  /**
   * Calls back when the link is no longer clogged, with the milliseconds to wait before sending. Returns a function
   * that cancels this.
   */
  whenReleased(goOn: (delayMs: number) => void): () => void {
    this.#held.add(goOn);
    return () => this.#held.delete(goOn);
  }
}
