// The faults of a directed link, and a model of how TCP reacts to them.

import { linkLatency, type LinkSettings } from '../../real/latency.js';

/** The maximum extra delay of data that a clogged link releases in `spread` mode. */
const SPREAD_MS = 20;
/** The initial retransmission timeout. As in TCP, it doubles with every retry. */
const INITIAL_RETRY_MS = 200;
/** The cap on the retransmission timeout, so that a connection recovers within a second after its link heals. */
const MAX_RETRY_MS = 1_000;
/** How long a sender retries without progress before it resets its connection. */
export const GIVE_UP_MS = 10_000;

/** The current state of a directed link. */
export class LinkCondition {
  /** Number of active partitions that block the link. */
  #partitions = 0;
  #settings: LinkSettings = {};
  readonly #waiting = new Set<(delayMs: number) => void>();

  partition(): void {
    this.#partitions++;
  }

  heal(): void {
    this.#partitions = Math.max(0, this.#partitions - 1);
  }

  impair(change: LinkSettings): void {
    const isSpread = this.#settings.clogged === 'spread';
    this.#settings = { ...this.#settings, ...change };
    if (this.isClogged) return;
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const release of waiting) release(isSpread ? Math.random() * SPREAD_MS : 0);
  }

  /** Whether the link has no faults and no latency, so that data can pass immediately. */
  get isTransparent(): boolean {
    const { clogged, latencyFactor = 1, loss, distanceMs } = this.#settings;
    return this.#partitions === 0 && !clogged && latencyFactor === 1 && !loss && !distanceMs;
  }

  get isClogged(): boolean {
    return Boolean(this.#settings.clogged);
  }

  /** Draws the delay of data that is sent now. */
  drawDelayMs(): number {
    const { minMs, maxMs } = linkLatency(this.#settings);
    return minMs + Math.random() * (maxMs - minMs);
  }

  /** Draws whether data that is sent now is lost. */
  loses(): boolean {
    return this.#partitions > 0 || Math.random() < (this.#settings.loss ?? 0);
  }

  /** Calls `release` with a delay when the link is unclogged. Returns a function that cancels this. */
  whenReleased(release: (delayMs: number) => void): () => void {
    this.#waiting.add(release);
    return () => this.#waiting.delete(release);
  }
}

interface TransmissionEvents {
  onArrival(): void;
  /** Called when retries have failed for too long. They continue until `stop` is called. */
  onGiveUp(): void;
}

/** Decides when data gets through, retransmitting with exponential backoff like TCP. */
export class Transmission {
  readonly #links: readonly LinkCondition[];
  readonly #events: TransmissionEvents;
  #cancel: (() => void) | undefined;
  #retryMs = INITIAL_RETRY_MS;
  #stalledSince: number | undefined;

  /** @param links the links that must all be passable at the same moment */
  constructor(links: readonly LinkCondition[], events: TransmissionEvents) {
    this.#links = links;
    this.#events = events;
  }

  /** Transmits after a delay, unless a transmission is already in progress. */
  send(delayMs: number): void {
    if (this.#cancel) return;
    const timer = setTimeout(() => this.#attempt(), delayMs);
    this.#cancel = () => clearTimeout(timer);
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #attempt(): void {
    this.#cancel = undefined;
    const clogged = this.#links.find(({ isClogged }) => isClogged);
    if (clogged) {
      this.#stalledSince = undefined;
      this.#cancel = clogged.whenReleased((delayMs) => {
        this.#cancel = undefined;
        this.send(delayMs);
      });
    } else if (this.#links.some((link) => link.loses())) {
      const now = performance.now();
      this.#stalledSince ??= now;
      this.send(this.#retryMs);
      this.#retryMs = Math.min(MAX_RETRY_MS, this.#retryMs * 2);
      if (now - this.#stalledSince > GIVE_UP_MS) this.#events.onGiveUp();
    } else {
      this.#stalledSince = undefined;
      this.#retryMs = INITIAL_RETRY_MS;
      this.#events.onArrival();
    }
  }
}
