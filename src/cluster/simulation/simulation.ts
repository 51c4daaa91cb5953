import type { Cluster, FaultPort, RequestResult, RunOptions, UnsyncedOutcome } from '../../api/cluster.js';
import { type AppliedWrite, ReplicaError, type StartReplica } from '../../api/host.js';
import type { Body } from '../../api/message.js';
import type { Plan } from '../../api/plan.js';
import { distanceBetween } from '../../api/regions.js';
import { type DrawsOf, stream } from '../../base/random.js';
import { realNowMs, realPause } from '../real-pace.js';
import { checkedStart } from '../replica/checked-start.js';
import { DiskError } from '../replica/disk-error.js';
import { ClientRequests, numbered } from './client-requests.js';
import { faultPort } from './fault-port.js';
import { withForbiddenGlobals, withOutputCopied } from './forbidden-globals.js';
import { freezeDeep } from './freeze-deep.js';
import type { MessageTrace } from './message-trace.js';
import type { NetworkLink } from './network-link.js';
import { Network } from './network.js';
import { NodeMessages } from './node-messages.js';
import { SimulatedClock } from './simulated-clock.js';
import { type Action, EventGroup, type EventNode, type SimulatedEvent } from './simulated-event.js';
import { SimulatedNode } from './simulated-node.js';
import { type Checkpoint, Timeline } from './timeline.js';
import type { Trace } from './trace.js';

const NS_PER_MS = 1_000_000;

/** Number of events between two looks at the real clock. */
const EVENTS_PER_LOOK = 1_000;
/** Milliseconds of real time after which the loop lets the rest of the program run, for progress and signals. */
const SLICE_MS = 40;

/** An arrival that a replica revealed, with its node and time. */
export interface Revealed extends AppliedWrite {
  /** Virtual time in nanoseconds. */
  readonly at: number;
  readonly node: string;
  /** Incarnation of the node. Each one starts from what is on the node's disk. */
  readonly life: number;
}

/** The part of a plan that a simulation runs on. */
export type SimulationPlan = Pick<
  Plan,
  'seed' | 'nodes' | 'options' | 'bugs' | 'network' | 'clocks' | 'disk'
> &
  Partial<Pick<Plan, 'target' | 'regions' | 'capacity' | 'failOnLog'>>;

/** Callbacks and recorders of a simulation. They do not change the run. */
export interface SimulationOptions {
  /** Called with every line that a node logs, and the virtual time in milliseconds. */
  readonly onLog?: (node: string, atMs: number, text: string) => void;
  /** Called with everything that replicas reveal. */
  readonly onGroundTruth?: (revealed: Revealed) => void;
  /** Called with the name of every probe that a replica reaches. */
  readonly onProbe?: (name: string) => void;
  /**
   * True to freeze every message and every record on a disk, so that a replica that changes one fails at once. For tests
   * of replicas.
   */
  readonly freeze?: boolean;
  /** Records every event, so that two runs can be compared event by event. */
  readonly trace?: Trace;
  /** Records some of the messages, so that they can be drawn. */
  readonly messages?: MessageTrace;
  /** Source of all random numbers of the simulation; default: the streams of the plan's seed. */
  readonly drawsOf?: DrawsOf;
}

/** Returns the function that tells the latency because of a distance, between nodes and clients at their places. */
function distancesIn({ regions }: SimulationPlan): ((from: string, to: string) => number) | undefined {
  return regions && ((from, to) => distanceBetween(regions, from, to));
}

/**
 * A cluster in one process and in virtual time. A run depends only on the code and the plan. Everything that happens is
 * an event on one timeline, and only events advance time.
 */
export class Simulation implements Cluster {
  readonly kind = 'simulation';
  readonly nodes: readonly string[];
  readonly faults: FaultPort;
  readonly #timeline: Timeline;
  readonly #network: Network<SimulatedEvent>;
  readonly #requests: ClientRequests;
  readonly #byName = new Map<string, SimulatedNode>();
  readonly #options: SimulationOptions;
  readonly #controller = new EventGroup('controller');
  readonly #crashListeners: ((node: string, why: string) => void)[] = [];
  /** The node whose code is running; undefined while clients and the controller run. */
  #running: string | undefined;
  /** True if logs are searched for forbidden patterns, and so must include what nodes write to stdout and stderr. */
  readonly #logsOutput: boolean;

