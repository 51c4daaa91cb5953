import type { Host, Timer } from 'splitbrain/replica';
import type { SingleLeaderBug } from './bugs.js';
import { Chain } from './chain.js';
import { Followers } from './followers.js';
import type { Confirmed } from './lag-monitor.js';
import type { AppendAnswer, AppendRequest, LeaderRequest, SnapshotRequest } from './leader-messages.js';
import { LeaderRounds } from './leader-rounds.js';
import type { Membership } from './membership.js';
import type { SingleLeaderOptions } from './options.js';
import { BATCH, type Progress } from './progress.js';
import type { ReplicatedLog } from './replicated-log.js';
import type { SnapshotCopies } from './snapshot-copies.js';
import { Star, type Topology } from './topology.js';

/** Callbacks of a leader. */
export interface LeadershipEvents {
  /** Called when the log is committed up to this index. */
  committed(at: number): void;
  /** Called when the leader hears from too few followers. */
  cutOff(): void;
  /** Called when another heartbeat has begun. */
  beat(): void;
}

/** Number of heartbeats within an election timeout. */
export const HEARTBEATS = 5;

/** One leader's term: it sends the log to the followers, and knows which entries are committed. */
export class Leadership {
  readonly term: number;
  readonly #host: Host;
  readonly #options: SingleLeaderOptions;
  readonly #bugs: ReadonlySet<SingleLeaderBug>;
  readonly #log: ReplicatedLog;
  readonly #membership: Membership;
  readonly #copies: SnapshotCopies;
  readonly #events: LeadershipEvents;
  readonly #followers: Followers;
  readonly #topology: Topology;
  readonly #rounds: LeaderRounds;
  #committed: number;
  #timer: Timer | undefined;
  #ended = false;

