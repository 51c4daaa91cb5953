// The faults of a directed link, and a model of how TCP and UDP react to them.

import { linkLatency } from '../../real/latency.js';
import type { LinkChange } from '../../real/runtime.js';
import { afterChange, isSlowed, type LinkState, type Traffic } from '../link-state.js';

/** The maximum extra delay of data that a clogged link releases in `spread` mode. */
const SPREAD_MS = 20;
/** A clogged link drops datagrams beyond this number, like a full queue. */
const MAX_HELD = 10_000;
/** The initial retransmission timeout. As in TCP, it doubles with every retry. */
const INITIAL_RETRY_MS = 200;
/** The cap on the retransmission timeout, so that a connection recovers within a second after its link heals. */
const MAX_RETRY_MS = 1_000;
/** How long a sender retries without progress before it resets its connection. */
export const GIVE_UP_MS = 10_000;

/** The current state of a directed link. */
export class LinkCondition {
  /** Only data and attempts to connect are counted. A FIN or an RST says nothing about whether a link is in use. */
  readonly traffic: Traffic = { sent: 0, dropped: 0, delayed: 0, resets: 0 };
  #state: LinkState = {};
  readonly #waiting = new Set<(delayMs: number) => void>();

  change(change: LinkChange): void {
    const isSpread = this.#state.clogged === 'spread';
    this.#state = afterChange(this.#state, change);
    if (this.isClogged) return;
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const release of waiting) release(isSpread ? Math.random() * SPREAD_MS : 0);
  }

  /** Whether the link has no faults and no latency, so that data can pass immediately. */
  get isTransparent(): boolean {
    const { partitions, loss, distanceMs } = this.#state;
    return !partitions && !loss && !distanceMs && !isSlowed(this.#state);
  }

  get isPartitioned(): boolean {
    return Boolean(this.#state.partitions);
  }

  get isClogged(): boolean {
    return Boolean(this.#state.clogged);
  }

  /** Counts something that enters the link now. */
  countSent(): void {
    this.traffic.sent++;
    if (isSlowed(this.#state)) this.traffic.delayed++;
  }

  /** Draws the delay of data that is sent now. */
  drawDelayMs(): number {
    const { minMs, maxMs } = linkLatency(this.#state);
    return minMs + Math.random() * (maxMs - minMs);
  }

  /** Draws whether data that is sent now is lost. */
  loses(): boolean {
    return this.isPartitioned || Math.random() < (this.#state.loss ?? 0);
  }

  /** Calls `deliver` when a datagram that is sent now arrives, unless it is lost. Datagrams may overtake each other. */
  carryDatagram(deliver: () => void): void {
    const arrive = (): void => (this.isPartitioned ? void this.traffic.dropped++ : deliver());
    this.countSent();
    if (this.isTransparent) deliver();
    else if (this.loses() || this.#waiting.size >= MAX_HELD) this.traffic.dropped++;
    else if (this.isClogged) this.whenReleased((delayMs) => setTimeout(arrive, delayMs));
    else setTimeout(arrive, this.drawDelayMs());
  }

  /** Calls `release` with a delay when the link is unclogged. Returns a function that cancels this. */
  whenReleased(release: (delayMs: number) => void): () => void {
    this.#waiting.add(release);
    return () => this.#waiting.delete(release);
  }
}

interface TransmissionEvents {
  onArrival(): void;
  /** Called for each link on which an attempt is lost. */
  onLoss?(link: LinkCondition): void;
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
      return;
    }
    const lossy = this.#links.filter((link) => link.loses());
    if (lossy.length > 0) {
      for (const link of lossy) this.#events.onLoss?.(link);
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