  constructor(plan: SimulationPlan, start: StartReplica | undefined, options: SimulationOptions = {}) {
    if (!start) throw new Error('Only replicas that are written on Host can be simulated.');
    this.nodes = plan.nodes;
    this.#options = options;
    this.#logsOutput = (plan.failOnLog ?? []).length > 0;
    const timeline = new Timeline(options.trace, options.messages);
    this.#timeline = timeline;
    const { drawsOf = (label) => stream(plan.seed, label) } = options;
    this.#network = new Network(drawsOf, plan.network, plan.nodes, distancesIn(plan));
    this.#requests = new ClientRequests(timeline, this.#network, options.messages);
    const messages = new NodeMessages({
      timeline,
      network: this.#network,
      requests: this.#requests,
      nodes: this.#byName,
      messages: options.messages,
    });
    const world = {
      drawsOf,
      nodes: plan.nodes,
      disk: plan.disk,
      capacity: plan.capacity,
      timeline,
      messages,
      log: (node: string, text: string) => options.onLog?.(node, timeline.now / NS_PER_MS, text),
      freezes: options.freeze ?? false,
      isRead: options.onLog !== undefined,
      putOff: this.#putOff.bind(this),
      probe: options.onProbe ?? (() => {}),
      reveal: ({ id, incarnation }: SimulatedNode, { key, version, value, holds }: AppliedWrite) => {
        options.messages?.noteWrite(id, timeline.now);
        options.onGroundTruth?.({
          at: timeline.now,
          node: id,
          life: incarnation,
          key,
          version,
          value,
          holds,
        });
      },
    };
    const replicaOptions = { ...plan.options, bugs: plan.bugs };
    const startChecked = checkedStart(start, plan.target);
    for (const id of plan.nodes) {
      const clock = new SimulatedClock(
        () => timeline.now / NS_PER_MS,
        plan.clocks[id] ?? { offsetMs: 0, driftPpm: 0 },
      );
      this.#byName.set(id, new SimulatedNode(id, clock, world, startChecked, replicaOptions));
    }
    this.faults = faultPort({
      nodes: plan.nodes,
      timeline,
      network: this.#network,
      node: this.#node.bind(this),
      live: this.#live.bind(this),
      end: this.#end.bind(this),
      after: this.after.bind(this),
    });
  }

  /**
   * Hash of all events as 16 hexadecimal digits. Two runs have the same hash only if the same events happened in the
   * same order.
   */
  get hash(): string {
    return this.#timeline.hash;
  }

  /** Rolling hash before every thousandth event, which shows where two runs begin to differ. */
  get checkpoints(): readonly Checkpoint[] {
    return this.#timeline.checkpoints;
  }

  /** Number of events that have happened. */
  get events(): number {
    return this.#timeline.events;
  }

