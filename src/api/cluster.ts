import type { Body } from './message.js';

/** Kinds of places where a target runs; `existing` is a cluster whose nodes run already. */
export const clusterKinds = ['simulation', 'processes', 'docker', 'existing'] as const;

/** A kind of place where a target runs. */
export type ClusterKind = (typeof clusterKinds)[number];

/** A directed link between two nodes, or between a node and all clients: traffic from the first to the second. */
export type Link = readonly [from: string, to: string];

/** Name that stands for all clients in a link. */
export const CLIENTS = 'clients';

/** Faults of a link other than a cut. An absent field keeps its present value. */
export interface LinkImpairment {
  /**
   * Mode in which messages are held back. A message that arrives waits until the link is no longer clogged. Then all
   * are delivered: `at-once` in the order of arrival, or `spread`, each after a latency of its own.
   */
  readonly clogged?: false | 'at-once' | 'spread';
  /** Factor that multiplies latencies, up to one second; 1 for a link without this fault. */
  readonly slowness?: number;
  /** Share of messages, in [0, 1], that are lost. Only for links between nodes. */
  readonly loss?: number;
  /** Share of messages, in [0, 1], that arrive damaged. */
  readonly corruption?: number;
}

/** Fate of data that a killed node had written but not synced. Only a simulation can choose it. */
export type UnsyncedFate = 'kept' | 'lost' | 'torn';

/**
 * Failure of a disk: `full` refuses appends, `error` refuses syncs and, in simulation, appends; `lying` reports syncs that it
 * did not do.
 */
export type DiskFailure = 'full' | 'error' | 'lying';

/** Faults of machines and their disks, which only a simulation can inject. */
export interface MachinePort {
  /** Slows nodes, so that they need `messageMs` for each message, one after the other; 0 heals them. */
  slow(nodes: readonly string[], messageMs: number): void;
  /** Flips one random bit on the disk of a node that is down. */
  flipBit(node: string): void;
}

/** Changes the disks of nodes. A simulation acts at once; others return a promise that resolves when it is done. */
export interface DiskPort {
  /** Empties the disks of nodes that are down. */
  wipe(nodes: readonly string[]): void | Promise<void>;
  /** Copies the disks of nodes, whether they run or not. Each node has one copy, the last one. */
  copy(nodes: readonly string[]): void | Promise<void>;
  /** Replaces the disks of nodes that are down by their copies. */
  restore(nodes: readonly string[]): void | Promise<void>;
}

/** Error of a node's wall clock. */
export interface ClockSetting {
  /** Milliseconds by which the clock jumps at once; may be negative. */
  readonly offsetMs: number;
  /** Parts per million by which the clock runs fast from now on; negative if it runs slow. */
  readonly driftPpm: number;
}

/**
 * Injects and heals faults, for the nemesis. A run is refused before it begins if its cluster lacks an ability that a
 * fault needs (see each fault's `needs`), so these functions never throw for lack of an ability. A simulation acts at
 * once. Other clusters return a promise that resolves when the fault is in effect, or rejects with the reason why it is
 * not.
 */
export interface FaultPort {
  readonly nodes: readonly string[];
  /** Drops all messages on these directed links from now on. */
  partition(links: readonly Link[]): void | Promise<void>;
  /** Heals the cut of these links. */
  heal(links: readonly Link[]): void | Promise<void>;
  /** Changes the faults of these directed links. */
  impair(links: readonly Link[], impairment: LinkImpairment): void | Promise<void>;
  /**
   * Makes each message on a link take longer by some milliseconds, as over a distance. Absent if the cluster cannot do
   * that, or has distances of its own.
   */
  addLatency?(link: Link, distanceMs: number): Promise<void>;
  /** Ends the nodes' processes at once, as kill -9 or a power failure does. */
  kill(nodes: readonly string[], unsynced: UnsyncedFate): void | Promise<void>;
  /**
   * Ends the nodes as a power failure does: their disks lose what was not synced. Absent if the cluster lacks the
   * ability.
   */
  losePower?(nodes: readonly string[]): void | Promise<void>;
  /** Ends the nodes' processes as an operator does: they are told to end, and may finish what they do for some seconds. */
  shutDown(nodes: readonly string[]): void | Promise<void>;
  /** Starts killed nodes again from what is on their disks. Nodes that run are left alone. */
  restart(nodes: readonly string[]): void | Promise<void>;
  /** Stops the nodes' processes without ending them, as SIGSTOP or a long garbage collection does. */
  pause(nodes: readonly string[]): void | Promise<void>;
  resume(nodes: readonly string[]): void | Promise<void>;
  /** Sets the error of a node's wall clock, in place of the earlier one. `{offsetMs: 0, driftPpm: 0}` heals it. */
  setClock(node: string, setting: ClockSetting): void | Promise<void>;
  /** Makes the nodes' disks fail from now on. A node that ends because its disk fails does not count as crashed. */
  failDisk(nodes: readonly string[], how: DiskFailure): void | Promise<void>;
  /** Heals the disks, and restarts the nodes that ended because of them. */
  healDisk(nodes: readonly string[]): void | Promise<void>;
  /**
   * Lets each sync of the nodes' disks take so many milliseconds more; 0 heals them. Absent if the cluster lacks the
   * ability.
   */
  slowDisk?(nodes: readonly string[], syncMs: number): void | Promise<void>;
  /**
   * Makes a node the leader with the target's own command, and resolves with a function that lets the others follow. Absent if
   * nodes are asked for that by a request (`OperatorPort.order`).
   */
  promote?(node: string): Promise<() => Promise<void>>;
  /**
   * Makes these nodes the only members with the target's own commands, as soon as that succeeds. Returns a function that makes all
   * nodes members again, and throws `NeverHappened` if nothing was changed. Absent in the same case.
   */
  changeMembers?(nodes: readonly string[]): () => Promise<void>;
  /** Runs `action` after `delayMs` of the cluster's time. Returns a function that cancels it. */
  after(delayMs: number, action: () => void): () => void;
  /** Changes of disks; undefined if the cluster cannot do them. */
  readonly disks?: DiskPort;
  /** Faults of machines; undefined unless the cluster is a simulation. */
  readonly machines?: MachinePort;
}

