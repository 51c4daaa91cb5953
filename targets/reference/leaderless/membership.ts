// Membership changes that preserve quorum intersection.
//
// Each configuration has an epoch. Every request carries its epoch, and a node serves only requests from its current
// one. The membership coordinator adds or removes one node at a time, and waits until the previous epoch is fenced (too
// few nodes remain in it to form a quorum) and an added node has bootstrapped (copied the data of a read quorum). As long
// as w + r exceeds the number of members, every read quorum therefore contains every acknowledged write, in every epoch.

import { type Body, ErrorCode, RecordLog } from 'splitbrain/replica';
import { initialMembers } from '../parts/cluster.js';
import { errorResponse, type Reply, unavailable } from '../parts/replica-context.js';
import type { Cell } from './cell.js';
import type { Context, LeaderlessOptions } from './options.js';
import type { Storage } from './storage.js';

/** Interval at which announcements and bootstrap requests are retransmitted. */
const RETRY_MS = 100;

interface Configuration {
  readonly epoch: number;
  /** The members, each with the epoch in which it joined. */
  readonly since: Readonly<Record<string, number>>;
  /** The members of the previous epoch. */
  readonly before: readonly string[];
}

/** The membership state that a node stores on disk. */
interface MembershipRecord {
  readonly configuration: Configuration;
  /** The join epoch for which this node last completed a bootstrap. */
  readonly readyFor: number;
}

/** An operator's request to change the members. Commands with higher numbers supersede it. */
interface MembersCommand extends Body {
  readonly nodes: readonly string[];
  readonly number: number;
}

/** Returns the maximum number of members. If quorums intersect initially, the limit ensures that they always do. */
export function maxMembers({ w, r, join, spares }: LeaderlessOptions, nodeCount: number): number {
  const doQuorumsIntersect = w + r > nodeCount - spares;
  return join === 'bootstrap' && doQuorumsIntersect ? Math.min(nodeCount, w + r - 1) : nodeCount;
}

const joinedIn = (epoch: number, members: readonly string[]): Configuration['since'] =>
  Object.fromEntries(members.map((node) => [node, epoch]));

/** One node's view of the membership. A new configuration takes effect only after it is durable. */
export class Membership {
  readonly #context: Context;
  readonly #storage: Storage;
  readonly #onNewEpoch: (epoch: number) => void;
  readonly #log: RecordLog<MembershipRecord>;
  /** Present only on the first node. */
  readonly #coordinator: MembershipCoordinator | undefined;
  #durable: MembershipRecord;
  /** The newest record, which may still be waiting for its fsync. */
  #latest: MembershipRecord;
  #members: readonly string[];
  /** The epoch of the latest bootstrap attempt, and the members whose data it has copied. */
  #bootstrapEpoch = -1;
  readonly #copiedFrom = new Set<string>();

  constructor(context: Context, storage: Storage, onNewEpoch: (epoch: number) => void) {
    const { host, options } = context;
    this.#context = context;
    this.#storage = storage;
    this.#onNewEpoch = onNewEpoch;
    this.#log = new RecordLog(host, 'members');
    const before = initialMembers(host.nodes, options.spares);
    const initial = { configuration: { epoch: 0, since: joinedIn(0, before), before }, readyFor: 0 };
    this.#durable = this.#latest = this.#log.recover().at(-1) ?? initial;
    this.#members = this.#listMembers();
    if (host.id === host.nodes[0] && options.join === 'bootstrap') {
      this.#coordinator = new MembershipCoordinator(context, this);
    }
    this.#startBootstrap();
  }

  get configuration(): Configuration {
    return this.#durable.configuration;
  }

  get epoch(): number {
    return this.configuration.epoch;
  }

  /** The current members, in cluster order. */
  get members(): readonly string[] {
    return this.#members;
  }

  /** Returns whether this node can serve a read. */
  acceptsRead(from: string, request: Body): boolean {
    return this.acceptsWrite(from, request) && !this.#needsBootstrap;
  }

  /** Returns whether a request is from the current epoch. If not, the node that is behind gets the newer configuration. */
  acceptsWrite(from: string, request: Body): boolean {
    const { host, options, bugs } = this.#context;
    const epoch = request['epoch'] as number;
    if (epoch === this.epoch) return true;
    if (epoch < this.epoch) {
      host.probe?.('request from a stale epoch');
      this.#sendConfiguration(from);
    } else host.send(from, { type: 'which-members' });
    return options.join === 'immediate' || bugs.has('any-epoch');
  }

