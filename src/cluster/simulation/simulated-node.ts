import type { UnsyncedOutcome } from '../../api/cluster.js';
import type { AppliedWrite, Host, Replica, StartReplica, Timer } from '../../api/host.js';
import type { Body } from '../../api/message.js';
import { metricsLog, probeLog } from '../../api/node-log.js';
import type { Draws, DrawsOf } from '../../base/random.js';
import { freezeDeep } from './freeze-deep.js';
import type { SimulatedClock } from './simulated-clock.js';
import { SimulatedDisk } from './simulated-disk.js';
import { EventGroup, type EventNode } from './simulated-event.js';
import type { Timeline } from './timeline.js';

/** The parts of a simulation that a node uses. */
export interface NodeWorld {
  readonly drawsOf: DrawsOf;
  readonly nodes: readonly string[];
  readonly disk: { readonly minSyncMs: number; readonly maxSyncMs: number };
  /** Number of messages that a node can process in a second; undefined for no limit. */
  readonly capacity: number | undefined;
  readonly timeline: Pick<Timeline, 'schedule'>;
  /** Wraps an action that a node postpones because it is paused or slow. */
  putOff(action: () => void): () => void;
  readonly messages: { send(from: SimulatedNode, to: string, body: Body): void };
  log(node: string, text: string): void;
  /** True to freeze every message, and every record on a disk. */
  readonly freezes: boolean;
  /** True if the nodes' logs are read. */
  readonly isRead: boolean;
  reveal(node: SimulatedNode, arrival: AppliedWrite): void;
  readonly probe: (name: string) => void;
}

const NS_PER_MS = 1_000_000;

/** Events of a client's requests to a node. */
export interface RequestGroups {
  readonly request: EventGroup;
  readonly timeout: EventGroup;
}

/** A node with a disk and a clock that outlast crashes, and a replica that does not. */
export class SimulatedNode implements EventNode {
  readonly id: string;
  readonly clock: SimulatedClock;
  readonly #world: NodeWorld;
  readonly #start: StartReplica;
  readonly #options: Record<string, unknown>;
  readonly disk: SimulatedDisk;
  readonly #diskRandom: Draws;
  /** Events that the node plans for itself, by their kind. */
  readonly #own: Readonly<Record<'timer' | 'sync' | 'work', EventGroup>>;
  /** Messages that the node sends, by the name of their receiver. */
  readonly messagesTo = new Map<string, EventGroup>();
  /** Requests that the node receives, by the name of their client. */
  readonly requestsFrom = new Map<string, RequestGroups>();
  /** Actions postponed while the node is paused, in order. */
  readonly backlog: (() => void)[] = [];
  #lastSyncMs = 0;
  #replica: Replica | undefined;
  /** Number that changes with each start and crash. Events scheduled under an earlier number are ignored. */
  incarnation = 0;
  paused = false;
  /** True if the node ended because its disk failed. */
  lostDisk = false;
  /**
   * True if the replica receives messages that were damaged on the way. Keeps the last replica's value while the node
   * is down.
   */
  hearsDamaged = false;
  /** Messages that a slow node has not processed yet. */
  readonly #inbox: (() => void)[] = [];
  /** Milliseconds that the node always needs for a message, and those that it needs now. */
  readonly #usualMs: number;
  #messageMs: number;

  constructor(
    id: string,
    clock: SimulatedClock,
    world: NodeWorld,
    start: StartReplica,
    options: Record<string, unknown>,
  ) {
    this.#usualMs = 1000 / (world.capacity ?? Infinity);
    this.#messageMs = this.#usualMs;
    this.id = id;
    this.#own = {
      timer: new EventGroup('timer', { node: this }),
      sync: new EventGroup('sync', { node: this }),
      work: new EventGroup('work', { node: this }),
    };
    this.clock = clock;
    this.#world = world;
    this.#start = start;
    this.#options = options;
    this.#diskRandom = world.drawsOf(`disk/${id}`);
    this.disk = new SimulatedDisk((done) => this.#whenSynced(done), world.freezes);
  }

  get alive(): boolean {
    return this.#replica !== undefined;
  }

