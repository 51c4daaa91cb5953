import { type Host, SequenceMap } from 'splitbrain/replica';
import type { Confirmed } from './lag-monitor.js';
import type { SingleLeaderOptions } from './options.js';
import type { Progress, Stamp } from './progress.js';

/** The time at which a round of messages began. */
interface SentRound extends Confirmed {
  /** The last stamps of followers' clocks when the round began. */
  readonly echoes: ReadonlyMap<string, Stamp> | undefined;
}

/** A request that must know whether this node still leads. It does if a quorum answers this round. */
interface Waiting {
  readonly round: number;
  readonly then: (leads: boolean) => void;
}

/**
 * A leader's rounds of messages. The answers to a round prove that the node led when the round began (the read index of
 * Ongaro's thesis, section 6.4), and by the clock also for some time after that (its leases, section 6.4.1).
 */
export class LeaderRounds {
  readonly #host: Host;
  readonly #options: SingleLeaderOptions;
  readonly #sent = new SequenceMap<SentRound>();
  readonly #waiting: Waiting[] = [];
  #answered = 0;
  #proof: SentRound | undefined;
  /** Time before which no other leader can have been elected, by the clock of leases. */
  #leaseUntil = -Infinity;

  constructor(host: Host, options: SingleLeaderOptions) {
    this.#host = host;
    this.#options = options;
  }

  /** Number of the last round that has begun. */
  get last(): number {
    return this.#sent.next - 1;
  }

  /** True if the last round still waits for answers. */
  get isUnderWay(): boolean {
    return this.#answered < this.last;
  }

  /** True if a request waits for a round that has not begun, and no round is under way. */
  get isAwaited(): boolean {
    return !this.isUnderWay && (this.#waiting.at(0)?.round ?? 0) > this.last;
  }

  /** The newest answered round in which the leader knew all acknowledged writes. */
  get proof(): SentRound | undefined {
    return this.#proof;
  }

  /** Milliseconds for which no other leader can be elected, by the clock; 0 or less if one can. */
  get leaseMs(): number {
    const { clock } = this.#host;
    return this.#leaseUntil - (this.#options.leaseClock === 'wall' ? clock.wall() : clock.monotonic());
  }

  /** Begins another round. */
  begin(followers: ReadonlyMap<string, Progress>): void {
    const echoes = this.#options.lag === 'echoes' ? echoesOf(followers) : undefined;
    const { clock } = this.#host;
    this.#sent.add({ monotonic: clock.monotonic(), wall: clock.wall(), echoes });
  }

  /**
   * Calls back with true when a round has been answered that begins later than now, or with false when this node no
   * longer leads.
   */
  wait(then: (leads: boolean) => void): void {
    this.#waiting.push({ round: this.last + 1, then });
  }

  /**
   * Records that a quorum has answered all rounds up to this one.
   * @param isReady true if the leader knows all writes that were acknowledged before
   */
  answered(round: number, isReady: boolean): void {
    if (round <= this.#answered) return;
    const sent = this.#sent.get(round);
    if (sent) {
      this.#leaseUntil =
        (this.#options.leaseClock === 'wall' ? sent.wall : sent.monotonic) + this.#options.leaseMs;
      if (isReady) this.#proof = sent;
    }
    for (let old = this.#answered; old <= round; old++) this.#sent.delete(old);
    this.#answered = round;
    if (this.#waiting.length === 0) return;
    // Requests wait in the order of their rounds.
    const left = this.#waiting.findIndex((one) => one.round > round);
    for (const { then } of this.#waiting.splice(0, left < 0 ? Infinity : left)) then(true);
  }

  /** Ends all rounds, because this node no longer leads. */
  end(): void {
    for (const { then } of this.#waiting.splice(0)) then(false);
  }
}

function echoesOf(followers: ReadonlyMap<string, Progress>): ReadonlyMap<string, Stamp> {
  const echoes = new Map<string, Stamp>();
  for (const [node, { echo }] of followers) if (echo) echoes.set(node, echo);
  return echoes;
}