  async start(): Promise<void> {
    this.#simulate(() => {
      for (const node of this.#byName.values()) {
        this.#running = node.id;
        node.start();
      }
      this.#running = undefined;
    });
  }

  async stop(): Promise<void> {
    // There is nothing to release outside this object.
  }

  now(): number {
    return this.#timeline.now;
  }

  after(delayMs: number, action: () => void): () => void {
    const delayNs = Math.max(0, Math.round(delayMs * NS_PER_MS));
    const event = this.#timeline.schedule(delayNs, this.#controller, action);
    return () => event.cancel();
  }

  request(
    client: string,
    node: string,
    body: Body,
    timeoutMs: number,
    done: (result: RequestResult) => void,
  ): void {
    const message = numbered(body, this.#requests.nextId);
    if (this.#options.freeze) freezeDeep(message);
    this.#requests.send(client, this.#node(node), message, timeoutMs, done);
  }

  async run(main: (finish: () => void) => void, { signal, onSlice }: RunOptions = {}): Promise<void> {
    let finished = false;
    for (let isFirst = true; !finished; isFirst = false) {
      signal?.throwIfAborted();
      const until = realNowMs() + SLICE_MS;
      this.#simulate(() => {
        if (isFirst) main(() => (finished = true));
        while (!finished && realNowMs() < until) {
          for (let step = 0; step < EVENTS_PER_LOOK && !finished; step++) this.#step();
        }
      });
      onSlice?.();
      if (!finished) await realPause();
    }
  }

  onCrash(listener: (node: string, why: string) => void): void {
    this.#crashListeners.push(listener);
  }

  /** Runs simulated code, isolated from the real world. */
  #simulate(action: () => void): void {
    const { onLog } = this.#options;
    if (!this.#logsOutput) return withForbiddenGlobals(action);
    const log = (text: string): void => {
      if (this.#running !== undefined) onLog?.(this.#running, this.#timeline.now / NS_PER_MS, text);
    };
    withOutputCopied(log, () => withForbiddenGlobals(action));
  }

  /** Runs the next event. */
  #step(): void {
    const event = this.#timeline.next();
    const { node, link } = event.group;
    if (link && this.#network.stops && this.#isStopped(event, link)) return;
    if (!node) event.action?.(event);
    else if (event.body) this.#live(node, event.action as Action, event);
    else if (node.incarnation === event.life) {
      if (node.paused) this.#postpone(node, event);
      else this.#live(node, event.action as () => void);
    }
  }

  /** Keeps a timer of a paused node until it goes on, unless an earlier one of the backlog cancels it. */
  #postpone(node: EventNode, event: SimulatedEvent): void {
    node.backlog.push(this.#putOff(() => (event.action as (() => void) | undefined)?.()));
  }

  /** Returns true if a cut or clogged link stops a message that would arrive now. A clogged link keeps the message. */
  #isStopped(event: SimulatedEvent, { trouble }: NetworkLink<SimulatedEvent>): boolean {
    if (trouble.cut) this.#options.messages?.lost(event, 'cut');
    else if (trouble.clogged) {
      trouble.held.push(event);
      this.#options.messages?.held(event);
    }
    return trouble.stops;
  }

  /** Runs `action` on a node. An error thrown by it ends that node and nothing else. */
  #live<Given>(node: EventNode, action: (given: Given) => void, given?: Given): void {
    this.#running = node.id;
    try {
      action(given as Given);
    } catch (thrown) {
      this.#crash(this.#node(node.id), thrown);
    }
    this.#running = undefined;
  }

  /** Ends a node that threw an error. */
  #crash(node: SimulatedNode, thrown: unknown): void {
    // Such a replica cannot be tested at all.
    if (thrown instanceof ReplicaError) throw thrown;
    const error = thrown instanceof Error ? thrown : new Error(String(thrown));
    const isDisk = error instanceof DiskError;
    this.#options.onLog?.(
      node.id,
      this.#timeline.now / NS_PER_MS,
      `ended: ${isDisk ? error.message : (error.stack ?? error.message)}`,
    );
    this.#end(node, isDisk && error.code === 'EIO' ? 'lost' : 'kept');
    node.lostDisk = isDisk;
    if (!isDisk) for (const listener of this.#crashListeners) listener(node.id, error.message);
  }

  /** Ends a node's process and resets its clients' connections. */
  #end(node: SimulatedNode, unsynced: UnsyncedOutcome): void {
    node.kill(unsynced);
    this.#requests.breakAll(node.id);
  }

  #node(id: string): SimulatedNode {
    const node = this.#byName.get(id);
    if (!node) throw new Error(`There is no node ${id}. Nodes: ${this.nodes.join(', ')}.`);
    return node;
  }

  /**
   * Wraps an action that a node postpones because it is paused or slow, so that the trace of messages can follow it.
   */
  #putOff(action: () => void): () => void {
    return this.#options.messages?.putOff(action, () => this.#timeline.now) ?? action;
  }
}