  /** Switches to a configuration, unless it is outdated. */
  adopt(configuration: Configuration): void {
    const { epoch, since } = configuration;
    if (epoch <= this.#latest.configuration.epoch) return;
    this.#context.host.log(`epoch ${epoch}: members are ${Object.keys(since).join(', ')}`);
    this.#persist({ ...this.#latest, configuration });
  }

  /** Handles a membership message. Returns false for any other message. */
  receive(from: string, body: Body, reply: Reply): boolean {
    switch (body.type) {
      case 'members':
        this.#execute(body as MembersCommand, reply);
        return true;
      case 'members-are':
        this.#onConfiguration(from, body['configuration'] as Configuration, body['asks'] === true);
        return true;
      case 'which-members':
        this.#sendConfiguration(from);
        return true;
      case 'knows-members':
        this.#coordinator?.onAck(from, body);
        return true;
      case 'copy':
        if (this.acceptsRead(from, body)) {
          const cells = Object.fromEntries(this.#storage.cells);
          this.#context.host.send(from, { type: 'copied', epoch: body['epoch'], cells });
        }
        return true;
      case 'copied':
        this.#onBootstrapData(from, body);
        return true;
      default:
        return false;
    }
  }

  #execute(command: MembersCommand, reply: Reply): void {
    const { host, options } = this.#context;
    if (options.join === 'immediate') {
      const { nodes, number: epoch } = command;
      this.adopt({ epoch, since: joinedIn(epoch, nodes), before: this.members });
      reply({ type: 'members_ok' });
    } else if (this.#coordinator) this.#coordinator.execute(command, reply);
    else reply(unavailable(`the membership coordinator is ${host.nodes[0]}`));
  }

  #onConfiguration(from: string, configuration: Configuration, wantsAck: boolean): void {
    const { epoch } = configuration;
    this.adopt(configuration);
    if (!wantsAck || epoch !== this.epoch) return;
    this.#context.host.send(from, { type: 'knows-members', epoch, isReady: !this.#needsBootstrap });
  }

  #sendConfiguration(node: string): void {
    this.#context.host.send(node, { type: 'members-are', configuration: this.configuration });
  }