  /** Starts the replica. Does nothing if it runs already. */
  start(): void {
    if (this.#replica) return;
    this.incarnation++;
    this.#lastSyncMs = 0;
    this.lostDisk = false;
    this.#replica = this.#start(this.#host(), this.#options);
    this.hearsDamaged = this.#replica.acceptsCorrupted ?? false;
  }

  /** Ends the replica, with its timers, pending syncs and memory. */
  kill(unsynced: UnsyncedOutcome): void {
    if (!this.#replica) return;
    this.#replica = undefined;
    this.incarnation++;
    this.paused = false;
    this.backlog.length = 0;
    this.#inbox.length = 0;
    this.disk.crash(unsynced, this.#diskRandom.unit);
  }

  /**
   * Sets the milliseconds that the node needs for each message, if that is longer than usual. At 0 it is as fast as
   * usual, and a node without a limited capacity then processes all waiting messages at once.
   */
  slow(messageMs: number): void {
    this.#messageMs = Math.max(messageMs, this.#usualMs);
    if (this.#messageMs > 0) return;
    for (const next of this.#inbox.splice(0)) next();
  }

  /** Flips one random bit on the disk. */
  flipBit(): void {
    this.disk.flipBit(this.#diskRandom.unit);
  }

  /** Delivers a message to the replica, later if the node is paused or slow. */
  receive(from: string, body: Body): void {
    if (this.#messageMs > 0) this.#queue(from, body);
    else this.#hear(from, body);
  }

  #hear(from: string, body: Body): void {
    if (this.paused) this.#delay(from, body);
    else this.#replica?.receive(from, body);
  }

  /** Queues a message for a slow node, which processes one after the other. */
  #queue(from: string, body: Body): void {
    this.#inbox.push(this.#world.putOff(() => this.#hear(from, body)));
    if (this.#inbox.length === 1) this.#workOn();
  }

  /** Runs `action` on this node later, unless the node has crashed by then. */
  #after(group: EventGroup, delayMs: number, action: () => void): Timer {
    const delayNs = Math.max(0, Math.round(delayMs * NS_PER_MS));
    return this.#world.timeline.schedule(delayNs, group, action, undefined, this.incarnation);
  }

  #workOn(): void {
    this.#after(this.#own.work, this.#messageMs, () => {
      const next = this.#inbox.shift();
      if (this.#inbox.length > 0) this.#workOn();
      next?.();
    });
  }

  /** This is a method of its own so that no closure is created for the many messages that are not postponed. */
  #delay(from: string, body: Body): void {
    this.backlog.push(this.#world.putOff(() => this.#replica?.receive(from, body)));
  }

  /**
   * Calls back when a sync that begins now has ended. Each sync has its own latency, and they end in the order in which
   * they began.
   */
  #whenSynced(done: () => void): void {
    const { minSyncMs, maxSyncMs } = this.#world.disk;
    const now = this.clock.monotonic();
    const latency = minSyncMs + (maxSyncMs - minSyncMs) * this.#diskRandom.unit('sync');
    this.#lastSyncMs = Math.max(this.#lastSyncMs, now + latency + this.disk.moreSyncMs);
    this.#after(this.#own.sync, this.#lastSyncMs - now, done);
  }

  /** Returns functions that write probes and metrics into the node's log, as a node of a real cluster does. */
  #noted(): Pick<Host, 'probe' | 'metrics'> {
    const log = (text: string): void => this.#world.log(this.id, text);
    const note = probeLog(log);
    return {
      probe: (name) => {
        note(name);
        this.#world.probe(name);
      },
      metrics: metricsLog(log),
    };
  }

  #host(): Host {
    const world = this.#world;
    const random = world.drawsOf(`node/${this.id}/${this.incarnation}`);
    return {
      id: this.id,
      nodes: world.nodes,
      clock: this.clock,
      disk: this.disk,
      after: (delayMs, action) => this.#after(this.#own.timer, delayMs, action),
      send: (to, body) => world.messages.send(this, to, world.freezes ? freezeDeep(body) : body),
      random: random.unit,
      log: (text) => world.log(this.id, text),
      record: (arrival) => world.reveal(this, arrival),
      probe: world.probe,
      ...(world.isRead && this.#noted()),
    };
  }
}
