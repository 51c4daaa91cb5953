// What all real clusters have in common. A real cluster runs in wall-clock time, as local processes (../processes,
// ../maelstrom), in containers (../docker) or on other machines (../existing).
//
// Invariants:
// - `stop` may be called at any time, even during `start` or a fault, and leaves only logs behind.
// - A fault may hit a node in any state, including one that is starting, paused or already dead.
// - No node outlives the controller, even if the controller is killed with SIGKILL.
// - A failure of the harness or the machine rejects the run. It is never reported as a crash of the target.
//
// Reading order: this file, real-time.ts, node-log.ts, process-group.ts. Clients are in tcp-clients.ts (messages) and
// server-clients.ts (the target's own functions). The other files stand alone.

import { type Cluster, type FaultPort, unknownNodeError } from '../../api/cluster.js';
import { logFileOf, NodeLog, OPERATIONS_BEGIN } from './node-log.js';
import { RealTime } from './real-time.js';

/** A node whose process can be controlled. */
export interface SupervisedNode {
  /** Starts the process unless it is running. Resolves when it is ready, or when a fault kills or pauses it first. */
  start(signal?: AbortSignal): Promise<void>;
  /** Kills the process with SIGKILL, even if it is paused. Resolves when it has exited. */
  kill(): Promise<void>;
  /** Shuts the process down gracefully, killing it if necessary. Resolves when it has exited. */
  shutDown(): Promise<void>;
  /** Suspends the process if it is running. */
  pause(): void | Promise<void>;
  resume(): void | Promise<void>;
}

/** A cluster that still lacks its clients. */
export type ClusterWithoutClients = Omit<Cluster, 'request' | 'roundTripMs'>;

/** Keeps track of a real cluster's nodes, their logs, and the faults that are in progress. */
export class Supervisor<Node extends SupervisedNode> {
  readonly time = new RealTime();
  /** The nodes that have been created so far. */
  readonly nodes = new Map<string, Node>();
  readonly #names: readonly string[];
  readonly #logs: ReadonlyMap<string, NodeLog>;
  readonly #stopped = new AbortController();
  readonly #crashListeners: ((node: string, reason: string) => void)[] = [];
  readonly #pendingFaults = new Set<Promise<unknown>>();

  /** @param dir the run's directory */
  constructor(names: readonly string[], dir: string) {
    this.#names = names;
    this.#logs = new Map(
      names.map((id) => [id, new NodeLog(logFileOf(dir, id), () => this.time.now() / 1e6)]),
    );
  }

  /** Aborted when the cluster starts to stop. */
  get stopped(): AbortSignal {
    return this.#stopped.signal;
  }

  /** The members of `Cluster` that are the same for all real clusters. */
  get cluster(): Pick<Cluster, 'nodes' | 'now' | 'after' | 'onCrash' | 'run'> {
    return {
      nodes: this.#names,
      now: this.time.now,
      after: this.time.after,
      onCrash: (listener) => void this.#crashListeners.push(listener),
      run: (main, options) => {
        for (const log of this.#logs.values()) log.note(OPERATIONS_BEGIN);
        return this.time.run(main, options);
      },
    };
  }

  /** The process faults, and stubs for the clock and disk faults that local processes cannot have. */
  get faults(): Omit<FaultPort, 'partition' | 'heal' | 'impair'> {
    const unsupported = (action: string, resource: string) => () =>
      Promise.reject(
        new Error(`Local processes cannot ${action}, because they share this machine's ${resource}.`),
      );
    return {
      nodes: this.#names,
      after: this.time.after,
      kill: (ids) => this.each(ids, (node) => node.kill()),
      shutDown: (ids) => this.each(ids, (node) => node.shutDown()),
      restart: (ids) => this.each(ids, (node) => node.start()),
      pause: (ids) => this.each(ids, (node) => node.pause()),
      resume: (ids) => this.each(ids, (node) => node.resume()),
      setClock: unsupported('set clocks', 'clock'),
      failDisk: unsupported('fail disks', 'disk'),
      healDisk: () => {},
    };
  }

  /** Returns a node's log. */
  log(id: string): NodeLog {
    const log = this.#logs.get(id);
    if (!log) throw unknownNodeError(id, this.#names);
    return log;
  }

  /** Returns a node that has been created. */
  node(id: string): Node {
    const node = this.nodes.get(id);
    if (node) return node;
    throw this.#names.includes(id)
      ? new Error(`Node ${id} has never been started.`)
      : unknownNodeError(id, this.#names);
  }

  /** Applies a fault to several nodes concurrently. Once the cluster is stopping, faults and their errors are ignored. */
  async each(ids: readonly string[], action: (node: Node) => unknown): Promise<void> {
    if (this.stopped.aborted) return;
    const nodes = ids.map((id) => this.node(id));
    const all = Promise.all(nodes.map(async (node) => action(node)));
    this.#pendingFaults.add(all);
    try {
      await all;
    } catch (error) {
      if (!this.stopped.aborted) throw error;
    } finally {
      this.#pendingFaults.delete(all);
    }
  }

  /** Notifies the crash listeners, unless the cluster is stopping. */
  reportCrash(id: string, reason: string): void {
    if (!this.stopped.aborted) for (const listener of this.#crashListeners) listener(id, reason);
  }

  /** Cancels all timers, removes the nodes with `teardown`, waits for the faults in progress, and closes the logs. */
  async stop(teardown: () => Promise<unknown>): Promise<void> {
    this.#stopped.abort(new Error('The cluster was stopped.'));
    this.time.close();
    try {
      await teardown();
      await Promise.allSettled(this.#pendingFaults);
    } finally {
      for (const log of this.#logs.values()) log.close();
    }
  }
}