  #persist(record: MembershipRecord): void {
    this.#latest = record;
    this.#log.append(record);
    this.#log.sync(() => {
      const previousEpoch = this.epoch;
      this.#durable = record;
      this.#members = this.#listMembers();
      const isNewEpoch = this.epoch !== previousEpoch;
      if (isNewEpoch) this.#onNewEpoch(this.epoch);
      this.#startBootstrap();
      if (isNewEpoch) this.#coordinator?.onNewEpoch();
    });
  }

  #listMembers(): readonly string[] {
    return this.#context.host.nodes.filter((node) => this.configuration.since[node] !== undefined);
  }

  get #peers(): readonly string[] {
    return this.members.filter((node) => node !== this.#context.host.id);
  }

  /** True if this node is a member but may lack writes from before it joined. */
  get #needsBootstrap(): boolean {
    const { host, options, bugs } = this.#context;
    const since = this.configuration.since[host.id];
    if (since === undefined || since === this.#durable.readyFor) return false;
    return options.join === 'bootstrap' && !bugs.has('join-without-bootstrap');
  }

  /**
   * Copies the data of a read quorum, which gives every acknowledged write one more replica to offset the additional
   * member. The sources respond in the new epoch, so they cannot acknowledge an old-epoch write after the copy.
   */
  #startBootstrap(): void {
    if (!this.#needsBootstrap || this.#bootstrapEpoch === this.epoch) return;
    this.#bootstrapEpoch = this.epoch;
    this.#copiedFrom.clear();
    this.#requestData(this.epoch);
  }

  #requestData(epoch: number): void {
    const { host } = this.#context;
    if (epoch !== this.epoch || !this.#needsBootstrap) return;
    for (const node of this.#peers) if (!this.#copiedFrom.has(node)) host.send(node, { type: 'copy', epoch });
    host.after(RETRY_MS, () => this.#requestData(epoch));
  }

  #onBootstrapData(from: string, { epoch, cells }: Body): void {
    const { host, options } = this.#context;
    if (epoch !== this.epoch || !this.#needsBootstrap) return;
    const entries = Object.entries(cells as Readonly<Record<string, Cell>>);
    let pending = entries.length + 1;
    const onStored = (): void => {
      if (--pending > 0 || epoch !== this.epoch || !this.#needsBootstrap) return;
      this.#copiedFrom.add(from);
      if (this.#copiedFrom.size < Math.min(options.r, this.#peers.length)) return;
      host.probe?.('new member bootstrapped');
      this.#persist({ ...this.#latest, readyFor: this.configuration.since[host.id] as number });
    };
    for (const [key, cell] of entries) this.#storage.store(key, cell, onStored);
    onStored();
  }
}

/**
 * Executes an operator's membership commands. It runs only on the first node, so decisions cannot conflict, and the
 * membership cannot change while that node is down.
 */
class MembershipCoordinator {
  readonly #context: Context;
  readonly #membership: Membership;
  /** The numbers of the accepted commands. */
  readonly #log: RecordLog<number>;
  #lastNumber: number;
  #pending: { readonly command: MembersCommand; readonly replies: Reply[] } | undefined;
  /** The nodes that have acknowledged the current epoch, each with whether it has bootstrapped. */
  readonly #acks = new Map<string, boolean>();

  constructor(context: Context, membership: Membership) {
    this.#context = context;
    this.#membership = membership;
    this.#log = new RecordLog(context.host, 'orders');
    this.#lastNumber = this.#log.recover().at(-1) ?? 0;
    if (membership.epoch > 0) this.#announce(membership.epoch);
  }

  /** Replies when the membership is as close to the requested one as is safe, or when the command is superseded. */
  execute(command: MembersCommand, reply: Reply): void {
    const superseded = (): Body =>
      errorResponse(ErrorCode.preconditionFailed, 'superseded by a newer command');
    const { number } = command;
    if (number < this.#lastNumber) {
      reply(superseded());
      return;
    }
    if (this.#pending?.command.number === number) this.#pending.replies.push(reply);
    else {
      for (const earlierReply of this.#pending?.replies ?? []) earlierReply(superseded());
      this.#pending = { command, replies: [reply] };
      this.#lastNumber = number;
      this.#log.append(number);
    }
    this.#log.sync(() => this.#advance());
  }

  onAck(from: string, { epoch, isReady }: Body): void {
    if (epoch !== this.#membership.epoch) return;
    this.#acks.set(from, isReady === true);
    this.#advance();
  }

  onNewEpoch(): void {
    this.#acks.clear();
    this.#announce(this.#membership.epoch);
  }

  #announce(epoch: number): void {
    const { host } = this.#context;
    const { configuration, members } = this.#membership;
    if (epoch !== configuration.epoch) return;
    const nodes = [...new Set([...members, ...configuration.before])].filter((node) => !this.#acks.get(node));
    for (const node of nodes) host.send(node, { type: 'members-are', configuration, asks: true });
    if (nodes.length > 0) host.after(RETRY_MS, () => this.#announce(epoch));
  }

  #advance(): void {
    if (!this.#pending || !this.#isPreviousEpochFenced()) return;
    const { command, replies } = this.#pending;
    const { epoch, members } = this.#membership;
    const since = this.#nextMembers(command.nodes);
    if (since === 'done') {
      this.#pending = undefined;
      for (const reply of replies) reply({ type: 'members_ok', members });
    } else if (since !== 'wait') this.#membership.adopt({ epoch: epoch + 1, since, before: members });
  }

  #isPreviousEpochFenced(): boolean {
    const { w, r } = this.#context.options;
    const { before, epoch } = this.#membership.configuration;
    return epoch === 0 || before.filter((node) => !this.#acks.has(node)).length < Math.min(w, r);
  }

  #nextMembers(desired: readonly string[]): Configuration['since'] | 'wait' | 'done' {
    const { host, options } = this.#context;
    const { configuration, members } = this.#membership;
    const { epoch, since } = configuration;
    const without = (removed: string) =>
      Object.fromEntries(Object.entries(since).filter(([node]) => node !== removed));
    const bootstrapping = members.find((node) => epoch > 0 && since[node] === epoch && !this.#acks.get(node));
    if (bootstrapping !== undefined) return desired.includes(bootstrapping) ? 'wait' : without(bootstrapping);
    const joining = host.nodes.find((node) => desired.includes(node) && !members.includes(node));
    if (joining !== undefined && members.length < maxMembers(options, host.nodes.length)) {
      return { ...since, [joining]: epoch + 1 };
    }
    const leaving = members.find((node) => !desired.includes(node));
    return leaving !== undefined && members.length > Math.max(options.w, options.r)
      ? without(leaving)
      : 'done';
  }
}
