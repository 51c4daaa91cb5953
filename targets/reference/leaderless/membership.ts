import { type Body, type Host, RecordLog } from 'splitbrain/replica';
import type { LeaderlessBug } from './bugs.js';
import { type Configuration, firstConfiguration } from './configuration.js';
import type { LeaderlessOptions } from './options.js';

/** The membership as a node stores it on disk. */
interface MembershipRecord {
  readonly configuration: Configuration;
  /**
   * Epoch in which the node's current membership began, if it has copied the data that it needs for that membership.
   */
  readonly readyFor: number;
}

/**
 * The members, as this node knows them. Each request names its epoch, and a node answers only requests of its own
 * epoch. Once enough nodes have moved on to the next epoch, no quorum is left in an old one. A node moves on only when
 * its disk holds the new configuration.
 */
export class Membership {
  readonly #host: Host;
  readonly #options: LeaderlessOptions;
  readonly #bugs: ReadonlySet<LeaderlessBug>;
  readonly #records: RecordLog<MembershipRecord>;
  readonly #changed: () => void;
  #now: MembershipRecord;
  /** Newest record that is being written to the disk. */
  #next: MembershipRecord;
  #members: readonly string[];

  /** @param changed called whenever the configuration has changed, or this node has copied the data that it needs */
  constructor(host: Host, options: LeaderlessOptions, bugs: ReadonlySet<LeaderlessBug>, changed: () => void) {
    this.#host = host;
    this.#options = options;
    this.#bugs = bugs;
    this.#changed = changed;
    this.#records = new RecordLog(host, 'members');
    const first = { configuration: firstConfiguration(host.nodes, options), readyFor: 0 };
    this.#now = this.#records.recover().at(-1) ?? first;
    this.#next = this.#now;
    this.#members = this.#inOrder();
  }

  get configuration(): Configuration {
    return this.#now.configuration;
  }

  /** Names of the members, in the cluster's order. */
  get members(): readonly string[] {
    return this.#members;
  }

  get epoch(): number {
    return this.configuration.epoch;
  }

  /** True if this node has everything that was written before it became a member, and so may answer requests. */
  get isReady(): boolean {
    const since = this.configuration.since[this.#host.id];
    if (this.#joinsAtOnce || this.#bugs.has('join-without-bootstrap')) return true;
    return since === undefined || since === this.#now.readyFor;
  }

  /** True if it is a member that has not yet copied what was written before. */
  get mustCopy(): boolean {
    return this.configuration.since[this.#host.id] !== undefined && !this.isReady;
  }

  /** Switches to a newer configuration once it is durable. */
  adopt(configuration: Configuration): void {
    if (configuration.epoch <= this.#next.configuration.epoch) return;
    this.#host.log(
      `epoch ${configuration.epoch}: ${Object.keys(configuration.since).join(', ')} are members`,
    );
    this.#keep({ ...this.#next, configuration });
  }

  /** Records that the node has copied all data that it needs for its membership since that epoch. */
  copied(since: number): void {
    this.#keep({ ...this.#next, readyFor: since });
  }

  /**
   * Returns whether this node answers a request of this epoch: only if it is its own. Otherwise the node that is behind
   * is told the newer configuration.
   */
  admits(from: string, epoch: number): boolean {
    if (epoch === this.epoch) return true;
    if (epoch < this.epoch) {
      this.#host.probe?.('a request of an older epoch arrives');
      this.tell(from);
    } else this.#host.send(from, { type: 'which-members' });
    return this.#joinsAtOnce || this.#bugs.has('any-epoch');
  }

  get #joinsAtOnce(): boolean {
    return this.#options.join === 'immediate';
  }

  /** Sends the current configuration to a node. */
  tell(node: string): void {
    const { configuration } = this;
    this.#host.send(node, { type: 'members-are', configuration } satisfies Body);
  }

  #keep(record: MembershipRecord): void {
    this.#next = record;
    this.#records.append(record);
    this.#records.sync(() => {
      this.#now = record;
      this.#members = this.#inOrder();
      this.#changed();
    });
  }

  #inOrder(): readonly string[] {
    return this.#host.nodes.filter((node) => this.configuration.since[node] !== undefined);
  }
}
