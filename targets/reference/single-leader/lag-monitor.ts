import type { Host } from 'splitbrain/replica';
import type { SingleLeaderBug } from './bugs.js';
import type { LeaderRequest } from './leader-messages.js';
import type { SingleLeaderOptions } from './options.js';
import type { Stamp } from './progress.js';

/**
 * The time, by the leader's clocks, at which its last confirmed round of messages began. The answers to that round
 * prove that no other leader had been elected before.
 */
export interface Confirmed {
  readonly wall: number;
  readonly monotonic: number;
}

/** A node's answer when it is asked about lag. */
export interface Lag {
  /** The node's own lag, in milliseconds; null if it does not know. */
  readonly lagMs: number | null;
  /** For a leader: the number of committed entries that each follower has not confirmed. */
  readonly entries?: Readonly<Record<string, number>>;
}

/**
 * Estimates how far a node is behind its leader. The data that it shows are no older than that, provided that the
 * method is right.
 */
export class LagMonitor {
  readonly #host: Host;
  readonly #options: SingleLeaderOptions;
  readonly #bugs: ReadonlySet<SingleLeaderBug>;
  /** Number that distinguishes stamps of this life from those of an earlier one, whose clock began elsewhere. */
  readonly #life: number;
  /**
   * Times, by the leader's wall clock, at which it sent its last message, and the last one whose entries are all shown.
   */
  #heardWallMs = -Infinity;
  #shownWallMs = -Infinity;
  /** Time, by this node's own clock, from which it has shown all acknowledged writes. */
  #shownAtMs = -Infinity;

  constructor(host: Host, options: SingleLeaderOptions, bugs: ReadonlySet<SingleLeaderBug>) {
    this.#host = host;
    this.#options = options;
    this.#bugs = bugs;
    this.#life = options.lag === 'echoes' ? host.random() : 0;
  }

  /** Returns a stamp of this node's clock for an answer to the leader, which sends it back. */
  echo(): Stamp | undefined {
    if (this.#options.lag !== 'echoes') return undefined;
    return { life: this.#life, atMs: this.#host.clock.monotonic() };
  }

  /**
   * Processes the times in a leader's message.
   * @param isShown true if this node shows all entries that the leader had committed when it sent the message
   */
  heard({ wallMs, echo }: Pick<LeaderRequest, 'wallMs' | 'echo'>, isShown: boolean): void {
    this.#heardWallMs = wallMs;
    if (!isShown) return;
    this.#shownWallMs = wallMs;
    if (echo?.life !== this.#life) return;
    const sinceMs = this.#bugs.has('lag-from-receipt') ? this.#host.clock.monotonic() : echo.atMs;
    this.#shownAtMs = Math.max(this.#shownAtMs, sinceMs);
  }

  /**
   * Returns the lag in milliseconds; infinite if it is unknown.
   * @param confirmed only for a node that leads itself
   */
  lagMs(confirmed?: Confirmed): number {
    const { clock } = this.#host;
    switch (this.#options.lag) {
      case 'received':
        return confirmed ? 0 : this.#heardWallMs - this.#shownWallMs;
      case 'echoes':
        return clock.monotonic() - (confirmed?.monotonic ?? this.#shownAtMs);
      default:
        return clock.wall() - (confirmed?.wall ?? this.#shownWallMs);
    }
  }
}
