import type { Host } from 'splitbrain/replica';
import { type Configuration, firstMembers, type PlacedConfiguration } from '../parts/configuration.js';
import type { SingleLeaderBug } from './bugs.js';
import { copiesNeeded, holdersNeeded, type SingleLeaderOptions, votesNeeded } from './options.js';
import type { ReplicatedLog } from './replicated-log.js';

/**
 * The members, and the sizes of their quorums. A node uses the newest configuration in its log, committed or not
 * (Ongaro's thesis, section 4.1). Any quorums of two successive configurations overlap; a node that waited for the
 * commit would learn of the new one too late.
 */
export class Membership {
  readonly #host: Host;
  readonly #options: SingleLeaderOptions;
  readonly #bugs: ReadonlySet<SingleLeaderBug>;
  readonly #log: ReplicatedLog;
  readonly #first: PlacedConfiguration;

  constructor(
    host: Host,
    options: SingleLeaderOptions,
    bugs: ReadonlySet<SingleLeaderBug>,
    log: ReplicatedLog,
  ) {
    this.#host = host;
    this.#options = options;
    this.#bugs = bugs;
    this.#log = log;
    this.#first = { members: firstMembers(host.nodes, options), order: 0, at: 0 };
  }

  /** The newest configuration. */
  get now(): PlacedConfiguration {
    return this.#log.configuration ?? this.#first;
  }

  get members(): readonly string[] {
    return this.now.members;
  }

  has(node: string): boolean {
    return this.members.includes(node);
  }

  /**
   * Returns whether a node may stand for election. It may if it is a member, or if the entry that removed it may not be
   * committed: it can be the only node that has that entry.
   */
  mayLead(node: string, committed: number): boolean {
    const { at, members } = this.now;
    return members.includes(node) || (at > committed && this.#before(at).members.includes(node));
  }

  /** Number of members that must store a write. */
  get copies(): number {
    return copiesNeeded(this.#options, this.#count, this.#host.nodes.length);
  }

  /** Number of members that must vote for a new leader. */
  get votes(): number {
    return votesNeeded(this.#options, this.#count, this.#host.nodes.length);
  }

  /** Number of members whose answers prove that no other leader has been elected yet. */
  get holders(): number {
    return holdersNeeded(this.#options, this.#count, this.#host.nodes.length);
  }

  get #count(): number {
    return (this.#bugs.has('stale-quorum-size') ? this.#first : this.now).members.length;
  }

  #before(at: number): Configuration {
    return this.#log.configurationUpTo(at - 1) ?? this.#first;
  }
}