  constructor(
    host: Host,
    options: SingleLeaderOptions,
    bugs: ReadonlySet<SingleLeaderBug>,
    given: {
      term: number;
      log: ReplicatedLog;
      membership: Membership;
      copies: SnapshotCopies;
      committed: number;
    },
    events: LeadershipEvents,
  ) {
    const { log, membership } = given;
    this.term = given.term;
    this.#host = host;
    this.#options = options;
    this.#bugs = bugs;
    this.#log = log;
    this.#membership = membership;
    this.#copies = given.copies;
    this.#events = events;
    this.#committed = given.committed;
    this.#rounds = new LeaderRounds(host, options);
    this.#followers = new Followers(host, bugs, { membership, log });
    this.#topology =
      options.topology === 'chain'
        ? new Chain(host, options, bugs, membership, this.#followers)
        : new Star(membership, bugs, this.#followers);
    this.#beat();
  }

  /** Index of the last committed entry, as far as this leader knows. */
  get committed(): number {
    return this.#committed;
  }

  /** The node that answers reads in this leader's place, if there is one. */
  get tail(): string | undefined {
    return this.#topology.tail;
  }

  /** Sends the log also to these nodes, which are to become members. */
  teach(joining: readonly string[]): void {
    this.#followers.review(joining, { committed: this.#committed, round: this.#rounds.last });
  }

  /** Returns whether a node has all committed entries, except for at most one message. */
  isTaught(node: string): boolean {
    return this.#followers.isTaught(node, this.#committed);
  }

  /**
   * Returns whether so many members have the log up to this index that no leader can be elected without it, even if one
   * member is added or removed.
   */
  isSettled(at: number): boolean {
    return at <= this.#followers.settled;
  }

  /** Returns the same for an entry of its own term. */
  isTermSettled(): boolean {
    return this.#log.termAt(this.#followers.settled) === this.term;
  }

  /** Sends appended entries to the followers. */
  ship(): void {
    this.#followers.all.forEach((progress, node) => {
      if (this.#topology.isSentAtOnce(node)) this.#send(node, progress);
    });
    this.#log.sync(() => this.#advance());
    if (this.#countsUnsynced) this.#advance();
  }

  receive(from: string, { match, retry, round, stamp, echo }: AppendAnswer): void {
    const progress = this.#followers.get(from);
    if (!progress || this.#ended) return;
    progress.heardAt = this.#host.clock.monotonic();
    progress.round = Math.max(progress.round, round);
    if (stamp) progress.stamp = stamp;
    if (echo) progress.echo = echo;
    if (match !== undefined) {
      progress.match = Math.max(progress.match, match);
      progress.next = Math.max(progress.next, match + 1);
      this.#advance();
    } else if (retry === 0) this.#sendSnapshot(from, progress);
    else {
      progress.next = Math.max(1, Math.min(retry ?? 1, progress.next - 1));
      this.#send(from, progress);
    }
    this.#confirm();
  }

  /**
   * True if it knows all writes that earlier leaders acknowledged: this is so once an entry of its own term is
   * committed (Raft, section 8).
   */
  get isReady(): boolean {
    return this.#options.commitRule === 'replica-count' || this.#log.termAt(this.#committed) === this.term;
  }

  /**
   * Calls back with true once a quorum has answered a round that begins later than now, which proves that no other
   * leader was elected before; or with false when this node no longer leads. All requests that come while a round is
   * under way share the next one, which begins when that one is answered.
   */
  confirm(then: (leads: boolean) => void): void {
    this.#rounds.wait(then);
    if (!this.#rounds.isUnderWay) this.#shipRound();
    this.#confirm();
  }

  /** The last time at which it knew that no other leader had been elected, and knew all acknowledged writes. */
  get confirmed(): Confirmed {
    return this.#rounds.proof ?? { wall: -Infinity, monotonic: -Infinity };
  }

  /** The number of committed entries that each follower has not confirmed. */
  get entriesBehind(): Readonly<Record<string, number>> {
    const behind = [...this.#followers.all].map(([node, { match }]) => [
      node,
      Math.max(0, this.#committed - match),
    ]);
    return Object.fromEntries(behind) as Record<string, number>;
  }

  /** Returns whether, by the clock, no other leader can have been elected yet. */
  hasLease(): boolean {
    return this.#rounds.leaseMs > 0;
  }

  /** Acknowledges waiting writes without enough copies: the leader continues alone. */
  degrade(at: number): void {
    this.#commit(at);
  }

  end(): void {
    this.#ended = true;
    this.#timer?.cancel();
    this.#rounds.end();
  }

  #beat(): void {
    if (this.#ended) return;
    const { electionTimeoutMs } = this.#options;
    this.#timer = this.#host.after(electionTimeoutMs / HEARTBEATS, () => this.#beat());
    if (this.#isCutOff()) {
      this.#events.cutOff();
      return;
    }
    this.#events.beat();
    this.#topology.review(this.#committed, this.#log.last.at);
    // A node for which the leader waited may have left the chain.
    this.#advance();
    // Entries that were sent but not confirmed may be lost.
    for (const progress of this.#followers.all.values())
      progress.next = Math.min(progress.next, progress.match + 1);
    this.#shipRound();
  }

  #isCutOff(): boolean {
    const { demoteMs } = this.#options;
    if (demoteMs === 0) return false;
    const now = this.#host.clock.monotonic();
    const heard = this.#followers.heardSince(now - demoteMs);
    return heard < Math.max(this.#membership.copies, this.#membership.holders);
  }

  #shipRound(): void {
    this.#rounds.begin(this.#followers.all);
    this.#followers.all.forEach((progress, node) => this.#send(node, progress));
  }

  #send(node: string, progress: Progress): void {
    if (progress.next <= this.#log.start.at) {
      this.#sendSnapshot(node, progress);
      return;
    }
    const reach = this.#topology.reach(node, this.#committed);
    const most = Math.max(0, Math.min(BATCH, reach - progress.next + 1));
    const entries = this.#log.from(progress.next, most);
    const at = progress.next - 1;
    progress.next += entries.length;
    this.#tell<AppendRequest>(node, {
      type: 'append',
      term: this.term,
      commit: this.#committed,
      wallMs: this.#wallMs,
      round: this.#rounds.last,
      prev: { term: this.#log.termAt(at) ?? 0, at },
      entries,
    });
  }

  #sendSnapshot(node: string, progress: Progress): void {
    if (progress.isCopying) return;
    if (!this.#membership.has(node)) this.#host.probe?.('a learner needs a snapshot');
    progress.isCopying = true;
    this.#copies.make((snapshot) => {
      progress.isCopying = false;
      if (this.#ended) return;
      progress.next = snapshot.position.at + 1;
      this.#tell<SnapshotRequest>(node, {
        type: 'snapshot',
        term: this.term,
        commit: this.#committed,
        wallMs: this.#wallMs,
        round: this.#rounds.last,
        snapshot,
      });
    });
  }

  get #wallMs(): number {
    return this.#rounds.proof?.wall ?? 0;
  }

  /** Sends a message, and adds the news of the chain and the receiver's last stamp of its clock, if there are any. */
  #tell<Request extends LeaderRequest>(node: string, request: Request): void {
    const leaseMs = this.isReady ? this.#rounds.leaseMs : 0;
    const news = this.#topology.tell(node, { committed: this.#committed, leaseMs });
    const echo = this.#rounds.proof?.echoes?.get(node);
    // Most messages have neither, and copying the message takes as long as everything else.
    const isPlain = !news && !echo;
    this.#host.send(node, isPlain ? request : { ...news, ...request, ...(echo && { echo }) });
  }

  /** Commits the entries that now have enough copies. */
  #advance(): void {
    if (this.#ended) return;
    const { commitRule } = this.#options;
    const own = this.#countsUnsynced ? this.#log.last.at : this.#log.durable;
    const at = Math.min(this.#topology.held(own), this.#log.last.at);
    // Even enough copies of an older term's entry do not prevent a later leader from replacing it (Raft, section
    // 5.4.2).
    if (commitRule === 'current-term' && this.#log.termAt(at) !== this.term) return;
    this.#commit(at);
  }

  /** True if the leader counts its own copy of an entry before its disk has it. */
  get #countsUnsynced(): boolean {
    return this.#options.ackOn === 'receipt' || this.#bugs.has('commit-before-leader-fsync');
  }

  #commit(at: number): void {
    if (at <= this.#committed) return;
    this.#committed = at;
    this.#events.committed(at);
  }

  #confirm(): void {
    const answered = this.#followers.answeredBy(this.#membership.holders, this.#rounds.last);
    this.#rounds.answered(answered, this.isReady);
    if (this.#rounds.isAwaited) this.#shipRound();
  }
}