/** Injects faults, and sends administrative requests to nodes, such as a change of membership. */
export interface AdminPort extends FaultPort {
  /** Sends an administrative request to a node. `answered` is called with the result. */
  adminCommand(node: string, body: Body, answered?: (result: RequestResult) => void): void;
  /**
   * Returns a number higher than all before it in this run, so that a replica can tell which of two requests is the
   * later one.
   */
  number(): number;
  /** Resolves when all nodes work together, or take too long. Absent where nobody can tell. */
  readonly untilJoined?: () => Promise<void>;
}

/**
 * Result of a client's request:
 * - `reply`: the node's answer, which may be an error body.
 * - `refused`: nobody listens at the address, so the request was never read: definite.
 * - `reset`: the connection broke after the request was sent: indefinite.
 * - `timeout`: no answer came in time: indefinite.
 */
export type RequestResult =
  | { readonly kind: 'reply'; readonly body: Body }
  | { readonly kind: 'refused' | 'reset' | 'timeout' };

/** A node that does not work together with the others. */
export interface LateNode {
  readonly node: string;
  /** Reason, as words that follow the node's name: `did not work together with the others within 60 s`. */
  readonly why: string;
}

/** The replicas of one target, with clients that send requests to them and a nemesis that injects faults. */
export interface Cluster {
  readonly kind: ClusterKind;
  readonly nodes: readonly string[];
  readonly faults: FaultPort;
  /** Starts every node, and resolves when all of them answer. If one does not, stops all nodes and rejects. */
  start(signal?: AbortSignal): Promise<void>;
  /**
   * Measures the milliseconds within which nearly all requests to the nodes are answered now. Absent in a simulation.
   */
  readonly roundTripMs?: () => Promise<number>;
  /** Returns the nanoseconds since the cluster's clock began; virtual time in a simulation. */
  now(): number;
  /** Runs `action` after `delayMs` of the cluster's time. Returns a function that cancels it. */
  after(delayMs: number, action: () => void): () => void;
  /** Sends a request from a client to a node, with a new `msg_id`. `done` is called exactly once. */
  request(
    client: string,
    node: string,
    body: Body,
    timeoutMs: number,
    done: (result: RequestResult) => void,
  ): void;
  /**
   * Calls `main` and lets time pass. Resolves when `main` has called `finish`; rejects with any error thrown until
   * then. `onSlice` is called from time to time in real time, to show progress and to flush files.
   */
  run(main: (finish: () => void) => void, options?: RunOptions): Promise<void>;
  /**
   * Registers a callback for each node that ends by itself after it was ready, with the reason. The callback is not
   * called if a disk's fault ended the node.
   */
  onCrash(listener: (node: string, why: string) => void): void;
  /**
   * Registers a callback for each violation of the protocol by a node, with what the node did and what was expected.
   */
  readonly onProtocolViolation?: (listener: (node: string, what: string) => void) => void;
  /**
   * Waits after all faults have healed until the nodes work together again, for a limited time, and resolves with those
   * that do not. Absent where nobody can tell.
   */
  readonly untilJoined?: () => Promise<readonly LateNode[]>;
  /** Stops every node and removes all that the cluster created. May be called at any time and more than once. */
  stop(): Promise<void>;
}

/** Options of `Cluster.run`. */
export interface RunOptions {
  readonly signal?: AbortSignal;
  readonly onSlice?: () => void;
}
